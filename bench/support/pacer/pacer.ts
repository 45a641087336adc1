/** Sends GETs on a fixed schedule from another process, so that reading long replies in this one does not delay them. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { adopt, stopChild } from '../../../test/support/child.js';
import type { Keys } from '../requests.js';

export interface Pace {
  /** They must exist. */
  readonly keys: Keys;
  readonly valueBytes: number;
  readonly connections: number;
  /** GETs per second on each connection. */
  readonly rate: number;
}

/** In microseconds. Empty if no GET was under way. */
export type Waits = Partial<Readonly<Record<'p50' | 'p999' | 'max' | 'ownStallP99', number>>>;

export type Order = { readonly port: number; readonly pace: Pace } | 'reset' | 'stop';

export class Pacer {
  readonly #child = adopt(fork(new URL('./main.ts', import.meta.url)));
  readonly #ended = once(this.#child, 'exit').then(() => []);

  /** The GETs run during `lead` too, but count only during `action`. */
  async during(port: number, pace: Pace, lead: () => Promise<unknown>, action: () => Promise<unknown>): Promise<Waits> {
    await this.#ask({ port, pace });
    await lead();
    await this.#ask('reset');
    await action();
    return this.#ask('stop');
  }

  async #ask(order: Order): Promise<Waits> {
    // Sending fails only if the process has ended, which is handled below.
    this.#child.send(order, () => {});
    const [waits] = await Promise.race([once(this.#child, 'message'), this.#ended]);
    if (waits === undefined) throw new Error('the paced GETs have failed');
    return waits;
  }

  close(): Promise<void> {
    return stopChild(this.#child, 500);
  }
}

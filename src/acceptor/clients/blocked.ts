/** Tracks clients that are blocked, possibly indefinitely, by a pause, by WAIT, on keys or by another's lease. */

import { TIMER_MAX_MS } from '../../base/timer.js';
import { Failure } from '../../rings/messages/value.js';
import type { Client } from './client.js';

/** Why a client is blocked. CLIENT UNBLOCK has no effect on `pause`. */
export type BlockReason = 'pause' | 'wait' | 'keys' | 'lease';

/**
 * How a wait ended. CLIENT UNBLOCK causes `timeout` or `error`; `closed` means that the client disconnected. For `recalled`,
 * see `Blocked.recall`.
 */
export type BlockEnd = 'done' | 'timeout' | 'error' | 'closed' | 'recalled';

export const UNBLOCKED = new Failure('UNBLOCKED client unblocked via CLIENT UNBLOCK');

interface Waiting {
  readonly reason: BlockReason;
  readonly end: (end: BlockEnd) => void;
  readonly review?: () => void;
  readonly checkTimeout?: () => void;
  /** The wait has no timeout. */
  readonly isEndless?: boolean;
  /** Another group may take an element for the client at any time. */
  readonly isRemote?: boolean;
}

export class Blocked {
  /** A client can have several waits, because HTTP requests share an in-process client. */
  readonly #waiting = new Map<Client, Waiting[]>();

  get size(): number {
    return this.#waiting.size;
  }

  has(client: Client): boolean {
    return this.#waiting.has(client);
  }

  /** Whether it is blocked, and not just now trying to take an element. */
  isIdle(client: Client): boolean {
    const reason = this.#waiting.get(client)?.[0]?.reason;
    return reason === 'keys' ? client.connection.command.isAsleep : reason !== undefined;
  }

  /** Whether only another client can end its wait for keys. */
  isEndless(client: Client): boolean {
    return client.connection.command.isAsleep && this.#waiting.get(client)?.[0]?.isEndless === true;
  }

  /** Waits until `end` or `unblock` is called for the client, or `ms` milliseconds pass (0 for no timeout). */
  wait(client: Client, reason: BlockReason, ms = 0, isRemote = false): Promise<BlockEnd> {
    client.connection.watch(true);
    return new Promise((resolve) => {
      const timer =
        ms > 0 ? setTimeout(() => this.end(client, 'timeout'), Math.min(ms, TIMER_MAX_MS)).unref() : undefined;
      const waiting: Waiting = {
        reason,
        isRemote,
        end: (end) => {
          clearTimeout(timer);
          client.connection.watch(false);
          resolve(end);
        },
      };
      this.add(client, waiting);
    });
  }

  add(client: Client, waiting: Waiting): void {
    const others = this.#waiting.get(client);
    if (others === undefined) this.#waiting.set(client, [waiting]);
    else others.push(waiting);
  }

  /** Like `end`, for a wait that has ended by itself. */
  remove(client: Client): void {
    this.#waiting.delete(client);
  }

  /** Ends a client's waits. Returns false if it is not blocked. */
  end(client: Client, how: BlockEnd): boolean {
    const waiting = this.#waiting.get(client);
    if (waiting === undefined) return false;
    this.#waiting.delete(client);
    for (const each of waiting) each.end(how);
    return true;
  }

  /** Like `end`, for CLIENT UNBLOCK. Paused clients stay blocked. */
  unblock(client: Client, how: 'timeout' | 'error'): boolean {
    return this.#waiting.get(client)?.[0]?.reason !== 'pause' && this.end(client, how);
  }

  /** Ends a client's wait for keys as a timeout would, and also those that it has requested but not yet begun. */
  forbid(client: Client): void {
    client.mayBlock = false;
    const reason = this.#waiting.get(client)?.[0]?.reason;
    if (reason === 'keys' || reason === 'lease') this.end(client, 'timeout');
  }

  /**
   * Ends the waits at other groups, before their clients are closed. Each then gets the element that is on its way, or else
   * goes on waiting here, where it can get none.
   */
  recall(): void {
    for (const [client, [first]] of this.#waiting) if (first?.isRemote === true) this.end(client, 'recalled');
  }

  /** Call when keys may have moved to another group, or this node is down. */
  review(): void {
    for (const waiting of [...this.#waiting.values()].flat()) waiting.review?.();
  }

  /** Call when the clock has been moved. */
  checkTimeouts(): void {
    for (const waiting of [...this.#waiting.values()].flat()) waiting.checkTimeout?.();
  }

  /** Unblocks all clients blocked for `reason`, oldest first. */
  endAll(reason: BlockReason): void {
    const clients = [...this.#waiting].filter(([, [first]]) => first?.reason === reason).map(([client]) => client);
    for (const client of clients) this.end(client, 'done');
  }
}

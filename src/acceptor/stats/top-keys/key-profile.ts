/** A session of HOTKEYS START: the keys whose commands take the most time and network bytes, from a sample. */

import { slotOf } from '../../../base/slots.js';
import type { Environment } from '../../environment.js';

export interface ProfileOptions {
  readonly metrics: readonly Metric[];
  /** The keys to report for each metric. */
  readonly count: number;
  readonly durationMs: number;
  /** A key's figures are those of one command in this many. */
  readonly ratio: number;
  /** Empty for all slots. */
  readonly slots: ReadonlySet<number>;
}

/** Microseconds, and bytes of requests and replies. */
export type Metric = 'cpu' | 'net';
type Cost = Record<Metric, number>;

/** At this many keys, only the top quarter by each metric stays. */
const KEYS_MAX = 2048;

export class KeyProfile {
  readonly options: ProfileOptions;
  /** Unix milliseconds. */
  readonly startedAt: number;
  /** Estimates for all commands, and for those on the chosen slots. */
  readonly total: Cost = { cpu: 0, net: 0 };
  readonly selected: Cost = { cpu: 0, net: 0 };
  /** By key, with a character for each byte. */
  #keys = new Map<string, Cost>();
  readonly #elapsed: () => number;
  readonly #onStop: () => void;
  readonly #since: number;
  readonly #usageBefore = process.cpuUsage();
  #ended: { readonly durationMs: number; readonly usage: NodeJS.CpuUsage } | undefined;

  constructor(options: ProfileOptions, { now, toWallClock, elapsed }: Environment, onStop: () => void) {
    this.options = options;
    this.startedAt = Math.floor(toWallClock(now()));
    this.#elapsed = elapsed;
    this.#onStop = onStop;
    this.#since = elapsed();
  }

  /** A session that has had its time ends when this is next asked. */
  get isActive(): boolean {
    if (this.#elapsed() - this.#since >= this.options.durationMs) this.stop();
    return this.#ended === undefined;
  }

  /** The profile's duration so far, and the CPU time of the whole process during it. */
  get span(): { readonly durationMs: number; readonly usage: NodeJS.CpuUsage } {
    const durationMs = Math.min(this.#elapsed() - this.#since, this.options.durationMs);
    return this.#ended ?? { durationMs, usage: process.cpuUsage(this.#usageBefore) };
  }

  stop(): void {
    if (this.#ended !== undefined) return;
    this.#ended = this.span;
    this.#onStop();
  }

  /** Adds a command that stands for `weight` of them. Its keys share its cost. */
  add(keys: readonly Uint8Array[], micros: number, bytes: number, weight: number): void {
    const { slots, ratio } = this.options;
    const charge = (cost: Cost, share: number): void => {
      cost.cpu += micros * weight * share;
      cost.net += bytes * weight * share;
    };
    charge(this.total, 1);
    for (const key of keys) {
      if (slots.size !== 0 && !slots.has(slotOf(key))) continue;
      charge(this.selected, 1 / keys.length);
      charge(this.#costOf(Buffer.from(key).toString('latin1')), 1 / keys.length / ratio);
    }
  }

  #costOf(key: string): Cost {
    const known = this.#keys.get(key);
    if (known !== undefined) return known;
    if (this.#keys.size >= KEYS_MAX) {
      this.#keys = new Map(this.options.metrics.flatMap((metric) => this.top(metric, KEYS_MAX / 4)));
    }
    const cost = { cpu: 0, net: 0 };
    this.#keys.set(key, cost);
    return cost;
  }

  top(metric: Metric, count: number): [key: string, cost: Cost][] {
    return [...this.#keys].sort(([, a], [, b]) => b[metric] - a[metric]).slice(0, count);
  }
}

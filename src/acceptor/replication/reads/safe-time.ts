/**
 * A write takes effect as of the time at which the leader logs it. So a key that is due may still be renewed by an entry
 * that has not been applied, and a read must not report it missing. The *safe time* is one before which no such entry was
 * logged. The engine lets clients' reads find a key that has become due since then (engine/expiry/undecided.ts), so
 * those reads first wait until the safe time has reached their arrival (parked-reads.ts).
 */

import { SAFE_TIME } from '../../../engine/layout/control.js';
import { CONTROL } from '../../../engine/layout/memory.js';
import type { ShardPort } from '../../shards/shard-port.js';

/** A shard's `nextExpiry` is the end of a timer wheel's slot, which is this long. */
const WHEEL_TICK_MS = 64;
/**
 * On the leader, a read whose keys cannot be looked up does not wait if the safe time is at most this old. Otherwise
 * most such reads would wait for a commit in a cache, where some key is always due.
 */
export const TOLERANCE_MS = 10;

/** The safe time that such a read needs on the leader. */
export const neededOnLeader = (nowMs: number, isCommitStalled: boolean): number =>
  isCommitStalled ? 0 : nowMs - TOLERANCE_MS;

export class SafeTime {
  readonly #ports: readonly ShardPort[];
  /** On the log's clock. It never goes back. */
  ms = 0;
  /** What the engines have been told. */
  #shownMs = 0;

  constructor(ports: readonly ShardPort[]) {
    this.#ports = ports;
  }

  advanceTo(ms: number): void {
    if (ms <= this.ms) return;
    this.ms = ms;
    this.expireUpTo(ms);
  }

  /** Lets keys that are due by `ms` count as missing for all clients, while this node serves stale data. */
  expireUpTo(ms: number): void {
    if (ms <= this.#shownMs) return;
    this.#shownMs = ms;
    for (const { engine } of this.#ports) engine.low.view.setFloat64(CONTROL + SAFE_TIME, ms, true);
  }

  /** Whether some key may be due at `ms`, and not at the safe time. */
  isBehind(ms: number): boolean {
    return ms > this.ms && this.#ports.some((port) => mayBeDue(port, ms));
  }
}

/** Needs no lock, because the engine only looks at the heads of the wheels' lists. */
export function mayBeDue({ engine }: ShardPort, ms: number): boolean {
  return engine.exports.nextExpiry() - WHEEL_TICK_MS <= ms;
}

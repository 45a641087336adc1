/**
 * Makes a read of several shards atomic, although each shard applies the log at its own pace:
 *
 *   1. Take the commit lock, so that all commit rings end with the same entry.
 *   2. Wait until the shards have applied their commit rings.
 *   3. Let the readers enter, send their requests and leave.
 *   4. Wait until the shards have taken those requests, and release the lock.
 *
 * On idle shards all this happens within one turn. A read that then waits or becomes a job needs the pause no longer:
 * the engine orders later writes after it, as it does without a log.
 */

import { debugAssert } from '../../../base/assert.js';
import type { CommitLock } from '../../../rings/commit-lock.js';
import { Doorbell } from '../../../rings/doorbell.js';
import type { LaneMemory } from '../../../rings/lane-memory.js';
import { CATCH_UP_POLL_MS } from '../../shards/committed.js';
import type { ShardPort } from '../../shards/shard-port.js';
import type { Pause } from '../../turn/log-route.js';

export interface LogPauseOptions {
  readonly ports: readonly ShardPort[];
  readonly lane: LaneMemory;
  /** Runs a dispatcher turn, which applies committed entries on idle shards and then calls `advance`. */
  readonly turn: () => void;
}

export class LogPause implements Pause {
  readonly #options: LogPauseOptions;
  readonly #lock: CommitLock;
  readonly #applierBell: Doorbell;
  /** Readers have entered, and the lock has not been released since. */
  #isOn = false;
  #readers = 0;
  readonly #waiting: (() => void)[] = [];
  /** By shard: the position in its request ring after the readers' requests. Valid if `#hasEnds`. */
  readonly #ends: Uint32Array;
  #hasEnds = false;
  #isPolling = false;

  constructor(options: LogPauseOptions) {
    const { lane, ports } = options;
    this.#options = options;
    this.#lock = lane.commitLock;
    this.#applierBell = new Doorbell(lane.words, lane.bell);
    this.#ends = new Uint32Array(ports.length);
  }

  get isIdle(): boolean {
    return !this.#isOn && this.#waiting.length === 0;
  }

  tryEnter(): boolean {
    if (this.#waiting.length !== 0) return false;
    if (this.#isOn && (this.#lock.isContended || !this.#options.ports.every(hasApplied))) return false;
    if (this.#isOn || this.#tryBegin()) this.#readers++;
    else this.#end();
    return this.#isOn;
  }

  enter(): Promise<void> {
    return new Promise((resolve) => {
      if (this.tryEnter()) return resolve();
      this.#lock.pause();
      if (this.#waiting.push(resolve) === 1) setImmediate(this.#options.turn);
    });
  }

  leave(): void {
    debugAssert(this.#isOn && this.#readers > 0, 'only a reader that has entered leaves the pause');
    this.#readers--;
    this.#hasEnds = false;
    this.advance();
  }

  async during<T>(send: () => Promise<T>): Promise<T> {
    await this.enter();
    try {
      return send();
    } finally {
      this.leave();
    }
  }

  /** Ends the pause and begins the next, as far as the shards allow. */
  advance(): void {
    if (this.isIdle || this.#readers !== 0) return;
    if (this.#isOn && this.#areRequestsTaken()) this.#end();
    if (!this.#isOn && this.#waiting.length !== 0) this.#admitWaiting();
    if (!this.isIdle && this.#readers === 0) this.#pollLater();
  }

  #admitWaiting(): void {
    if (this.#tryBegin()) {
      this.#readers = this.#waiting.length;
      for (const resolve of this.#waiting.splice(0)) resolve();
    } else if (this.#lock.isPaused) {
      // An idle follower does not wake its shards for every entry.
      for (const port of this.#options.ports) if (port.hasCommitted()) port.wake();
    }
  }

  #tryBegin(): boolean {
    this.#lock.pause();
    this.#isOn = this.#lock.isPaused && this.#options.ports.every(hasApplied);
    return this.#isOn;
  }

  #end(): void {
    this.#isOn = false;
    if (this.#lock.resume()) this.#applierBell.ring();
  }

  #areRequestsTaken(): boolean {
    const { ports } = this.#options;
    if (!this.#hasEnds) {
      for (const port of ports) {
        if (port.hasBacklog) return false;
        this.#ends[port.shard] = port.sentPosition;
      }
      this.#hasEnds = true;
    }
    for (const port of ports) if (!port.hasTaken(this.#ends[port.shard] as number)) return false;
    return true;
  }

  /**
   * Polls, because not every step of a shard causes a turn: other nodes' entries and suspended requests have no reply.
   */
  #pollLater(): void {
    if (this.#isPolling) return;
    this.#isPolling = true;
    setTimeout(() => {
      this.#isPolling = false;
      this.#options.turn();
      // Turns call `advance` only while the log is on.
      this.advance();
    }, CATCH_UP_POLL_MS);
  }
}

function hasApplied({ committed }: ShardPort): boolean {
  return committed.isBypassed || committed.isDone;
}

/** The unfinished units of one client, or of the log. Only the first may run. */

import { type LongLock, ShardWaiter } from '../../../acceptor/turn/long-locks.js';
import { Fifo } from '../../../base/fifo.js';
import type { Unit } from './unit.js';

const LOG = {};

/** Units with the same owner share a line. */
export function ownerOf(unit: Unit): object {
  return unit.logged === undefined ? (unit.client ?? unit) : LOG;
}

export class Line extends ShardWaiter {
  readonly owner: object;
  readonly #units = new Fifo<Unit>();
  /** For each unit: `LockScheduler.rounds` when it was submitted. */
  readonly #arrivals = new Fifo<number>();
  /** `LockScheduler.rounds` when the line last became ready. */
  readyAfter = 0;
  /** For an unplaced line: it waits for nothing but a lock round, and the lines before it. */
  isReady = false;
  /** The line waits for another unit's long lock, among the requests that the framer has parked. */
  isParked = false;
  /** When the first unit first met a held key. */
  heldSince: number | undefined;
  /** The long lock that has been asked for on behalf of the first unit, before it runs. */
  longLock: LongLock | undefined;

  /** The units whose end somebody waits for. */
  #ends: Map<Unit, PromiseWithResolvers<void>> | undefined;
  #last: Unit | undefined;

  constructor(owner: object, wake: (line: Line) => void) {
    super(() => wake(this));
    this.owner = owner;
  }

  get first(): Unit | undefined {
    return this.#units.first;
  }

  /** For `LockScheduler.admits`: the first unit needs a round that is requested after it came and its line was ready. */
  get arrival(): number {
    return Math.max(this.readyAfter, this.#arrivals.first as number);
  }

  push(unit: Unit, arrival: number): void {
    this.#last = unit;
    this.#units.push(unit);
    this.#arrivals.push(arrival);
  }

  /** Resolves when the units so far have ended. */
  whenPassed(): Promise<void> {
    this.#ends ??= new Map();
    return this.#ends.getOrInsertComputed(this.#last as Unit, () => Promise.withResolvers()).promise;
  }

  shift(): void {
    const unit = this.#units.shift() as Unit;
    this.#ends?.get(unit)?.resolve();
    this.#ends?.delete(unit);
    this.#arrivals.shift();
    this.heldSince = undefined;
    this.detours = 0;
  }
}

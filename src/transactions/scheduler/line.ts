/** The unfinished units of one client, or of the log. Only the first may run. */

import { type LongLock, ShardWaiter } from '../../acceptor/turn/long-locks.js';
import { Fifo } from '../../base/fifo.js';
import type { Unit } from './unit.js';

const LOG = {};

/** Units with the same owner share a line. */
export function ownerOf(unit: Unit): object {
  return unit.logged === undefined ? (unit.client ?? unit) : LOG;
}

export class Line extends ShardWaiter {
  readonly owner: object;
  readonly #units = new Fifo<Unit>();
  /** For each unit, the number of the last lock round that was requested before it arrived. */
  readonly #arrivals = new Fifo<number>();
  /** Likewise for the moment at which the line became ready. */
  readyAfter = 0;
  /** When the first unit first met a held key. */
  heldSince: number | undefined;
  /** The first unit's shards, from before it runs. */
  longLock: LongLock | undefined;

  constructor(owner: object, wake: (line: Line) => void) {
    super(() => wake(this));
    this.owner = owner;
  }

  get first(): Unit | undefined {
    return this.#units.first;
  }

  /** A unit needs a lock round that is requested after it: its client may have seen a write that an earlier one precedes. */
  mayRunIn(execution: number): boolean {
    return this.readyAfter < execution && (this.#arrivals.first as number) < execution;
  }

  push(unit: Unit, lastRound: number): void {
    this.#units.push(unit);
    this.#arrivals.push(lastRound);
  }

  shift(): void {
    this.#units.shift();
    this.#arrivals.shift();
    this.heldSince = undefined;
    this.detours = 0;
  }
}

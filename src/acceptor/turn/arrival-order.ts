/**
 * Keeps the requests of all connections in the order in which they were read.
 *
 * A request is *placed* once nothing that is framed later can overtake it: it has run, is in a ring or in the log, or
 * its client waits for a key. Most are placed as they are framed. A request that must wait for a lock round or a dry
 * run is entered here, and no later input is framed until it has left. That input waits in the one queue of this file.
 *
 * Only further units may be framed behind units, because they keep their order among themselves, and then share a lock
 * round or a log entry.
 */
import { debugAssert } from '../../base/assert.js';
import { Fifo } from '../../base/fifo.js';

/** How often per event-loop iteration waiting input may force the unplaced work to run early. */
const HURRIES_MAX = 64;
/**
 * After the queue has stood still for this many reviews, the unplaced requests lose their place. So a shard or a disk
 * that hangs does not stop the requests that can do without it.
 */
const STALLED_REVIEWS_MAX = 4;

export type Unplaced = 'units' | 'other';

/** Returns false if it must go on waiting. It is then called again when everything is placed. */
export type Waiter = () => boolean;

export class ArrivalOrder {
  readonly #unplaced = new Map<object, Unplaced>();
  /** How many of those are not `units`. */
  #others = 0;
  /** Work that has lost its place, and has not left yet. No other can enter meanwhile, so that stalls do not add up. */
  readonly #overdue = new Set<object>();
  readonly #waiting = new Fifo<Waiter>();
  /** Whether `#unplaced` is empty, and whether `#waiting` is not. Each read tests both. */
  isAllPlaced = true;
  hasWaiting = false;
  #isScheduled = false;
  #hurries = 0;
  #stalledReviews = 0;
  /** How often the order has been given up for overdue work, for INFO. */
  suspensions = 0;
  /** Callbacks that try to place their work now, instead of at the end of the turn. See `admits` for `isUnit`. */
  readonly hurriers = new Set<(isUnit: boolean) => void>();

  isUnplaced(work: object): boolean {
    return this.#unplaced.has(work);
  }

  /** Makes later input wait until `leave`. A second call for the same work has no effect. */
  enter(work: object, kind: Unplaced = 'other'): void {
    if (this.#overdue.size !== 0 || this.#unplaced.has(work)) return;
    this.#unplaced.set(work, kind);
    this.isAllPlaced = false;
    if (kind === 'other') this.#others++;
  }

  leave(work: object): void {
    const kind = this.#unplaced.get(work);
    if (kind === undefined) {
      if (this.#overdue.size !== 0) this.#overdue.delete(work);
      return;
    }
    this.#unplaced.delete(work);
    if (kind === 'other') this.#others--;
    debugAssert(this.#others >= 0 && this.#others <= this.#unplaced.size, 'the counts of unplaced work agree');
    this.isAllPlaced = this.#unplaced.size === 0;
    if (this.isAllPlaced) this.#schedule();
  }

  /**
   * Whether the oldest request that has not been framed may be framed now. `isUnit`: it is a transaction or a script
   * that may join unplaced ones. This may run a turn and a lock round, so only the framer calls it.
   */
  admits(isUnit: boolean): boolean {
    if (this.#hurries < HURRIES_MAX) {
      if (this.#hurries++ === 0) setImmediate(this.#renewHurries);
      for (const hurry of this.hurriers) if (!this.isAllPlaced) hurry(isUnit);
    }
    return this.isAllPlaced || (isUnit && this.#others === 0);
  }

  readonly #renewHurries = (): void => {
    this.#hurries = 0;
  };

  /** Calls the waiter after all earlier ones, in a microtask: the caller may be amid a turn, or framing. */
  wait(waiter: Waiter): void {
    this.#waiting.push(waiter);
    this.hasWaiting = true;
    if (this.#waiting.size === 1) this.#schedule();
  }

  /** Resolves when the requests that have been read so far are placed. */
  whenPlaced(): Promise<void> {
    return new Promise((resolve) =>
      this.wait(() => {
        if (this.isAllPlaced) resolve();
        return this.isAllPlaced;
      }),
    );
  }

  /** Like `wait`, for input that `admits` has just refused. */
  waitFirst(waiter: Waiter): void {
    this.#waiting.unshift(waiter);
    this.hasWaiting = true;
    if (this.isAllPlaced) this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || !this.hasWaiting) return;
    this.#isScheduled = true;
    queueMicrotask(this.#callWaiters);
  }

  readonly #callWaiters = (): void => {
    for (let first = this.#waiting.first; first !== undefined; first = this.#waiting.first) {
      if (first()) {
        this.#waiting.shift();
        this.hasWaiting = this.#waiting.size !== 0;
        this.#stalledReviews = 0;
      } else if (!this.isAllPlaced) break;
    }
    this.#isScheduled = false;
  };

  /** Call periodically. */
  review(): void {
    this.#stalledReviews = this.hasWaiting ? this.#stalledReviews + 1 : 0;
    if (this.#stalledReviews < STALLED_REVIEWS_MAX) return;
    if (!this.isAllPlaced) this.suspensions++;
    for (const work of [...this.#unplaced.keys()]) {
      this.leave(work);
      this.#overdue.add(work);
    }
  }
}

/**
 * Who holds the slot locks of one group, and who is next. It has no clock and does no I/O.
 *
 * A *holder* is a split transaction or script. A *waiter* is any other request, which needs its slots free only for the
 * moment in which it begins. Waiters go before new holders, so a plain command waits for one holder at most.
 */
import { assert } from '../../../base/assert.js';
import { LOCK_EXCLUSIVE, LOCK_FREE, LOCK_SHARED, LOCKS } from '../../../engine/layout/routes.js';
import type { LockId } from './lock-id.js';

export interface Holder {
  /** It only reads, so other readers may go on. */
  readonly isShared: boolean;
  /** Only the table changes this. */
  readonly locks: LockId[];
}

export interface LockRequest {
  readonly holder: Holder;
  /** At least one. */
  readonly locks: readonly LockId[];
  /** Its place in the queue. The lowest is first. */
  readonly since: number;
  /** Others may be waiting for this holder, so it does not wait for their turn. */
  readonly isUrgent: boolean;
  readonly grant: () => void;
}

export interface Waiter {
  /** Undefined for a request that may use any slot. */
  readonly locks: readonly LockId[] | undefined;
  readonly isRead: boolean;
  /** Its slots are free, and stay so until it is removed. */
  readonly wake: () => void;
}

/** Learns each change of the locks' mode (LOCK_...). */
export type Mark = (locks: readonly LockId[], mode: number) => void;

/** The slots of some waiters or requests. */
class Wanted {
  readonly #locks = new Set<LockId>();
  #isAll = false;

  add(locks: readonly LockId[] | undefined): void {
    this.#isAll ||= locks === undefined;
    for (const lock of locks ?? []) this.#locks.add(lock);
  }

  hasAny(locks: readonly LockId[]): boolean {
    return this.#isAll || (this.#locks.size !== 0 && locks.some((lock) => this.#locks.has(lock)));
  }
}

export class LockTable {
  readonly #mark: Mark;
  /** By lock: its exclusive holder, and how often it is among the locks of shared ones. */
  readonly #writers = new Array<Holder | undefined>(LOCKS).fill(undefined);
  readonly #readers = new Uint32Array(LOCKS);
  /** Those that have any lock. */
  #holders = 0;
  #queue: LockRequest[] = [];
  readonly #asleep = new Set<Waiter>();
  readonly #awake = new Set<Waiter>();
  #isOpen = false;

  constructor(mark: Mark) {
    this.#mark = mark;
  }

  get hasLocks(): boolean {
    return this.#holders !== 0;
  }

  get hasRequests(): boolean {
    return this.#queue.length !== 0;
  }

  /** Locks are granted only while the table is open. */
  setOpen(isOpen: boolean): void {
    this.#isOpen = isOpen;
    this.#review();
  }

  blocks({ locks, isRead }: Pick<Waiter, 'locks' | 'isRead'>): boolean {
    return locks === undefined ? this.hasLocks : locks.some((lock) => this.#conflicts(lock, isRead));
  }

  #conflicts(lock: LockId, isShared: boolean, own?: Holder): boolean {
    const writer = this.#writers[lock];
    return writer === undefined ? !isShared && this.#readers[lock] !== 0 : writer !== own;
  }

  /** `grant` may be called before this returns. */
  request(request: LockRequest): void {
    const at = this.#queue.findLastIndex(({ since }) => since <= request.since) + 1;
    this.#queue.splice(at, 0, request);
    this.#review();
  }

  /** Removes requests at once, so that none of them is granted in place of another. */
  cancel(requests: readonly LockRequest[]): void {
    this.#queue = this.#queue.filter((request) => !requests.includes(request));
    this.#review();
  }

  release(holder: Holder): void {
    const locks = holder.locks.splice(0);
    const isFreed = (lock: LockId): boolean => {
      this.#writers[lock] = undefined;
      return !holder.isShared || --(this.#readers[lock] as number) === 0;
    };
    if (locks.length !== 0) {
      this.#holders--;
      this.#mark(locks.filter(isFreed), LOCK_FREE);
    }
    this.#review();
  }

  /** `wake` may be called before this returns. Returns a function that removes the waiter, awake or not. */
  wait(waiter: Waiter): () => void {
    if (this.blocks(waiter)) this.#asleep.add(waiter);
    else this.#wake(waiter);
    return () => {
      this.#asleep.delete(waiter);
      this.#awake.delete(waiter);
      if (this.hasRequests) this.#grant();
    };
  }

  #wake(waiter: Waiter): void {
    this.#asleep.delete(waiter);
    this.#awake.add(waiter);
    waiter.wake();
  }

  #review(): void {
    for (const waiter of this.#asleep) if (!this.blocks(waiter)) this.#wake(waiter);
    if (this.hasRequests) this.#grant();
  }

  #grant(): void {
    if (!this.#isOpen) return;
    const [reserved, wanted] = [new Wanted(), new Wanted()];
    for (const { locks } of this.#awake) reserved.add(locks);
    for (const { locks } of this.#asleep) wanted.add(locks);
    const granted: LockRequest[] = [];
    this.#queue = this.#queue.filter((request) => {
      const { holder, locks, isUrgent } = request;
      const isNext = !reserved.hasAny(locks) && (isUrgent || !wanted.hasAny(locks));
      if (!isNext || locks.some((lock) => this.#conflicts(lock, holder.isShared, holder))) {
        wanted.add(locks);
        return true;
      }
      this.#take(holder, locks);
      granted.push(request);
      return false;
    });
    for (const { grant } of granted) grant();
  }

  #take(holder: Holder, locks: readonly LockId[]): void {
    if (holder.locks.length === 0) this.#holders++;
    for (const lock of locks) {
      assert(!this.#conflicts(lock, holder.isShared, holder), 'only readers share a lock');
      if (this.#writers[lock] === holder) continue;
      if (holder.isShared) (this.#readers[lock] as number)++;
      else this.#writers[lock] = holder;
      holder.locks.push(lock);
    }
    this.#mark(locks, holder.isShared ? LOCK_SHARED : LOCK_EXCLUSIVE);
  }
}

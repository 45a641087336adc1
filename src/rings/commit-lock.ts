/**
 * The lock on the producer's end of all commit rings. The applier holds it while some shards have their share of an
 * entry and others do not. The acceptor takes it to pause the log for a read of several shards.
 *
 * Neither thread blocks. If both want the lock they alternate, so neither reads nor writes can starve.
 */
import { assert } from '../base/assert.js';

/** The applier holds the lock. */
const APPLYING = 1;
/** The acceptor holds or wants it. */
const PAUSED = 2;
/** The applier was refused during this pause. */
const REFUSED = 4;
/** That pause has ended, and the applier goes before the next one. */
const OWED = 8;

export class CommitLock {
  readonly #words: Int32Array;
  readonly #index: number;

  /** `offset` is the byte offset of the lock's word. */
  constructor(words: Int32Array, offset: number) {
    this.#words = words;
    this.#index = offset >> 2;
  }

  get #state(): number {
    return Atomics.load(this.#words, this.#index);
  }

  #replace(state: number, next: number): boolean {
    return Atomics.compareExchange(this.#words, this.#index, state, next) === state;
  }

  /** Neither thread holds or wants it. */
  get isFree(): boolean {
    return this.#state === 0;
  }

  get isApplying(): boolean {
    return (this.#state & APPLYING) !== 0;
  }

  /** The applier must call `tryApply`, even if it has no work any more. */
  get isOwed(): boolean {
    return (this.#state & OWED) !== 0;
  }

  /** The acceptor holds the lock. */
  get isPaused(): boolean {
    return (this.#state & ~REFUSED) === PAUSED;
  }

  /** The applier waits for the end of the pause. */
  get isContended(): boolean {
    return (this.#state & REFUSED) !== 0;
  }

  /** Applier: whether it may start further entries. A refusal does not end an earlier hold. */
  tryApply(): boolean {
    for (;;) {
      const state = this.#state;
      const may = (state & (PAUSED | OWED)) !== PAUSED;
      if (this.#replace(state, may ? (state | APPLYING) & ~OWED : state | REFUSED)) return may;
    }
  }

  /** Applier: returns true if this passes the lock to the acceptor. */
  endApply(): boolean {
    assert(this.isApplying, 'the applier has the lock that it releases');
    return (Atomics.and(this.#words, this.#index, ~APPLYING) & ~REFUSED) === (APPLYING | PAUSED);
  }

  /** Acceptor: asks for the lock. `isPaused` tells when it has it. */
  pause(): void {
    Atomics.or(this.#words, this.#index, PAUSED);
  }

  /** Acceptor: releases the lock or withdraws its request. Returns true if the applier must be woken. */
  resume(): boolean {
    for (;;) {
      const state = this.#state;
      const wasRefused = (state & REFUSED) !== 0;
      if (this.#replace(state, (state & ~(PAUSED | REFUSED)) | (wasRefused ? OWED : 0))) return wasRefused;
    }
  }
}

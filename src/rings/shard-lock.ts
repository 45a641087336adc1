/**
 * The lock on a shard's memory: one word says which thread may run the engine on it. The shard's thread holds it while
 * it works. The acceptor locks it for a batch while the shard is idle.
 */
import { debugAssert } from '../base/assert.js';
import {
  OWNER,
  OWNER_ACCEPTOR,
  OWNER_LONG,
  OWNER_NONE,
  OWNER_ROUND,
  OWNER_SHARD,
  OWNER_WANTED,
} from '../engine/layout/control.js';

/** Longest sleep of the shard's thread before it checks again whether the lock is free. */
const RECHECK_MS = 5;
const LONG_RECHECK_MS = 100;

export class ShardLock {
  readonly #words: Int32Array;
  readonly #owner: number;
  readonly #wanted: number;

  /** `base` is the byte offset of the control words. */
  constructor(words: Int32Array, base: number) {
    this.#words = words;
    this.#owner = (base + OWNER) >> 2;
    this.#wanted = (base + OWNER_WANTED) >> 2;
  }

  /** Takes the memory for the shard's own thread, waiting for the lock. */
  takeForShard(): void {
    for (;;) {
      const before = Atomics.compareExchange(this.#words, this.#owner, OWNER_NONE, OWNER_SHARD);
      if (before === OWNER_NONE || before === OWNER_SHARD) return;
      Atomics.store(this.#words, this.#wanted, 1);
      Atomics.wait(this.#words, this.#owner, before, before === OWNER_LONG ? LONG_RECHECK_MS : RECHECK_MS);
      Atomics.store(this.#words, this.#wanted, 0);
    }
  }

  /** Locks the memory for the acceptor. Fails if it is locked or the shard's thread is waiting for it. */
  tryLock(): boolean {
    if (Atomics.load(this.#words, this.#wanted) !== 0) return false;
    return Atomics.compareExchange(this.#words, this.#owner, OWNER_NONE, OWNER_ACCEPTOR) === OWNER_NONE;
  }

  /** Passes the lock from its present holder to a lock round, which has several shards. */
  handOver(): void {
    debugAssert(this.holder() !== OWNER_NONE, 'only the holder of a shard hands it over');
    Atomics.store(this.#words, this.#owner, OWNER_ROUND);
  }

  /** Passes the lock from the acceptor to a long unit. */
  holdLong(): void {
    debugAssert(this.holder() > OWNER_SHARD, 'the acceptor has the shard that it locks for long');
    Atomics.store(this.#words, this.#owner, OWNER_LONG);
  }

  /** Whether a lock round or a long unit has it. */
  get isHandedOver(): boolean {
    return this.holder() >= OWNER_ROUND;
  }

  release(): void {
    Atomics.store(this.#words, this.#owner, OWNER_NONE);
    if (Atomics.load(this.#words, this.#wanted) !== 0) Atomics.notify(this.#words, this.#owner);
  }

  /** Takes the memory by force after the shard's thread has stopped. Returns whether that thread still had the lock. */
  seize(): boolean {
    return Atomics.exchange(this.#words, this.#owner, OWNER_ACCEPTOR) === OWNER_SHARD;
  }

  holder(): number {
    return Atomics.load(this.#words, this.#owner);
  }
}

/** The numbers of slot locks. They index the framer's table (engine/layout/routes.ts), and travel in GROUP LOCK. */
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { slotOf, slotOfText } from '../../../base/slots.js';
import { eachKey, type Word } from '../../../config/commands/find-keys.js';
import type { Command } from '../../../config/commands/table.js';
import { DATABASE_LOCKS, LOCKS } from '../../../engine/layout/routes.js';
import { binOf } from '../protocol/map.js';

export type LockId = number;

const KEYS_PER_STEP = 128;

/** Guards no key. It is held by the one unit in the cluster that may wait for a lock after it has written. */
export const ESCALATION_LOCK: LockId = LOCKS - 1;

/** Any other database than 0 has one lock. */
export function lockOfSlot(database: number, slot: number): LockId {
  return database === 0 ? slot : DATABASE_LOCKS + database - 1;
}

/** A set of locks. A `Set` would take milliseconds for those of all slots. */
export class LockSet {
  readonly #bits = new Uint8Array(Math.ceil(LOCKS / 8));
  #list: LockId[] = [];

  /** In the order of their addition. */
  get list(): readonly LockId[] {
    return this.#list;
  }

  has(lock: LockId): boolean {
    return ((this.#bits[lock >> 3] as number) & (1 << (lock & 7))) !== 0;
  }

  add(lock: LockId): void {
    if (this.has(lock)) return;
    (this.#bits[lock >> 3] as number) |= 1 << (lock & 7);
    this.#list.push(lock);
  }

  delete(lock: LockId): void {
    (this.#bits[lock >> 3] as number) &= ~(1 << (lock & 7));
    this.#list = this.#list.filter((other) => other !== lock);
  }

  clear(): void {
    this.#bits.fill(0);
    this.#list = [];
  }
}

const FIRST_LOCKS = new Map<number, readonly LockId[]>();

/** The locks of all keys of a database, or of every database. A long list is the same array each time. */
export function locksOfDatabase(database?: number): readonly LockId[] {
  if (database !== undefined && database !== 0) return [lockOfSlot(database, 0)];
  const count = database === 0 ? DATABASE_LOCKS : ESCALATION_LOCK;
  return FIRST_LOCKS.getOrInsertComputed(count, (length) => Array.from({ length }, (_, lock) => lock));
}

export function lockOfKey(database: number, key: Word): LockId {
  return lockOfSlot(database, database !== 0 ? 0 : typeof key === 'string' ? slotOfText(key) : slotOf(key));
}

export function* locksOfKeys(database: number, keys: Iterable<Word>): Steps<Set<LockId>> {
  const locks = new Set<LockId>();
  let count = 0;
  for (const key of keys) {
    locks.add(lockOfKey(database, key));
    if (++count % KEYS_PER_STEP === 0) yield;
  }
  return locks;
}

export function locksOfRequest(database: number, command: Command, args: readonly Word[]): Steps<Set<LockId>> {
  return locksOfKeys(database, keysOf(command, args));
}

function* keysOf(command: Command, args: readonly Word[]): Generator<Word> {
  for (const { key } of eachKey(command, args)) yield key;
}

/** A lock is taken at the leader of the group that owns this bin. */
export function binOfLock(lock: LockId): number {
  if (lock === ESCALATION_LOCK) return 0;
  return lock < DATABASE_LOCKS ? binOf(0, lock) : binOf(lock - DATABASE_LOCKS + 1, 0);
}

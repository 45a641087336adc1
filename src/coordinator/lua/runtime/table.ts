/**
 * Lua's table, and the types of the values in it. All access here is raw: no metamethod runs.
 * Traversal visits the array part in ascending order, then the hash part in the order of insertion.
 */
import { LuaError } from './errors.js';
import { allocate, step } from './meter.js';
import { bestArraySize, capacityFor, findBorder, isIndex, MAX_ARRAY_SIZE } from './sizing.js';
import { beforeAltering, watch } from './watch.js';

/** nil is undefined. A string has one byte in each character. */
export type LuaValue = undefined | boolean | number | string | LuaTable | LuaFunction | LuaOpaque;
/** One result as itself, any number as an array, which the receiver must not change. */
export type LuaResults = LuaValue | LuaValue[];
export type LuaFunction = (...args: LuaValue[]) => LuaResults;
export interface LuaOpaque {
  readonly type: 'userdata' | 'thread';
  metatable: LuaTable | undefined;
}

export const READONLY_MESSAGE = 'Attempt to modify a readonly table';

const UNGUARDED = 0;
const WATCHED = 1;
const READONLY = 2;

const TABLE_BYTES = 128;
const ELEMENT_BYTES = 16;
const ENTRY_BYTES = 48;
/** Hash parts up to this size are searched linearly. So are somewhat larger ones, until that has cost as much as a Map. */
const SMALL = 8;
const MEDIUM = 24;
const LINEAR_SEARCHES = 32;
/** A Map holds fewer than 2^24 entries. */
const MAX_HASH_SIZE = 2 ** 23;

const EMPTY: LuaValue[] = [undefined].slice(1);

// Fields are `declare`d: a class field would start as undefined, and V8 would no longer know its representation.
export class LuaTable {
  /** t[i] is array[i - 1]. Elements may be nil, and a sequence may continue in the hash part. */
  declare array: LuaValue[];
  /** The hash part. A removed entry stays, with a nil value, until the next rehash. */
  declare keys: LuaValue[];
  declare values: LuaValue[];
  declare metatable: LuaTable | undefined;
  /** While this is 0, a value other than nil in `array` or `values` may be replaced in place by another such. */
  declare guard: number;
  /** The capacity that the array part would have in Lua. No key from 1 to this is in the hash part. */
  declare private arraySize: number;
  /** The number of nils in `array`. */
  declare private holes: number;
  /** The capacity of the hash part, or -1 while `keys` is shared with other tables. */
  declare private hashSize: number;
  declare private hashHasIndex: boolean;
  declare private slots: Map<LuaValue, number> | undefined;
  declare private searches: number;

  /** Takes over `array` and `values`. `keys` are distinct strings; it is never changed, so tables can share it. */
  constructor(array: LuaValue[] = EMPTY, keys: LuaValue[] = EMPTY, values: LuaValue[] = EMPTY) {
    allocate(TABLE_BYTES + ELEMENT_BYTES * (array.length + values.length));
    let holes = 0;
    for (let i = 0; i < array.length; i++) if (array[i] === undefined) holes++;
    this.array = array;
    this.keys = keys;
    this.values = values;
    this.metatable = undefined;
    this.guard = watch.loading ? WATCHED : UNGUARDED;
    this.arraySize = array.length;
    this.holes = holes;
    this.hashSize = -1;
    this.hashHasIndex = false;
    this.slots = undefined;
    this.searches = 0;
  }

  get readonly(): boolean {
    return this.guard === READONLY;
  }

  set readonly(readonly: boolean) {
    this.guard = readonly ? READONLY : UNGUARDED;
  }

  get(key: LuaValue): LuaValue {
    if (typeof key === 'number' && (key | 0) === key && key > 0 && key <= this.array.length) return this.array[key - 1];
    const slot = this.slotOf(key);
    return slot < 0 ? undefined : this.values[slot];
  }

  /** Raises an error if the table is read-only or the key is nil or NaN. */
  set(key: LuaValue, value: LuaValue): void {
    if (this.guard !== UNGUARDED) this.beforeSet(key, value);
    if (typeof key === 'number' && (key | 0) === key && key > 0 && key <= this.arraySize) {
      if (key === this.array.length + 1 && value !== undefined) this.array.push(value);
      else this.setElement(key - 1, value);
      return;
    }
    const slot = this.slotOf(key);
    if (slot >= 0) this.values[slot] = value;
    else this.insert(key, value);
  }

  /** Lets the host write to a read-only table. */
  force(key: LuaValue, value: LuaValue): void {
    const { guard } = this;
    this.guard = UNGUARDED;
    try {
      this.set(key, value);
    } finally {
      this.guard = guard;
    }
  }

  /** A watched table may get further keys, as a memo does. */
  private beforeSet(key: LuaValue, value: LuaValue): void {
    if (this.guard === WATCHED && watch.refusal !== undefined) {
      const old = this.get(key);
      if (old !== undefined && old !== value) beforeAltering();
      watchAll(value);
    }
    this.beforeWrite();
  }

  /** Must precede a change of the metatable, or of the table as a list, whose length is state too. */
  beforeReshaping(): void {
    if (this.guard === WATCHED) beforeAltering();
  }

  /** Must precede a change to `metatable` or directly to `array`. */
  beforeWrite(): void {
    if (this.guard === READONLY) throw new LuaError(READONLY_MESSAGE);
    if (this.guard === WATCHED) watch.changed = true;
  }

  /** Whether `array` has no nil and holds all positive integer keys. */
  isDense(): boolean {
    return this.holes === 0 && !this.hashHasIndex;
  }

  /** The operator `#`. */
  length(): number {
    return this.holes === 0 && !this.hashHasIndex ? this.array.length : findBorder(this, this.arraySize);
  }

  /** t[#t + 1] = value */
  push(value: LuaValue): void {
    this.set(this.length() + 1, value);
  }

  /** The cursor of the next entry. Cursor 0 is both before the first entry and after the last. */
  advance(cursor: number): number {
    const { array, values } = this;
    if (cursor >= 0) {
      for (let i = cursor; i < array.length; i++) {
        if (array[i] !== undefined) return i + 1;
        if ((i & 7) === 7) step(1);
      }
    }
    for (let slot = cursor < 0 ? -cursor : 0; slot < values.length; slot++) {
      if (values[slot] !== undefined) return ~slot;
      if ((slot & 7) === 7) step(1);
    }
    return 0;
  }

  keyAt(cursor: number): LuaValue {
    return cursor > 0 ? cursor : this.keys[~cursor];
  }

  valueAt(cursor: number): LuaValue {
    return cursor > 0 ? this.array[cursor - 1] : this.values[~cursor];
  }

  cursorOf(key: LuaValue): number {
    if (key === undefined) return 0;
    if (isIndex(key) && key <= this.arraySize) return key;
    const slot = this.slotOf(key);
    if (slot < 0) throw new LuaError("invalid key to 'next'");
    return ~slot;
  }

  /** The position of a key in `keys`, or -1. */
  slotOf(key: LuaValue): number {
    const { keys } = this;
    if (typeof key === 'string' && key.length > 255) {
      if (!isHashable(key)) return findLongKey(keys, key);
      step(key.length >> 6);
    }
    if (keys.length > SMALL) {
      if (this.slots !== undefined) return this.slots.get(key) ?? -1;
      if (keys.length > MEDIUM || ++this.searches > LINEAR_SEARCHES) return this.indexKeys().get(key) ?? -1;
    }
    for (let slot = 0; slot < keys.length; slot++) if (keys[slot] === key) return slot;
    return -1;
  }

  /** Sizes the parts of a new, empty table, as a constructor expression does. The array part can be enlarged later. */
  reserve(elements: number, entries: number): void {
    if (elements > this.arraySize) {
      this.resizeArray(elements);
      if (this.hashHasIndex) this.compact();
    }
    if (entries > 0) this.resizeHash(capacityFor(entries));
  }

  private indexKeys(): Map<LuaValue, number> {
    const slots = new Map<LuaValue, number>();
    for (let slot = 0; slot < this.keys.length; slot++)
      if (isHashable(this.keys[slot])) slots.set(this.keys[slot], slot);
    this.slots = slots;
    return slots;
  }

  private setElement(at: number, value: LuaValue): void {
    const { array } = this;
    if (at >= array.length) {
      if (value === undefined) return;
      this.holes += at - array.length;
      while (array.length < at) array.push(undefined);
      array.push(value);
    } else if (value === undefined && at === array.length - 1 && this.holes === 0) {
      array.pop();
    } else {
      if (array[at] === undefined) this.holes--;
      if (value === undefined) this.holes++;
      array[at] = value;
    }
  }

  private insert(key: LuaValue, value: LuaValue): void {
    if (key === undefined) throw new LuaError('table index is nil');
    if (Number.isNaN(key)) throw new LuaError('table index is NaN');
    const index = isIndex(key);
    // Lua fills the hash part that a constructor such as {[1] = a, [2] = b} has reserved.
    const isReserved = this.hashSize > 0 && this.keys.length === 0;
    if (index && key === this.array.length + 1 && this.isDense() && !isReserved) {
      this.resizeArray(capacityFor(key));
    } else {
      if (value === undefined && !index) return;
      if (this.hashSize < 0) this.resizeHash(capacityFor(this.keys.length));
      if (this.keys.length >= this.hashSize) this.rehash(key);
    }
    if (index && key <= this.arraySize) {
      this.setElement(key - 1, value);
    } else if (value !== undefined) {
      if (index) this.hashHasIndex = true;
      if (isHashable(key)) this.slots?.set(key, this.keys.length);
      this.keys.push(key);
      this.values.push(value);
    }
  }

  /** Makes room for a new key when the hash part is full. */
  private rehash(key: LuaValue): void {
    const { arraySize } = this;
    step(8 + this.keys.length * 4);
    const hadRemoved = this.values.includes(undefined);
    if (hadRemoved) this.compact();
    if (!this.isDense() || isIndex(key)) {
      step(16 + (this.holes === 0 ? 0 : this.array.length >> 3));
      this.resizeArray(bestArraySize(this.array, this.holes, [...this.keys, key]));
      if (this.arraySize !== arraySize) this.compact();
    }
    const count = this.keys.length + (isIndex(key) && key <= this.arraySize ? 0 : 1);
    // Without slack, a full table whose keys come and go would be rehashed at every insertion.
    this.resizeHash(capacityFor(hadRemoved ? count + (count >> 3) + (this.array.length >> 6) : count));
  }

  private resizeHash(size: number): void {
    if (size > MAX_HASH_SIZE) throw new LuaError('table overflow');
    if (size > this.hashSize) allocate(ENTRY_BYTES * (size - this.hashSize));
    if (this.hashSize < 0) {
      this.keys = this.keys === EMPTY ? [] : this.keys.slice();
      if (this.values === EMPTY) this.values = [];
    }
    this.hashSize = size;
  }

  /** Unless the table is dense and grows, `compact` must follow. */
  private resizeArray(size: number): void {
    if (size >= MAX_ARRAY_SIZE) throw new LuaError('table overflow');
    if (size > this.arraySize) allocate(ELEMENT_BYTES * (size - this.arraySize));
    if (this.array === EMPTY) this.array = [];
    this.arraySize = size;
    const { array } = this;
    if (size >= array.length) return;
    for (let i = size; i < array.length; i++) {
      if (array[i] === undefined) this.holes--;
      else {
        this.keys.push(i + 1);
        this.values.push(array[i]);
      }
    }
    array.length = size;
  }

  /** Drops removed entries from the hash part and moves those that belong in the array part. */
  private compact(): void {
    const { keys, values } = this;
    this.keys = [];
    this.values = [];
    this.slots = undefined;
    this.hashHasIndex = false;
    for (let slot = 0; slot < keys.length; slot++) {
      const key = keys[slot];
      if (values[slot] === undefined) continue;
      if (isIndex(key) && key <= this.arraySize) this.setElement(key - 1, values[slot]);
      else {
        if (isIndex(key)) this.hashHasIndex = true;
        this.keys.push(key);
        this.values.push(values[slot]);
      }
    }
  }
}

const MAX_HASHED_LENGTH = 16_383;

/** V8 hashes very long strings by their length alone. A Map of them would take quadratic time, uncharged. */
function isHashable(key: unknown): boolean {
  return typeof key !== 'string' || key.length <= MAX_HASHED_LENGTH;
}

/** The position of a key that is not hashable, or -1. */
function findLongKey(keys: readonly unknown[], key: string): number {
  step(keys.length >> 2);
  return keys.findIndex((other) => {
    if (typeof other !== 'string' || other.length !== key.length) return false;
    step(key.length >> 8);
    return other === key;
  });
}

/** A table that a run stores among the watched values is as lasting as those, and so are the tables in it. */
function watchAll(root: LuaValue): void {
  for (const open = [root]; open.length !== 0;) {
    const table = open.pop();
    if (!(table instanceof LuaTable) || table.guard !== UNGUARDED) continue;
    table.guard = WATCHED;
    for (const part of [table.array, table.values]) for (const value of part) open.push(value);
  }
}

/** Returns the new value of a captured variable. A watched one that is nil may get a table or a function, to be set up lazily. */
export function assignCaptured(value: LuaValue, old: LuaValue, isWatched: boolean): LuaValue {
  if (!isWatched) return value;
  if (value !== old && (old !== undefined || (typeof value !== 'object' && typeof value !== 'function')))
    beforeAltering();
  if (watch.refusal !== undefined) watchAll(value);
  watch.changed = true;
  return value;
}

import { nil, type Protocol } from './reply.js';

export type DictType = 'hash' | 'set';

/** A field or member. Its expiry is Infinity if it has none. */
export interface Element {
  readonly value: string;
  readonly expiry: number;
}

export type Elements = ReadonlyMap<string, Element>;

interface Dict {
  readonly type: DictType;
  /** Expired fields included. */
  readonly elements: Elements;
  readonly lastExpiry: number;
}

export type ValueType = 'string' | DictType | Tree['type'];

/** An immutable list, sorted set, stream or module value. Each type implements this beside its rules. */
export interface Tree {
  readonly type: 'list' | 'zset' | 'stream' | 'MBbloom--' | 'ReJSON-RL';
  /** Its type in a snapshot, if that is another. */
  readonly savedType?: 'module';
  /** Requests that together read the whole value. */
  reads(key: string): string[][];
  /** Whether a snapshot's value (support/snapshot-reader.ts) equals this one. */
  isSavedAs(saved: Buffer): boolean;
}

/** Ends a rule with the WRONGTYPE error. */
export class WrongType extends Error {}

/** A key's immutable contents: a `dict`, a `tree`, or else the string `value`. */
export interface Entry {
  readonly value: Buffer;
  readonly dict?: Dict;
  readonly tree?: Tree;
  /** Milliseconds since 1970, or undefined for no expiry. */
  readonly expiry: bigint | undefined;
  /** Edited in place, which OBJECT ENCODING shows. */
  readonly raw: boolean;
}

export function typeOf(entry: Entry | undefined): ValueType | 'none' {
  return entry === undefined ? 'none' : (entry.dict?.type ?? entry.tree?.type ?? 'string');
}

/** Keys are latin1 strings. */
export class Database extends Map<string, Entry> {
  /** Keys that last held a hash. DBSIZE may count them until their expired fields are freed. */
  readonly hashes = new Set<string>();

  override set(key: string, entry: Entry): this {
    if (entry.dict?.type === 'hash') this.hashes.add(key);
    else this.hashes.delete(key);
    return super.set(key, entry);
  }

  override clear(): void {
    this.hashes.clear();
    super.clear();
  }
}

/** A naive server: one map per database. */
export class Model {
  readonly databases: Database[];
  selected = 0;
  protocol: Protocol = 2;
  now = 0n;

  constructor(databases: number) {
    this.databases = Array.from({ length: databases }, () => new Database());
  }

  get database(): Database {
    return this.databases[this.selected] as Database;
  }

  get nil(): Buffer {
    return nil(this.protocol);
  }

  /** Looks up a key. Like the server, deletes it if it has expired. */
  get(key: string, database = this.database): Entry | undefined {
    const entry = this.peek(key, database);
    if (entry === undefined) database.delete(key);
    return entry;
  }

  /** Like `get` without side effects, for the request generators. */
  peek(key: string, database = this.database): Entry | undefined {
    const entry = database.get(key);
    return entry === undefined || this.isExpired(entry) ? undefined : entry;
  }

  isExpired({ expiry, dict }: Entry): boolean {
    return (expiry ?? Infinity) <= this.now || (dict?.lastExpiry ?? Infinity) <= this.now;
  }

  /** Like `get`, for a command that needs a string. */
  getString(key: string): Entry | undefined {
    const entry = this.get(key);
    if (entry !== undefined && typeOf(entry) !== 'string') throw new WrongType();
    return entry;
  }

  /** The live elements of a hash or set. A missing key has none. */
  elementsOf(key: string, type: DictType, database = this.database): Elements {
    const entry = this.peek(key, database);
    if (entry === undefined) return new Map();
    if (entry.dict?.type !== type) throw new WrongType();
    const { elements } = entry.dict;
    const now = Number(this.now);
    return type === 'set' ? elements : new Map([...elements].filter(([, { expiry }]) => expiry > now));
  }

  /** Stores a hash or set, or deletes the key if there are no elements. */
  putElements(key: string, type: DictType, elements: Elements, expiry: bigint | undefined): void {
    const lastExpiry = [...elements.values()].reduce((last, element) => Math.max(last, element.expiry), 0);
    if (elements.size === 0) this.database.delete(key);
    else this.database.set(key, { value: Buffer.alloc(0), dict: { type, elements, lastExpiry }, expiry, raw: false });
  }

  /** The key's list, sorted set or stream, or undefined if the key is missing. */
  treeOf<T extends Tree>(key: string, type: T['type']): T | undefined {
    const entry = this.peek(key);
    if (entry !== undefined && entry.tree?.type !== type) throw new WrongType();
    return entry?.tree as T | undefined;
  }

  /** Stores a list, sorted set or stream and keeps the key's expiry. Undefined deletes the key. */
  putTree(key: string, tree: Tree | undefined): void {
    if (tree === undefined) this.database.delete(key);
    else this.database.set(key, { value: Buffer.alloc(0), tree, expiry: this.get(key)?.expiry, raw: false });
  }

  /** Stores a string, replacing any previous expiry. */
  put(key: string, value: Buffer, { expiry, raw = false }: { expiry?: bigint | undefined; raw?: boolean } = {}): void {
    this.database.set(key, { value, expiry, raw });
  }

  /** Replaces the string and keeps the expiry. */
  edit(key: string, value: Buffer, raw: boolean): void {
    this.database.set(key, { value, expiry: this.get(key)?.expiry, raw });
  }

  valueOf(key: string): Buffer {
    return this.getString(key)?.value ?? Buffer.alloc(0);
  }

  /** The selected database's unexpired keys. */
  live(): string[] {
    return [...this.database].filter(([, entry]) => !this.isExpired(entry)).map(([key]) => key);
  }
}

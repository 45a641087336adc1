import { nil, type Protocol } from './reply.js';

/** A key's string. `raw`: edited in place, which OBJECT ENCODING shows. */
export interface Entry {
  readonly value: Buffer;
  /** Milliseconds since 1970, or undefined for no expiry. */
  readonly expiry: bigint | undefined;
  readonly raw: boolean;
}

/** Keys are latin1 strings. */
export type Database = Map<string, Entry>;

/** A naive server: one map per database. */
export class Model {
  readonly databases: Database[];
  selected = 0;
  protocol: Protocol = 2;
  now = 0n;

  constructor(databases: number) {
    this.databases = Array.from({ length: databases }, () => new Map());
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

  isExpired({ expiry }: Entry): boolean {
    return expiry !== undefined && expiry <= this.now;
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
    return this.get(key)?.value ?? Buffer.alloc(0);
  }

  /** The selected database's unexpired keys. */
  live(): string[] {
    return [...this.database].filter(([, entry]) => !this.isExpired(entry)).map(([key]) => key);
  }
}

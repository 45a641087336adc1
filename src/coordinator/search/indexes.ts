/**
 * The server's index definitions. They are data: snapshots contain them, and with a log only committed entries change
 * them. The shards follow this list.
 */
import type { ByteString, Definition, Index, Source } from './definition.js';
import { encodeIndex } from './wire.js';

export interface SearchParts {
  readonly indexes: Indexes;
}

/** Replicas must agree on this limit, so it is no option. */
export const INDEXES_MAX = 256;

// Clients match these texts exactly.
export const INDEX_EXISTS = 'Index already exists';
export const UNKNOWN_INDEX = 'Unknown index name';
/** In place of INDEX_EXISTS, for another group that has sent a different definition. */
export const INDEX_DIFFERS = `${INDEX_EXISTS} with another definition`;

/** Gives all shards the arguments of `_indexes`. */
type Send = (encoded: readonly Buffer[]) => Promise<unknown>;

export class Indexes {
  /** Counts the changes by clients, for save points. */
  changes = 0;
  /** Called for each index that is added, and without a source for each that is removed. */
  onChange: ((name: ByteString, source: Source | undefined) => void) | undefined;
  readonly #send: Send;
  readonly #indexes = new Map<ByteString, Index & { readonly encoded: Buffer }>();
  #lastId = 0;
  #sent: Promise<unknown> = Promise.resolve();
  /** The next sending, until it begins. */
  #next: Promise<void> | undefined;

  constructor(send: Send) {
    this.#send = send;
  }

  /** In the order of their creation. */
  get all(): readonly Index[] {
    return [...this.#indexes.values()];
  }

  get count(): number {
    return this.#indexes.size;
  }

  /** The stored form of all definitions. */
  get sources(): readonly Source[] {
    return this.all.map(({ definition }) => definition.source);
  }

  find(name: ByteString): Index | undefined {
    return this.#indexes.get(name);
  }

  /** Like the other changes, this takes effect at once, and resolves when the shards have followed. */
  add(definition: Definition): Promise<void> {
    const index = { id: ++this.#lastId, definition };
    this.#indexes.set(definition.name, { ...index, encoded: encodeIndex(index) });
    this.onChange?.(definition.name, definition.source);
    return this.resend();
  }

  delete(name: ByteString): Promise<void> {
    this.#indexes.delete(name);
    this.onChange?.(name, undefined);
    return this.resend();
  }

  /** For a client's flush of database 0. */
  flush(): Promise<void> {
    this.changes += this.count;
    return this.clear();
  }

  clear(): Promise<void> {
    if (this.count === 0) return Promise.resolve();
    for (const name of this.#indexes.keys()) this.onChange?.(name, undefined);
    this.#indexes.clear();
    return this.resend();
  }

  /**
   * Gives the shards the current list. A shard that has no memory for an index goes without it, and says so when it is
   * searched. One list is sent at a time, because a short request can overtake a long one.
   */
  resend(): Promise<void> {
    this.#next ??= this.#sent.then(async () => {
      this.#next = undefined;
      await this.#send(Array.from(this.#indexes.values(), ({ encoded }) => encoded));
    });
    this.#sent = this.#next;
    return this.#next;
  }
}

/** Maps keys to the ids of clients that may have cached them. Ids of closed clients stay until the key is removed. */
import type { Name } from '../pubsub/delivery.js';

/** Most keys have one reader, whose id is stored without a Set. */
type Readers = number | Set<number>;

/** A Map finds its first key by skipping all deleted ones, so the oldest keys are fetched this many at a time. */
const OLDEST_BATCH = 1024;

export class TrackingTable {
  readonly #readers = new Map<Name, Readers>();
  /** The first few keys of `#readers`, or none. */
  readonly #oldest = new Set<Name>();
  /** Number of (key, client) pairs. */
  items = 0;

  get size(): number {
    return this.#readers.size;
  }

  add(key: Name, client: number): void {
    const readers = this.#readers.get(key);
    if (readers === client) return;
    if (readers === undefined) {
      this.#readers.set(key, client);
    } else if (typeof readers === 'number') {
      this.#readers.set(key, new Set([readers, client]));
    } else {
      if (readers.has(client)) return;
      readers.add(client);
    }
    this.items++;
  }

  /** Removes a key and returns its readers. */
  take(key: Name): readonly number[] {
    const readers = this.#readers.get(key);
    if (readers === undefined) return [];
    this.#readers.delete(key);
    this.#oldest.delete(key);
    const all = typeof readers === 'number' ? [readers] : [...readers];
    this.items -= all.length;
    return all;
  }

  oldest(): Name | undefined {
    if (this.#oldest.size === 0) {
      for (const key of this.#readers.keys()) if (this.#oldest.add(key).size === OLDEST_BATCH) break;
    }
    return this.#oldest.values().next().value;
  }

  clear(): void {
    this.#readers.clear();
    this.#oldest.clear();
    this.items = 0;
  }
}

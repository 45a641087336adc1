/** Maps keys to the ids of clients that may have cached them. Ids of closed clients stay until the key is removed. */
import { randomInt } from 'node:crypto';
import { type Entry, NameTable, pairOf } from '../../../base/name-table.js';
import type { Name } from '../../pubsub/delivery.js';

export class TrackingTable {
  /** Each key's first reader. Most keys have no other. */
  readonly #keys = new NameTable(randomInt(2 ** 30));
  /** Several readers of a key form a circular list: this maps a key's entry and a reader to the next reader. */
  readonly #links = new NameTable(randomInt(2 ** 30));
  /** Number of (key, client) pairs. */
  items = 0;

  get size(): number {
    return this.#keys.size;
  }

  add(key: Name, client: number): void {
    const entry = this.#keys.find(key);
    if (entry === 0) this.#keys.add(key, client);
    else if (!this.#addReader(entry, client)) return;
    this.items++;
  }

  /** Inserts the client after the first reader. Returns false if it is a reader already. */
  #addReader(entry: Entry, client: number): boolean {
    const links = this.#links;
    const first = this.#keys.value(entry);
    if (first === client || links.find(pairOf(entry, client)) !== 0) return false;
    const link = links.find(pairOf(entry, first));
    links.add(pairOf(entry, client), link === 0 ? first : links.value(link));
    if (link === 0) links.add(pairOf(entry, first), client);
    else links.setValue(link, client);
    return true;
  }

  /** Removes a key and returns its readers. */
  take(key: Name): readonly number[] {
    const entry = this.#keys.find(key);
    if (entry === 0) return [];
    const readers: number[] = [];
    let reader = this.#keys.value(entry);
    do {
      readers.push(reader);
      const link = this.#links.find(pairOf(entry, reader));
      if (link === 0) break;
      reader = this.#links.value(link);
      this.#links.remove(link);
    } while (reader !== readers[0]);
    this.#keys.remove(entry);
    this.items -= readers.length;
    return readers;
  }

  oldest(): Name | undefined {
    return this.size === 0 ? undefined : this.#keys.name(this.#keys.oldest);
  }

  clear(): void {
    this.#keys.clear();
    this.#links.clear();
    this.items = 0;
  }
}

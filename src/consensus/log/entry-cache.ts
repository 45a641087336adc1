/**
 * Caches a contiguous run of entries at the end of the log, up to a byte limit. Entries are released as early as
 * possible, because the garbage collector traces long-lived objects again and again.
 */
import type { Entry } from '../raft/entry.js';

export class EntryCache {
  readonly #bytesMax: number;
  #entries: Entry[] = [];
  /** Slots before this one have been evicted. */
  #start = 0;
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Infinity if the cache is empty. */
  get firstIndex(): number {
    return this.#entries[this.#start]?.index ?? Number.POSITIVE_INFINITY;
  }

  /**
   * `entry` follows the last one. The oldest does not count towards the limit. So a very large one stays until it is
   * applied: reading it back would stall this thread for longer than an election timeout.
   */
  push(entry: Entry): void {
    this.#entries.push(entry);
    this.#bytes += entry.data.length;
    while (this.#bytes - (this.#entries[this.#start] as Entry).data.length > this.#bytesMax) this.#drop();
    this.#shift();
  }

  /** Evicts entries up to `index`. */
  release(index: number): void {
    while (this.firstIndex <= index) this.#drop();
    this.#shift();
  }

  #drop(): void {
    this.#bytes -= (this.#entries[this.#start] as Entry).data.length;
    this.#start++;
  }

  /** Compacts the array once at least half of it has been evicted. */
  #shift(): void {
    if (this.#start === 0 || 2 * this.#start < this.#entries.length) return;
    this.#entries.splice(0, this.#start);
    this.#start = 0;
  }

  /** `index` must be between firstIndex and the log's last index. */
  get(index: number): Entry {
    return this.#entries[this.#start + index - this.firstIndex] as Entry;
  }

  truncate(from: number): void {
    while (this.#entries.length > this.#start && (this.#entries.at(-1) as Entry).index >= from) {
      this.#bytes -= (this.#entries.pop() as Entry).data.length;
    }
  }

  clear(): void {
    this.#entries = [];
    this.#start = 0;
    this.#bytes = 0;
  }
}

/** Builds a LOG_BATCHES entry (log-entry.ts): batches grouped by shard. The consensus thread fills in the header. */

import { copyBytes } from '../../base/copy-bytes.js';
import { BATCH_FLAGS, BATCH_LOGGED, BATCH_PLACE, BATCH_SIZE } from '../../engine/layout/batch.js';
import { ENTRY_HEADER, ENTRY_KIND, LOG_BATCHES, SECTION_BYTES, SECTION_HEADER, SECTION_SHARD } from './log-entry.js';
import { readUint32, writeUint16, writeUint32, writeZeroBytes } from './numbers.js';

export class EntryWriter {
  readonly #bytes: Uint8Array;
  /** Offset and shard of the open section; the shard is -1 before the first section. */
  #section = 0;
  #shard = -1;
  #place = 0;
  /** Bytes written. */
  length = ENTRY_HEADER;

  /** `bytes` must be large enough for everything that will be added: see bound(). */
  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    writeZeroBytes(bytes, 0, ENTRY_HEADER);
    bytes[ENTRY_KIND] = LOG_BATCHES;
  }

  /** The maximum size of an entry with `bytes` of batches for `shards` shards. */
  static bound(bytes: number, shards: number): number {
    return ENTRY_HEADER + bytes + shards * SECTION_HEADER;
  }

  get isEmpty(): boolean {
    return this.length === ENTRY_HEADER;
  }

  /** Adds the batches between two byte offsets of `from`. Add a shard's batches, at most PLACES_MAX, in a row. */
  add(shard: number, from: Uint8Array, start: number, end: number): void {
    if (shard !== this.#shard) this.#begin(shard);
    copyBytes(this.#bytes, this.length, from, start, end - start);
    const length = this.length + end - start;
    while (this.length < length) this.addInPlace(shard, readUint32(this.#bytes, this.length + BATCH_SIZE));
  }

  /** Adds a batch that is already where add() would put it. The first one is at `bound(0, 1)`. */
  addInPlace(shard: number, size: number): void {
    if (shard !== this.#shard) this.#begin(shard);
    const at = this.length;
    this.#bytes[at + BATCH_FLAGS] = (this.#bytes[at + BATCH_FLAGS] as number) | BATCH_LOGGED;
    writeUint16(this.#bytes, at + BATCH_PLACE, this.#place++);
    this.length = at + size;
    writeUint32(this.#bytes, this.#section + SECTION_BYTES, this.length - this.#section - SECTION_HEADER);
  }

  #begin(shard: number): void {
    this.#section = this.length;
    this.#shard = shard;
    this.#place = 0;
    writeUint32(this.#bytes, this.#section + SECTION_SHARD, shard);
    this.length += SECTION_HEADER;
  }
}

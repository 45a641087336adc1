/** Merges the per-shard replies of a divided MGET into one array. */

import { Pieces } from '../../../acceptor/clients/handler.js';
import type { LongText } from '../../../acceptor/connection/long-text.js';
import type { InternalResult } from '../../../acceptor/internal/internal-result.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { type PlacedReference, type Reference, releaseReferences } from '../../../acceptor/shards/reference.js';
import type { MemoryViews } from '../../../shards/wasm/copy.js';

const [LF, MINUS, ZERO, NINE, UNDERSCORE] = [0x0a, 0x2d, 0x30, 0x39, 0x5f];
/** Elements to merge between yields: tens of microseconds. */
const ELEMENTS_PER_STEP = 256;
const NOTHING = viewsOf(new Uint8Array(0));

function viewsOf(bytes: Uint8Array): MemoryViews {
  return { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength) };
}

/** A cursor over one shard's reply, an array of bulk strings and nulls. A chunk may end anywhere in an element. */
class Source {
  readonly #chunks: readonly (Buffer | Reference)[];
  readonly #references: readonly PlacedReference[];
  #nextChunk = 0;
  #nextReference = 0;
  /** The current chunk's memory, and offsets in it: the first byte not yet moved, the cursor, the chunk's end. */
  #memory = NOTHING;
  #moved = 0;
  #at = 0;
  #end = 0;
  /** Offset of that end in the whole reply, for comparison with the offsets of references. */
  #endInReply = 0;

  constructor({ chunks, references }: InternalResult) {
    this.#chunks = chunks;
    this.#references = references;
    this.#readLine(undefined);
    this.#moved = this.#at;
  }

  /** Appends the next element to `merged`. */
  moveTo(merged: LongText): void {
    const length = this.#readLine(merged);
    let left = length < 0 ? 0 : length + 2;
    const reference = this.#references[this.#nextReference];
    if (length >= 0 && reference?.at === this.#endInReply - (this.#end - this.#at)) {
      this.#flush(merged);
      merged.addValue(reference);
      this.#nextReference++;
      left = 2;
    }
    while (this.#at + left > this.#end) {
      left -= this.#end - this.#at;
      this.#advanceChunk(merged);
    }
    this.#at += left;
    this.#flush(merged);
  }

  /** Returns the line's number, or -1 for a null. */
  #readLine(merged: LongText | undefined): number {
    let number = 0;
    let isNull = false;
    for (;;) {
      while (this.#at === this.#end) this.#advanceChunk(merged);
      const byte = this.#memory.bytes[this.#at++] as number;
      if (byte === LF) return isNull ? -1 : number;
      if (byte >= ZERO && byte <= NINE) number = 10 * number + byte - ZERO;
      else isNull ||= byte === MINUS || byte === UNDERSCORE;
    }
  }

  #flush(merged: LongText | undefined): void {
    merged?.addRange(this.#memory, this.#moved, this.#at);
    this.#moved = this.#at;
  }

  #advanceChunk(merged: LongText | undefined): void {
    this.#at = this.#end;
    this.#flush(merged);
    const chunk = this.#chunks[this.#nextChunk++];
    if (chunk === undefined) throw new Error("a shard's reply has too few elements");
    // A view of fixed length is much faster than the engine's.
    this.#memory = viewsOf(
      Buffer.isBuffer(chunk) ? chunk : chunk.keeper.engine.bytes.subarray(0, chunk.address + chunk.length),
    );
    this.#at = Buffer.isBuffer(chunk) ? 0 : chunk.address;
    this.#moved = this.#at;
    this.#end = this.#at + chunk.length;
    this.#endInReply += chunk.length;
  }
}

/**
 * Interleaves arrays of bulk strings and nulls into the empty `merged`, and releases their text. `results` is indexed by
 * shard. `keyShards[i]` is the shard whose next element goes to position `i`.
 */
export function* mergeArrays(
  results: readonly InternalResult[],
  keyShards: Uint8Array,
  merged: LongText,
): Steps<Pieces> {
  const sources = results.map((result) => new Source(result));
  merged.add(Buffer.from(`*${keyShards.length}\r\n`));
  for (let i = 0; i < keyShards.length; i++) {
    (sources[keyShards[i] as number] as Source).moveTo(merged);
    if (i % ELEMENTS_PER_STEP === 0) yield;
  }
  for (const result of results) releaseReferences(result?.chunks ?? []);
  return new Pieces(merged.end());
}

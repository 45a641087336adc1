/** Merges the per-shard replies of a divided MGET into one array. */

import { copyBytes } from '../../../wasm/copy.js';
import { Pieces } from '../../handler.js';
import type { InternalResult } from '../../internal/internal-result.js';
import type { Steps } from '../../scheduling/slices.js';
import type { PlacedReference, Reference } from '../../shards/reference.js';

const [LF, CR, DOLLAR, MINUS, ZERO] = [0x0a, 0x0d, 0x24, 0x2d, 0x30];
/** Below this many bytes, a loop is faster than calling `copyBytes`. */
const MIN_BULK_COPY = 64;
/** Elements to merge between yields: tens of microseconds. */
const ELEMENTS_PER_STEP = 256;
/** Size of an output chunk in bytes. */
const CHUNK_BYTES = 128 * 1024;

/** A cursor over one shard's reply, an array of bulk strings and nulls. */
class Source {
  readonly #chunks: readonly Buffer[];
  readonly #references: readonly PlacedReference[];
  #nextChunk = 0;
  #nextReference = 0;
  /** Offset of the current chunk in the whole reply, for comparison with the offsets of references. */
  #before = 0;
  #chunk: Buffer = Buffer.alloc(0);
  #at = 0;

  constructor({ chunks, references }: InternalResult) {
    // This drops nothing: only the text of arrays that arrive in parts is stored outside Buffers.
    this.#chunks = chunks.filter(Buffer.isBuffer);
    this.#references = references;
    this.#advanceChunk();
    this.#at = this.#chunk.indexOf(LF) + 1;
  }

  /** Skips exhausted chunks. An element spans chunks only just before or after a referenced value. */
  #advanceChunk(): void {
    while (this.#at === this.#chunk.length && this.#nextChunk !== this.#chunks.length) {
      this.#before += this.#chunk.length;
      this.#chunk = this.#chunks[this.#nextChunk++] as Buffer;
      this.#at = 0;
    }
  }

  /** Appends the next element to `merged`. */
  moveTo(merged: Merged): void {
    this.#advanceChunk();
    const chunk = this.#chunk;
    const start = this.#at;
    const isNull = chunk[start] !== DOLLAR || chunk[start + 1] === MINUS;
    let length = 0;
    let end = start + 1;
    for (; chunk[end] !== CR; end++) length = 10 * length + (chunk[end] as number) - ZERO;
    end += 2;
    const reference = this.#references[this.#nextReference];
    if (!isNull && reference?.at === this.#before + end) {
      merged.add(chunk, start, end);
      merged.refer(reference);
      this.#nextReference++;
      this.#at = end;
      this.#advanceChunk();
      merged.add(this.#chunk, this.#at, this.#at + 2);
      this.#at += 2;
      return;
    }
    if (!isNull) end += length + 2;
    merged.add(chunk, start, end);
    this.#at = end;
  }
}

/** The merged reply: chunks of protocol text, and references to long values. */
class Merged {
  readonly pieces: (Buffer | Reference)[] = [];
  #text = Buffer.allocUnsafe(CHUNK_BYTES);
  #start = 0;
  #end = 0;

  add(from: Buffer, start: number, end: number): void {
    const size = end - start;
    if (this.#end + size > this.#text.length) {
      this.finish();
      this.#text = Buffer.allocUnsafe(Math.max(CHUNK_BYTES, size));
      this.#start = 0;
      this.#end = 0;
    }
    const to = this.#text;
    const at = this.#end;
    if (size < MIN_BULK_COPY) for (let i = 0; i < size; i++) to[at + i] = from[start + i] as number;
    else copyBytes(to, at, from, start, size);
    this.#end = at + size;
  }

  refer(value: Reference): void {
    this.finish();
    this.pieces.push(value);
  }

  finish(): void {
    if (this.#end !== this.#start) this.pieces.push(this.#text.subarray(this.#start, this.#end));
    this.#start = this.#end;
  }
}

/**
 * Interleaves arrays of bulk strings and nulls. `results` is indexed by shard. `keyShards[i]` is the shard whose next
 * element goes to position `i`.
 */
export function* mergeArrays(results: readonly InternalResult[], keyShards: Uint8Array): Steps<Pieces> {
  const sources: Source[] = [];
  for (const shard of results.keys()) if (results[shard] !== undefined) sources[shard] = new Source(results[shard]);
  const merged = new Merged();
  const header = Buffer.from(`*${keyShards.length}\r\n`);
  merged.add(header, 0, header.length);
  for (let i = 0; i < keyShards.length; i++) {
    (sources[keyShards[i] as number] as Source).moveTo(merged);
    if (i % ELEMENTS_PER_STEP === 0) yield;
  }
  merged.finish();
  return new Pieces(merged.pieces);
}

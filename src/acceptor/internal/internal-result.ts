/** A shard's reply to an internal request. */
import { type PlacedReference, type Reference, releaseReferences, takeBytes } from '../shards/reference.js';

const MINUS = 0x2d;

/** An encoded reply, with references to long values in the shard's memory. */
export class InternalResult {
  readonly references: readonly PlacedReference[];
  /** Element count of an array that arrived in parts (its text has no header line). -1 for other replies. */
  readonly count: number;
  #chunks: readonly (Buffer | Reference)[];

  constructor(chunks: readonly (Buffer | Reference)[], references: readonly PlacedReference[] = [], count = -1) {
    this.#chunks = chunks;
    this.references = references;
    this.count = count;
  }

  get chunks(): readonly (Buffer | Reference)[] {
    return this.#chunks;
  }

  /** The reply as it is sent, with the references in their places. */
  get pieces(): readonly (Buffer | Reference)[] {
    const { chunks, references } = this;
    if (references.length === 0) return chunks;
    const { payload } = this;
    const pieces: (Buffer | Reference)[] = [];
    let at = 0;
    for (const reference of references) {
      pieces.push(payload.subarray(at, reference.at), reference);
      at = reference.at;
    }
    pieces.push(payload.subarray(at));
    return pieces;
  }

  /** The whole text as one buffer. */
  get payload(): Buffer {
    const [first] = this.#chunks;
    if (this.#chunks.length === 1 && Buffer.isBuffer(first)) return first;
    const payload = Buffer.concat(this.#chunks.map(takeBytes));
    this.#chunks = [payload];
    return payload;
  }

  /** The error message without `-` and CRLF, or undefined if the reply is not an error. */
  get error(): string | undefined {
    const [first] = this.#chunks;
    if (!Buffer.isBuffer(first) || first[0] !== MINUS) return undefined;
    return this.payload.toString('utf8', 1, this.payload.length - 2);
  }

  /** Releases a result that will not be read or sent. */
  drop(): void {
    releaseReferences(this.#chunks);
    releaseReferences(this.references);
  }
}

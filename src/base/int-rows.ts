/** Numbered rows of 32-bit fields. They are stored in chunks, so growth copies nothing. */
import { ChunkPool } from './chunk-pool.js';

const CHUNK_BITS = 10;
const CHUNK_MASK = (1 << CHUNK_BITS) - 1;

export class IntRows {
  readonly #fields: number;
  readonly #pool: ChunkPool;
  readonly #chunks: Int32Array[] = [];

  constructor(fields: number) {
    this.#fields = fields;
    this.#pool = new ChunkPool(fields << CHUNK_BITS);
  }

  /** The field must have been set. */
  get(row: number, field: number): number {
    return (this.#chunks[row >> CHUNK_BITS] as Int32Array)[(row & CHUNK_MASK) * this.#fields + field] as number;
  }

  set(row: number, field: number, value: number): void {
    while (row >> CHUNK_BITS >= this.#chunks.length) this.#chunks.push(this.#pool.take());
    (this.#chunks[row >> CHUNK_BITS] as Int32Array)[(row & CHUNK_MASK) * this.#fields + field] = value;
  }

  /** Releases memory when no row is in use. */
  shrink(): void {
    if (this.#chunks.length > 1) this.#pool.release(this.#chunks.splice(1));
  }
}

/** Pushes that wait for the end of a reply. They count as buffered output of their connection. */
import { type Reference, releaseReferences } from '../shards/reference.js';
import type { Output } from './output.js';
import { isSlab, type Text } from './slab.js';

/** Short texts share blocks, because an object for each would take more memory than the limits count. */
const BLOCK_BYTES = 16 * 1024;
const NO_BLOCK: Buffer = Buffer.alloc(0);

export class WaitingPushes {
  readonly #output: Pick<Output, 'withheld'>;
  #pieces: (Buffer | Reference)[] = [];
  #bytes = 0;
  /** Its used bytes follow the pieces. */
  #block = NO_BLOCK;
  #used = 0;

  constructor(output: Pick<Output, 'withheld'>) {
    this.#output = output;
  }

  /** The text may be in a slab, which is reused after this turn. */
  add({ bytes, start, end }: Text): void {
    const length = end - start;
    if (length > BLOCK_BYTES / 4) {
      const view = bytes.subarray(start, end);
      this.addPiece(isSlab(bytes) ? Buffer.from(view) : view);
      return;
    }
    if (this.#used + length > this.#block.length) {
      this.#cut();
      this.#block = Buffer.allocUnsafe(BLOCK_BYTES);
    }
    this.#used += bytes.copy(this.#block, this.#used, start, end);
    this.#count(length);
  }

  /** The piece is not copied, and must not change. */
  addPiece(piece: Buffer | Reference): void {
    this.#cut();
    this.#pieces.push(piece);
    this.#count(piece.length);
  }

  /** Removes and returns all. The caller must send or release them. */
  take(): (Buffer | Reference)[] {
    this.#cut();
    this.#count(-this.#bytes);
    const pieces = this.#pieces;
    this.#pieces = [];
    return pieces;
  }

  drop(): void {
    releaseReferences(this.take());
  }

  #cut(): void {
    if (this.#used === 0) return;
    this.#pieces.push(this.#block.subarray(0, this.#used));
    this.#block = this.#block.subarray(this.#used);
    this.#used = 0;
  }

  #count(bytes: number): void {
    this.#bytes += bytes;
    this.#output.withheld += bytes;
  }
}

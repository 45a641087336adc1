/** Pushes that wait for the end of a reply. They count as buffered output of their connection. */
import { type Reference, releaseReferences } from '../shards/reference.js';
import { Packer, SHORT_BYTES, toKeep } from './kept-bytes.js';
import type { Output } from './output.js';
import { isSlab, type Text, wholeOf } from './slab.js';

export class WaitingPushes {
  readonly #output: Pick<Output, 'withheld'>;
  readonly #packer = new Packer();
  #pieces: (Buffer | Reference)[] = [];
  #bytes = 0;

  constructor(output: Pick<Output, 'withheld'>) {
    this.#output = output;
  }

  /** The text may be in a slab, which is reused after this turn. */
  add({ bytes, start, end }: Text): void {
    const length = end - start;
    if (length <= SHORT_BYTES || isSlab(bytes)) this.#packer.pack(this.#pieces, bytes, start, length);
    else this.#pieces.push(toKeep(bytes.subarray(start, end)));
    this.#count(length);
  }

  /** The piece must not change. */
  addPiece(piece: Buffer | Reference): void {
    if (Buffer.isBuffer(piece)) {
      this.add(wholeOf(piece));
      return;
    }
    this.#pieces.push(piece);
    this.#count(piece.length);
  }

  /** Removes and returns all. The caller must send or release them. */
  take(): (Buffer | Reference)[] {
    this.#packer.release();
    this.#count(-this.#bytes);
    const pieces = this.#pieces;
    this.#pieces = [];
    return pieces;
  }

  drop(): void {
    releaseReferences(this.take());
  }

  #count(bytes: number): void {
    this.#bytes += bytes;
    this.#output.withheld += bytes;
  }
}

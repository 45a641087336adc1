/**
 * What one client is to be sent together: pieces of slabs, in order. Pieces that lie one behind the other
 * are one.
 */
import { isSlab, type Text } from './slab.js';

/** Several pieces are copied together up to this size. */
const JOIN_MAX = 64 * 1024;

/** The view that was made last: all subscribers of a message are sent the same. */
let shown: Buffer = Buffer.alloc(0);
let shownOf: Buffer | undefined;
let shownStart = 0;

function view(bytes: Buffer, start: number, end: number): Buffer {
  if (start === 0 && end === bytes.length) return bytes;
  if (bytes !== shownOf || start !== shownStart || end - start !== shown.length) {
    shown = bytes.subarray(start, end);
    shownOf = bytes;
    shownStart = start;
  }
  return shown;
}

export class Outbox {
  #bytes: Buffer | undefined;
  #start = 0;
  #end = 0;
  /** Before the last piece. */
  #before: Buffer[] = [];
  /** Bytes in all. */
  size = 0;

  add({ bytes, start, end }: Text): void {
    this.size += end - start;
    if (bytes === this.#bytes && start === this.#end) {
      this.#end = end;
      return;
    }
    if (this.#bytes !== undefined) this.#before.push(view(this.#bytes, this.#start, this.#end));
    this.#bytes = bytes;
    this.#start = start;
    this.#end = end;
  }

  /** Empties it if all there is is one piece, which may lie in a slab; undefined: `take` is to be used. */
  takeOnly(): Buffer | undefined {
    if (this.#bytes === undefined || this.#before.length !== 0) return undefined;
    const only = view(this.#bytes, this.#start, this.#end);
    this.clear();
    return only;
  }

  /** Empties it. With `own`, the pieces are the caller's to keep: none lies in a slab. */
  take(own: boolean): Buffer[] {
    if (this.#bytes === undefined) return [];
    const last = view(this.#bytes, this.#start, this.#end);
    const copies = own && isSlab(this.#bytes);
    const pieces = this.#before;
    const { size } = this;
    this.clear();
    if (pieces.length === 0) return [copies ? Buffer.from(last) : last];
    pieces.push(last);
    if (own || size <= JOIN_MAX) return [Buffer.concat(pieces, size)];
    return pieces;
  }

  clear(): void {
    this.#bytes = undefined;
    if (this.#before.length !== 0) this.#before = [];
    this.size = 0;
  }
}

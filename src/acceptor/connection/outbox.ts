/** The slab ranges queued for one client's next write, in order. Adjacent ranges are merged. */
import { isSlab, type Text } from './slab.js';

/** Chunks are concatenated up to this total size. */
const JOIN_MAX = 64 * 1024;

/** Caches the last view, since all subscribers of a message get the same range. */
let lastView: Buffer = Buffer.alloc(0);
let lastBuffer: Buffer | undefined;
let lastStart = 0;

function view(bytes: Buffer, start: number, end: number): Buffer {
  if (start === 0 && end === bytes.length) return bytes;
  if (bytes !== lastBuffer || start !== lastStart || end - start !== lastView.length) {
    lastView = bytes.subarray(start, end);
    lastBuffer = bytes;
    lastStart = start;
  }
  return lastView;
}

export class Outbox {
  #bytes: Buffer | undefined;
  #start = 0;
  #end = 0;
  /** All chunks but the last. */
  #before: Buffer[] = [];
  /** Total bytes. */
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

  /** Removes and returns the only chunk, which may point into a slab. If undefined, use `take`. */
  takeOnly(): Buffer | undefined {
    if (this.#bytes === undefined || this.#before.length !== 0) return undefined;
    const only = view(this.#bytes, this.#start, this.#end);
    this.clear();
    return only;
  }

  /** Removes and returns all chunks. With `own`, none points into a slab, so the caller may keep them. */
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

/** Finds the single replies in a sequence of chunks, so that they can be sent in another order. */

import type { Steps } from '../../../acceptor/scheduling/slices.js';
import type { Reference } from '../../../acceptor/shards/reference.js';
import type { MemoryViews } from '../../../shards/wasm/copy.js';
import type { ExecReplies } from '../scheduler/exec-replies.js';

const STEP_BYTES = 16 * 1024;
const COPIED_MAX = 2048;
const LF = 0x0a;
const MINUS = 0x2d;
const ZERO = 0x30;

/** By a line's first byte: how many values each unit of its number announces, or BYTES. */
const FOLLOWERS = new Uint8Array(256);
const BYTES = 3;
for (const [type, kind] of Object.entries({ '*': 1, '~': 1, '%': 2, $: BYTES, '=': BYTES })) {
  FOLLOWERS[type.charCodeAt(0)] = kind;
}

export class SplitReplies {
  readonly #pieces: readonly (Buffer | Reference)[];
  readonly #views: MemoryViews[] = [];
  /** Pairs of chunk and offset: where each reply begins, and where the last one ends. */
  readonly #bounds = [0, 0];
  /** The values that the current reply lacks, and the bytes that its current string lacks. */
  #missing = 1;
  #skipped = 0;
  /** The current line's entry in FOLLOWERS (-1 between lines), and its number so far. */
  #kind = -1;
  #number = 0;

  /** A reference must lie within one reply. */
  constructor(pieces: readonly (Buffer | Reference)[]) {
    this.#pieces = pieces;
  }

  /** Finds where each reply begins. It must have ended before the first `move`. */
  *index(): Steps<void> {
    for (const piece of this.#pieces) {
      const { length } = piece;
      const { buffer } = ArrayBuffer.isView(piece) ? piece : piece.keeper.engine.bytes;
      const offset = ArrayBuffer.isView(piece) ? piece.byteOffset : piece.address;
      const bytes = new Uint8Array(buffer, offset, length);
      const chunk = this.#views.push({ bytes, view: new DataView(buffer, offset, length) }) - 1;
      for (let at = 0; at < length; at += STEP_BYTES) {
        if (at !== 0 || chunk > 1) yield;
        this.#scan(chunk, bytes, at, Math.min(at + STEP_BYTES, length));
      }
    }
  }

  /** Appends the reply with this index to `to`. Each reply must be moved exactly once. Long parts are not copied. */
  move(reply: number, to: ExecReplies): void {
    const bounds = this.#bounds;
    const last = bounds[2 * reply + 2] as number;
    let start = bounds[2 * reply + 1] as number;
    for (let chunk = bounds[2 * reply] as number; chunk <= last; chunk++, start = 0) {
      const piece = this.#pieces[chunk] as Buffer | Reference;
      const end = chunk === last ? (bounds[2 * reply + 3] as number) : piece.length;
      if (start === end && end !== 0) continue;
      if (!ArrayBuffer.isView(piece)) to.add(piece);
      else if (end - start > COPIED_MAX) to.add(piece.subarray(start, end));
      else to.write(this.#views[chunk] as MemoryViews, start, end);
    }
  }

  #scan(chunk: number, bytes: Uint8Array, at: number, end: number): void {
    while (at < end) {
      if (this.#skipped === 0) at = this.#readLine(bytes, at, end);
      const skipped = Math.min(this.#skipped, end - at);
      at += skipped;
      this.#skipped -= skipped;
      if (this.#missing !== 0 || this.#skipped !== 0) continue;
      this.#bounds.push(chunk, at);
      this.#missing = 1;
    }
  }

  /** Reads a line, or as much of it as lies before `end`. */
  #readLine(bytes: Uint8Array, at: number, end: number): number {
    let kind = this.#kind < 0 ? (FOLLOWERS[bytes[at++] as number] as number) : this.#kind;
    let number = this.#number;
    for (; at < end && bytes[at] !== LF; at++) {
      const byte = bytes[at] as number;
      // Nothing follows a null.
      if (byte === MINUS) kind = 0;
      else if (kind !== 0 && byte >= ZERO) number = number * 10 + byte - ZERO;
    }
    const isWhole = at < end;
    this.#kind = isWhole ? -1 : kind;
    this.#number = isWhole ? 0 : number;
    if (!isWhole) return at;
    if (kind === BYTES) this.#skipped = number + 2;
    else this.#missing += kind * number;
    this.#missing--;
    return at + 1;
  }
}

/** Fast copies to and from the engines' memories, which are shared. */
import { copyBytes, FILL_MISALIGNED } from '../../base/copy-bytes.js';

export { copyBytes };

/** Copies the bytes from `start` to `end` into a new Buffer. */
export function copyOf(from: Uint8Array, start: number, end: number): Buffer {
  const copy = Buffer.allocUnsafe(end - start);
  copyBytes(copy, 0, from, start, copy.length);
  return copy;
}

/** Two views of one buffer, for `copyBytes` and `copyWords`. */
export interface WordViews {
  readonly bytes: Uint8Array;
  readonly words: BigInt64Array;
}

/** Bytes up to which `copyWords` is faster than the others. */
export const WORDS_MOST = 2048;

/**
 * Copies 8-byte words without allocating: creating a view costs as much as copying a few hundred bytes. V8 allocates no
 * BigInts here, and the loop is twice as fast as one over 4-byte words.
 */
export function copyWords(to: BigInt64Array, at: number, from: BigInt64Array, start: number, count: number): void {
  let i = 0;
  // V8 checks the arrays and the stack once per iteration, which costs more than a word.
  for (; i + 4 <= count; i += 4) {
    const a = from[start + i] as bigint;
    const b = from[start + i + 1] as bigint;
    const c = from[start + i + 2] as bigint;
    const d = from[start + i + 3] as bigint;
    to[at + i] = a;
    to[at + i + 1] = b;
    to[at + i + 2] = c;
    to[at + i + 3] = d;
  }
  for (; i < count; i++) to[at + i] = from[start + i] as bigint;
}

/** Views of one whole memory. */
export interface MemoryViews {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

/** An engine, whose fastest views depend on the address. */
export interface Growing {
  viewsUpTo(end: number): MemoryViews;
}

/** `copyBetween` for any addresses of two engines. */
export function copyAcross(to: Growing, at: number, from: Growing, start: number, length: number): void {
  copyBetween(to.viewsUpTo(at + length), at, from.viewsUpTo(start + length), start, length);
}

/** Like `copyBytes`, but a short copy allocates nothing. */
export function copyBetween(to: MemoryViews, at: number, from: MemoryViews, start: number, length: number): void {
  if (length >= FILL_MISALIGNED) {
    copyBytes(to.bytes, at, from.bytes, start, length);
    return;
  }
  const target = to.view;
  const source = from.view;
  let i = 0;
  for (; i + 4 <= length; i += 4) target.setInt32(at + i, source.getInt32(start + i, true), true);
  for (; i < length; i++) target.setUint8(at + i, source.getUint8(start + i));
}

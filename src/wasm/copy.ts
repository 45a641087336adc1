/**
 * Fast copies to and from shared memory. There `TypedArray.prototype.set` copies word by word, or byte by byte (2 GB/s)
 * if source and target are aligned differently. `Buffer.prototype.fill` with a pattern as long as the target uses
 * memcpy (20 to 30 GB/s), but has a higher call overhead.
 */

/** Measured sizes in bytes from which `fill` is faster, for equal and for different alignment. */
const FILL_ALIGNED = 4096;
const FILL_MISALIGNED = 256;
/** Up to this size, a loop over the bytes costs less than a view. */
const LOOPED_MAX = 64;

/** It takes any Uint8Array as `this`, which saves a view of the target. */
const fill: (this: Uint8Array, pattern: Uint8Array, start: number, end: number) => unknown = Buffer.prototype.fill;

/** Copies `length` bytes from offset `start` of one array to offset `at` of another. */
export function copyBytes(to: Uint8Array, at: number, from: Uint8Array, start: number, length: number): void {
  const source = from.subarray(start, start + length);
  const isMisaligned = ((to.byteOffset + at - source.byteOffset) & 7) !== 0;
  if (length < (isMisaligned ? FILL_MISALIGNED : FILL_ALIGNED)) to.set(source, at);
  else fill.call(to, source, at, at + length);
}

/** Copies the bytes from `start` to `end` into a new Buffer. */
export function copyOf(from: Uint8Array, start: number, end: number): Buffer {
  const copy = Buffer.allocUnsafe(end - start);
  if (copy.length > LOOPED_MAX) copyBytes(copy, 0, from, start, copy.length);
  else for (let i = 0; i < copy.length; i++) copy[i] = from[start + i] as number;
  return copy;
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

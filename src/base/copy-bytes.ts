/**
 * Fast copies to and from shared memory. There `TypedArray.prototype.set` copies word by word, or byte by byte (2 GB/s)
 * if source and target are aligned differently. `Buffer.prototype.fill` with a pattern as long as the target uses
 * memcpy (20 to 30 GB/s), but has a higher call overhead.
 */

/** Measured sizes in bytes from which `fill` is faster, for equal and for different alignment. */
const FILL_ALIGNED = 4096;
export const FILL_MISALIGNED = 256;
/** Up to this size, a loop over the bytes costs less than a view. */
const LOOPED_MAX = 64;

/** It takes any Uint8Array as `this`, which saves a view of the target. */
type Fill = (this: Uint8Array, pattern: Uint8Array, start: number, end: number) => unknown;

/** Pure code uses this file, so it works without Node.js too. */
const fill = (globalThis as unknown as { readonly Buffer?: { readonly prototype: { readonly fill: Fill } } }).Buffer
  ?.prototype.fill;

/** Copies `length` bytes from offset `start` of one array to offset `at` of another. */
export function copyBytes(to: Uint8Array, at: number, from: Uint8Array, start: number, length: number): void {
  if (length <= LOOPED_MAX) {
    for (let i = 0; i < length; i++) to[at + i] = from[start + i] as number;
    return;
  }
  const source = length === from.length && start === 0 ? from : from.subarray(start, start + length);
  // Reading `byteOffset` is a call, so the sizes are compared first.
  const isShort =
    length < FILL_MISALIGNED || (length < FILL_ALIGNED && ((to.byteOffset + at - source.byteOffset) & 7) === 0);
  if (fill === undefined || isShort) to.set(source, at);
  else fill.call(to, source, at, at + length);
}

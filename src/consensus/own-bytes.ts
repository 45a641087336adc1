import { addLitter } from '../shards/wasm/litter.js';

/**
 * Allocates uninitialised memory for entry data. It is not from the Buffer pool, because entries are long-lived, and it
 * is not a Buffer, because Buffer.slice() does not copy.
 */
export function ownBytes(length: number): Uint8Array {
  addLitter(length);
  return new Uint8Array(Buffer.allocUnsafeSlow(length).buffer);
}

const SLAB_BYTES = 64 * 1024;
let slab: ArrayBufferLike | undefined;
let used = 0;

/**
 * Like `ownBytes`, but short data shares its buffer, whose allocation costs more than the rest of a small entry. Only for
 * entries, which are released in their order. The buffer must not be transferred.
 */
export function entryBytes(length: number): Uint8Array {
  if (length > SLAB_BYTES / 4) return ownBytes(length);
  if (slab === undefined || used + length > SLAB_BYTES) {
    slab = ownBytes(SLAB_BYTES).buffer;
    used = 0;
  }
  const bytes = new Uint8Array(slab, used, length);
  used += (length + 7) & ~7;
  return bytes;
}

/** Bytes of a large entry to copy in one round: about 0.2 ms, with a checksum and page faults. */
export const STEP_BYTES: number = 64 * 1024;

import { addLitter } from '../wasm/litter.js';

/**
 * Allocates uninitialised memory for entry data. It is not from the Buffer pool, because entries are long-lived, and it
 * is not a Buffer, because Buffer.slice() does not copy.
 */
export function ownBytes(length: number): Uint8Array {
  addLitter(length);
  return new Uint8Array(Buffer.allocUnsafeSlow(length).buffer);
}

/** Bytes of a large entry to copy in one round: about 0.2 ms, with a checksum and page faults. */
export const STEP_BYTES: number = 64 * 1024;

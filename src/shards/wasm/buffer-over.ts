/** In Bun, `toString` and `write` take a Buffer of 2^32 bytes for an empty one. */
const LENGTH_MAX = 2 ** 32 - 1;

/** A Buffer over the same bytes, which may be the acceptor's whole memory. Its last byte is never used. */
export function bufferOver({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, Math.min(length, LENGTH_MAX));
}

/** In Bun, `toString` and `write` take a Buffer of 2^32 bytes for an empty one. */
const LENGTH_MAX = 2 ** 32 - 1;

/** A Buffer over an engine's whole memory, which grows with it. The last byte of 4 GiB is never used. */
export function bufferOver({ buffer }: Uint8Array): Buffer {
  return buffer.byteLength > LENGTH_MAX ? Buffer.from(buffer, 0, LENGTH_MAX) : Buffer.from(buffer);
}

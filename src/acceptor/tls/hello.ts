/** Detects TLS from a connection's first bytes. */

/** The handshake record type, and the major version in all SSL 3 and TLS records. */
const HANDSHAKE = 0x16;
const MAJOR_VERSION = 3;

/** Whether the bytes start a TLS handshake. No other supported protocol starts this way. */
export function beginsTls(bytes: Uint8Array, length: number): boolean {
  return length >= 2 && bytes[0] === HANDSHAKE && bytes[1] === MAJOR_VERSION;
}

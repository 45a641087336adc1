/** Conversions between bytes and text. In latin1, each character is one byte, so any bytes survive. */
import { Buffer } from 'node:buffer';

/** A view of the same memory. */
export function asBuffer({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}

export function toLatin1(bytes: Uint8Array): string {
  return asBuffer(bytes).toString('latin1');
}

export function fromLatin1(text: string): Buffer {
  return Buffer.from(text, 'latin1');
}

/**
 * The undocumented methods behind `toString` and `write`, whose argument checks cost as much as a short copy.
 * test/unit/base/private-api.test.ts fails when Node.js changes them.
 */
export const latin1Slice: (this: Uint8Array, start: number, end: number) => string = Buffer.prototype.latin1Slice;
export const latin1Write: (this: Uint8Array, text: string, at: number, length: number) => number =
  Buffer.prototype.latin1Write;

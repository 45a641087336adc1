/** Copies between strings and bytes. JavaScript has no fast way of its own, so this uses Node.js's Buffer. */
import { Buffer } from 'node:buffer';
import { allocate } from '../runtime/meter.js';

/** The methods behind `toString` and `write`, whose argument checks cost as much as a short copy. */
interface Latin1Buffer extends Uint8Array {
  latin1Slice(start: number, end: number): string;
  latin1Write(text: string, offset: number, length: number): number;
}

const shared = newBuffer(32_768);

export function newBuffer(size: number): Latin1Buffer {
  return Buffer.alloc(size) as Buffer & Latin1Buffer;
}

/** The bytes of a text and a final zero, valid until the next call. They are faster to read than the string. */
export function bytesOf(text: string): Uint8Array {
  const fits = text.length < shared.length;
  if (!fits) allocate(text.length);
  const bytes = fits ? shared : newBuffer(text.length + 1);
  bytes.latin1Write(text, 0, text.length);
  bytes[text.length] = 0;
  return bytes;
}

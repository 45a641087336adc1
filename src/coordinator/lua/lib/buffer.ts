/** Copies between strings and bytes. JavaScript has no fast way of its own, so this uses Node.js's Buffer. */

import { Buffer } from 'node:buffer';
import { latin1Write } from '../../../base/system/bytes.js';
import { allocate } from '../runtime/meter.js';

const shared = Buffer.alloc(32_768);

/** The bytes of a text and a final zero, valid until the next call. They are faster to read than the string. */
export function bytesOf(text: string): Uint8Array {
  const fits = text.length < shared.length;
  if (!fits) allocate(text.length);
  const bytes = fits ? shared : Buffer.alloc(text.length + 1);
  latin1Write.call(bytes, text, 0, text.length);
  bytes[text.length] = 0;
  return bytes;
}

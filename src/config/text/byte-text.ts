/**
 * Lossless conversion between strings and bytes that need not be UTF-8, such as passwords. Each invalid byte maps to a
 * lone surrogate, U+DC80 to U+DCFF, and back ("surrogate escape").
 */

import { isUtf8 } from 'node:buffer';

const ESCAPED = 0xdc00;
const LONE = /([\udc80-\udcff]+)/u;
/** Payload mask of a UTF-8 lead byte, indexed by sequence length. */
const FIRST_BITS = [0, 0x7f, 0x1f, 0x0f, 0x07];

const UTF8 = new TextDecoder('utf-8', { ignoreBOM: true });

/** Clients may send long binary arguments, so decoding must not cost a native call or an allocation per byte. */
export function textOfBytes(bytes: Uint8Array): string {
  if (isUtf8(bytes)) return UTF8.decode(bytes);
  const units = new Uint16Array(bytes.length);
  let count = 0;
  for (let at = 0; at < bytes.length;) {
    const length = characterAt(bytes, at);
    if (length === 0) {
      units[count++] = ESCAPED + (bytes[at++] as number);
      continue;
    }
    let point = (bytes[at++] as number) & (FIRST_BITS[length] as number);
    for (let left = length - 1; left > 0; left--) point = (point << 6) | ((bytes[at++] as number) & 0x3f);
    if (point >= 0x10000) {
      units[count++] = 0xd7c0 + (point >> 10);
      point = 0xdc00 + (point & 0x3ff);
    }
    units[count++] = point;
  }
  return Buffer.from(units.buffer, 0, count * 2).toString('utf16le');
}

export function bytesOfText(text: string): Buffer {
  // The odd elements are runs of lone surrogates; latin1 encodes just their low bytes.
  const pieces = text.split(LONE);
  if (pieces.length === 1) return Buffer.from(text);
  return Buffer.concat(pieces.map((piece, i) => Buffer.from(piece, i % 2 === 0 ? 'utf8' : 'latin1')));
}

/**
 * Length of the UTF-8 sequence at `at`, or 0 if it is invalid. The range check on the second byte rejects overlong
 * forms, surrogates and code points above U+10FFFF.
 */
function characterAt(bytes: Uint8Array, at: number): number {
  const first = bytes[at] as number;
  if (first < 0x80) return 1;
  if (first < 0xc2 || first > 0xf4) return 0;
  const length = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  const second = bytes[at + 1] ?? 0;
  const least = first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80;
  const most = first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf;
  if (second < least || second > most) return 0;
  for (let i = 2; i < length; i++) if (((bytes[at + i] ?? 0) & 0xc0) !== 0x80) return 0;
  return length;
}

/** Percent-decoding that preserves bytes that are not UTF-8 (byte-text.ts). */
import { bytesOfText, textOfBytes } from './byte-text.js';

/** Returns undefined if an escape is malformed. */
export function percentDecoded(text: string): string | undefined {
  if (/%(?![0-9a-f]{2})/i.test(text)) return undefined;
  const bytes = bytesOfText(text)
    .toString('latin1')
    .replace(/%(..)/g, (_, digits: string) => String.fromCharCode(Number.parseInt(digits, 16)));
  return textOfBytes(Buffer.from(bytes, 'latin1'));
}

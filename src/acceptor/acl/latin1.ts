/** Conversions for latin1 strings, which hold one byte per character. ACL names and patterns need not be UTF-8. */

import { bytesOfText, textOfBytes } from '../../config/index.js';

/** Decodes a latin1 string for display or for a configuration file. */
export function textOf(bytes: string): string {
  return textOfBytes(Buffer.from(bytes, 'latin1'));
}

/** The inverse of `textOf`. */
export function latin1Of(text: string): string {
  return bytesOfText(text).toString('latin1');
}

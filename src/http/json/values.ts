/** Decodes command arguments given in JSON as text or base64. */

import { Problem } from '../problem.js';
import type { Encoding } from './reply-text.js';

/** Characters of an invalid argument quoted in the error. */
const SHOWN = 40;

/** Throws on invalid base64, which Node.js would silently decode in part. */
export function wordOf(text: string, encoding: Encoding): string | Buffer {
  if (encoding === 'utf8') return text;
  const bytes = Buffer.from(text, encoding);
  if (bytes.toString('base64') !== text) throw new Problem(400, `'${text.slice(0, SHOWN)}' is no base64`);
  return bytes;
}

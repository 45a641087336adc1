/** Words of commands in JSON, as text or as base64. */
import type { Word } from '../../acceptor/in-process/request-writer.js';
import type { Encoding } from '../json/reply-text.js';
import { Problem } from '../problem.js';

/** So much of a wrong text is told. */
const SHOWN = 40;

/** What a document says as a string; text stays one. Throws for what is no base64, of which Node.js would take what it can. */
export function wordOf(text: string, encoding: Encoding): Word {
  if (encoding === 'utf8') return text;
  const bytes = Buffer.from(text, encoding);
  if (bytes.toString('base64') !== text) throw new Problem(400, `'${text.slice(0, SHOWN)}' is no base64`);
  return bytes;
}

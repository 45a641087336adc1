/** Replies with elements. Replacing invalid UTF-8 could merge distinct names, so they fall back to base64. */

import type { Reply } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { commandByName } from '../../config/commands/table.js';
import { isAllText, writeElement } from '../json/elements.js';
import type { Encoding, JsonText } from '../json/reply-text.js';

const GROUPS: ReadonlySet<string> = new Set(['hash', 'set', 'list', 'sorted-set', 'geo', 'stream']);

/** If so, the reply must be requested as bytes. */
export function isElementCommand([name]: readonly Word[]): boolean {
  const command = commandByName(String(name).toLowerCase());
  return command !== undefined && (GROUPS.has(command.group) || command.name.startsWith('sort'));
}

/**
 * Writes the value of an object's member. The member `encoding` follows if it is not the requested one. With `type`,
 * the reply is a whole value, and gets the form that GET gives it.
 */
export function* writeElements(text: JsonText, reply: Reply, wanted: Encoding, type?: string): Steps<void> {
  const encoding = wanted === 'utf8' && (yield* isAllText(reply)) ? 'utf8' : 'base64';
  if (type === undefined || !Array.isArray(reply)) yield* text.reply(reply, encoding);
  else yield* text.list(reply, (element) => writeElement(text, type, element, encoding));
  if (encoding !== wanted) text.add(',"encoding":"base64"');
}

/** Replies of hash and set commands. Replacing invalid UTF-8 could merge distinct names, so they fall back to base64. */
import type { Reply } from '../../acceptor/in-process/reply-parser.js';
import type { Word } from '../../acceptor/in-process/request-writer.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { commandByName } from '../../commands/table.js';
import type { Encoding, JsonText } from '../json/reply-text.js';
import { isText } from '../json/walk.js';

/** If so, the reply must be requested as bytes. */
export function isElementCommand([name]: readonly Word[]): boolean {
  const group = commandByName(String(name).toLowerCase())?.group;
  return group === 'hash' || group === 'set';
}

/** Writes the value of an object's member. The member `encoding` follows if it is not the requested one. */
export function* writeElements(text: JsonText, reply: Reply, encoding: Encoding): Steps<void> {
  const fits = encoding === 'base64' || (yield* isAllText(reply));
  yield* text.reply(reply, fits ? encoding : 'base64');
  if (!fits) text.add(',"encoding":"base64"');
}

function* isAllText(reply: Reply): Steps<boolean> {
  if (Buffer.isBuffer(reply)) return yield* isText(reply);
  if (!(Array.isArray(reply) || reply instanceof Set || reply instanceof Map)) return true;
  for (const item of reply) {
    if (!(yield* isAllText(item))) return false;
    yield;
  }
  return true;
}

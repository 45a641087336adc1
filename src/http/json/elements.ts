/** The JSON form of collections. A shard's reply is converted a few elements at a time. */

import { isUtf8 } from 'node:buffer';
import { type Reply, ReplyParser } from '../../acceptor/clients/in-process/reply-parser.js';
import type { InternalResult } from '../../acceptor/internal/internal-result.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { releaseReferences, takeBytes } from '../../acceptor/shards/reference.js';
import type { CollectionType } from '../../coordinator/handlers/compare-and-set/collection-types.js';
import { Problem } from '../problem.js';
import { type Encoding, JsonText } from './reply-text.js';
import { isText } from './walk.js';

/** Bytes parsed between yields. */
const CHUNK = 4096;
const STRINGS_AT_ONCE = 32;

interface Elements {
  readonly text: JsonText;
  readonly count: number;
  /** Set if there are more than the limit. For a stream it is the next entry's ID. */
  readonly next: string | undefined;
}

/** Consumes `result`, which is in RESP2. Throws 406 if the encoding cannot represent an element. */
export function* elementsJson(
  result: InternalResult,
  { name }: CollectionType,
  encoding: Encoding,
  limit?: number,
): Steps<Elements> {
  if (name === 'json') return yield* documentOf(result);
  const text = new JsonText();
  let count = 0;
  let next: string | undefined;
  text.add(name === 'hash' ? '{' : '[');
  for (const element of elementsOf(result, name === 'hash' || name === 'zset')) {
    if (element === undefined) yield;
    else if (count === limit) next = name === 'stream' ? String((element as Reply[])[0]) : '';
    else if (encoding === 'utf8' && !isShortText(element) && !(yield* isAllText(element))) {
      throw new Problem(406, 'the value has bytes that are not UTF-8: use ?encoding=base64');
    } else {
      if (count++ !== 0) text.add(',');
      yield* writeElement(text, name, element, encoding);
    }
  }
  text.add(name === 'hash' ? '}' : ']');
  return { text, count, next };
}

/** The reply of JSON.GET is the text. A null, which has no bytes, counts as no element. */
function* documentOf(result: InternalResult): Steps<Elements> {
  const pieces: Buffer[] = [];
  for (const piece of piecesOf(result)) {
    pieces.push(piece);
    yield;
  }
  const text = new JsonText();
  const whole = Buffer.concat(pieces);
  text.addBytes(whole.subarray(0, -'\r\n'.length));
  return { text, count: whole.length === 0 ? 0 : 1, next: undefined };
}

/** An element is a string, or a pair: field and value, member and score, or an entry's ID and strings. */
export function* writeElement(text: JsonText, type: string, element: Reply, encoding: Encoding): Steps<void> {
  if (!Array.isArray(element)) return yield* text.reply(element, encoding);
  if (type === 'hash') return yield* writeFields(text, element, encoding);
  const [first, second] = element as [Buffer, Reply];
  if (type === 'zset') {
    text.add('{"member":');
    if (!text.tryAdd(first, encoding)) yield* text.reply(first, encoding);
    text.add(`,"score":${String(second).replace(/^(-?)inf.*/i, '"$1Infinity"')}}`);
  } else {
    text.add(`{"id":"${first}","fields":{`);
    yield* writeFields(text, second as Reply[], encoding);
    text.add('}}');
  }
}

function* writeFields(text: JsonText, strings: readonly Reply[], encoding: Encoding): Steps<void> {
  for (let i = 0; i < strings.length; i++) {
    if (i !== 0) text.add(i % 2 === 0 ? ',' : ':');
    if (!text.tryAdd(strings[i] as Reply, encoding)) yield* text.reply(strings[i] as Reply, encoding);
    if (text.endsStep()) yield;
  }
}

/** Whether it is a short string of valid UTF-8, or a pair of those. That needs no steps. */
function isShortText(reply: Reply): boolean {
  if (Array.isArray(reply)) return reply.length === 2 && reply.every(isShortString);
  return isShortString(reply);
}

const isShortString = (reply: Reply): boolean => Buffer.isBuffer(reply) && reply.length <= CHUNK && isUtf8(reply);

/** Whether all strings in a reply are valid UTF-8. */
export function* isAllText(reply: Reply): Steps<boolean> {
  if (Buffer.isBuffer(reply)) return yield* isText(reply);
  if (!(Array.isArray(reply) || reply instanceof Set || reply instanceof Map)) return true;
  let checked = 0;
  for (const item of reply) {
    if (!isShortText(item) && !(yield* isAllText(item))) return false;
    if (++checked % STRINGS_AT_ONCE === 0) yield;
  }
  return true;
}

/** Yields undefined after each chunk. */
function* elementsOf(result: InternalResult, isPaired: boolean): Generator<Reply | undefined> {
  const items: Reply[] = [];
  const parser = new ReplyParser({ wantsBytes: () => true, reply: (item) => items.push(item), push() {} });
  for (const piece of piecesOf(result)) {
    parser.feed(piece);
    if (isPaired) while (items.length >= 2) yield items.splice(0, 2);
    else yield* items.splice(0);
    yield undefined;
  }
}

/** The reply without its first line, so that each element of an array parses as a reply of its own. */
function* piecesOf({ chunks, references }: InternalResult): Generator<Buffer> {
  let offset = 0;
  let taken = 0;
  try {
    for (const chunk of chunks as readonly Buffer[]) {
      yield* split(chunk, offset === 0 ? chunk.indexOf('\n') + 1 : 0);
      offset += chunk.length;
      const reference = references[taken];
      if (reference?.at !== offset) continue;
      taken++;
      yield* split(takeBytes(reference), 0);
    }
  } finally {
    releaseReferences(references.slice(taken));
  }
}

function* split({ buffer, byteOffset, length }: Uint8Array, from: number): Generator<Buffer> {
  for (let at = from; at < length; at += CHUNK)
    yield Buffer.from(buffer, byteOffset + at, Math.min(CHUNK, length - at));
}

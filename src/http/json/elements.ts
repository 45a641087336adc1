/** Converts a shard's RESP2 reply to HGETALL or SMEMBERS into JSON, a few elements at a time. */
import type { DictType } from '../../acceptor/commands/multi-shard/dict-types.js';
import { ReplyParser } from '../../acceptor/in-process/reply-parser.js';
import type { InternalResult } from '../../acceptor/internal/internal-result.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { releaseReferences, takeBytes } from '../../acceptor/shards/reference.js';
import { Problem } from '../problem.js';
import { type Encoding, JsonText } from './reply-text.js';
import { isText } from './walk.js';

/** Bytes parsed between yields. */
const CHUNK = 2048;

/** Consumes `result`. Undefined if it has no elements. Throws 406 if the encoding cannot represent one. */
export function* elementsJson(result: InternalResult, type: DictType, encoding: Encoding): Steps<JsonText | undefined> {
  const [open, afterOdd, close] = type.name === 'hash' ? (['{', ':', '}'] as const) : (['[', ',', ']'] as const);
  const text = new JsonText();
  const words: Buffer[] = [];
  const parser = new ReplyParser({ wantsBytes: () => true, reply: (word) => words.push(word as Buffer), push() {} });
  let count = 0;
  text.add(open);
  for (const piece of piecesOf(result)) {
    parser.feed(piece);
    for (const word of words.splice(0)) {
      if (count++ !== 0) text.add(count % 2 === 0 ? afterOdd : ',');
      yield* writeWord(text, word, encoding);
    }
    yield;
  }
  text.add(close);
  return count === 0 ? undefined : text;
}

function* writeWord(text: JsonText, word: Buffer, encoding: Encoding): Steps<void> {
  if (encoding === 'utf8' && !(yield* isText(word))) {
    throw new Problem(406, 'the value has bytes that are not UTF-8: use ?encoding=base64');
  }
  yield* text.reply(word, encoding);
}

/** The reply without its array header, so that each element parses as a reply of its own. */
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

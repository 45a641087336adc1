/** HOTKEYS and BIGKEYS: the most accessed and the largest keys. Redis's form of HOTKEYS is in key-profile.ts. */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import { BIG_KEYS_MAX, BIG_KEYS_WAIT_MS } from '../../../acceptor/stats/top-keys/big-keys.js';
import { HOT_KEYS_MAX, hotKeys } from '../../../acceptor/stats/top-keys/hot-keys.js';
import { Double, type Value } from '../../../rings/messages/value.js';
import { integerOf, SYNTAX_ERROR } from '../../request/arguments.js';

type Parts = RequestParts & StatsParts;

const DEFAULT_COUNT = 10;

/** `[COUNT count]` */
function countOf(words: readonly string[], most: number): number {
  const [option, count] = words;
  if (option === undefined) return DEFAULT_COUNT;
  if (words.length !== 2 || option.toLowerCase() !== 'count') throw SYNTAX_ERROR;
  return Math.min(integerOf(count, SYNTAX_ERROR, 1), most);
}

function rounded(value: number, digits: number): Double {
  return new Double(Number(value.toFixed(digits)));
}

async function hotkeys({ server, words }: CommandContext<Parts>): Promise<Answer> {
  // COUNT is a subcommand here.
  const count = countOf(words.length === 0 ? words : ['count', ...words], HOT_KEYS_MAX);
  const { perSecond, sampledEvery, keys } = await hotKeys(server, count);
  return new Map<Value, Value>([
    ['per-second', rounded(perSecond, 3)],
    ['sampled-every', sampledEvery],
    [
      'keys',
      keys.map(
        (one) =>
          new Map<Value, Value>([
            ['key', one.key],
            ['key-length', one.keyBytes],
            ['db', one.database],
            ['per-second', rounded(one.perSecond, 3)],
            ['writes-per-second', rounded(one.writesPerSecond, 3)],
            ['share', rounded(one.share, 4)],
          ]),
      ),
    ],
  ]);
}

async function bigkeys({ server, words }: CommandContext<Parts>): Promise<Answer> {
  const count = countOf(words, BIG_KEYS_MAX);
  const { looked, of, isWhole, keys } = await server.bigKeys.fresh(BIG_KEYS_WAIT_MS);
  return new Map<Value, Value>([
    ['looked-at', looked],
    ['of', of],
    ['complete', isWhole],
    [
      'keys',
      keys.slice(0, count).map(
        (one) =>
          new Map<Value, Value>([
            ['key', one.key],
            ['key-length', one.keyBytes],
            ['db', one.database],
            ['bytes', one.bytes],
          ]),
      ),
    ],
  ]);
}

export const TOP_KEYS_HANDLERS: Handlers<Parts> = { hotkeys, 'hotkeys|count': hotkeys, bigkeys };

/** DEBUG POPULATE: creates test keys in bulk. */

import { commandId } from '../../commands/table.js';
import { Failure, OK } from '../../message/value.js';
import type { Answer, CommandContext } from '../../clients/handler.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import { integerOf } from '../../request/arguments.js';
import { errorAmong, optionsOf } from '../../request/replies.js';

const SETNX = commandId('setnx');
/** Maximum requests in flight. */
const MAX_IN_FLIGHT = 1024;
const NEGATIVE = new Failure('ERR value is out of range, must be positive');

/** `count [prefix [size]]`: creates `key:0`, `key:1`... with values of `size` bytes. Existing keys are kept. */
export async function populate(context: CommandContext<RequestParts>, words: readonly string[]): Promise<Answer> {
  const { internal } = context.server;
  const { database } = optionsOf(context);
  const [countWord, prefix = 'key', sizeWord = '0'] = words;
  const count = integerOf(countWord, NEGATIVE, 0);
  const size = integerOf(sizeWord, NEGATIVE, 0);
  for (let from = 0; from < count; from += MAX_IN_FLIGHT) {
    const to = Math.min(count, from + MAX_IN_FLIGHT);
    const replies = Array.from({ length: to - from }, (_, i) => {
      const key = Buffer.from(`${prefix}:${from + i}`);
      return internal.call(internal.shardOf(key), SETNX, [key, valueAt(from + i, size)], { database });
    });
    const error = errorAmong(await Promise.all(replies));
    if (error !== undefined) return error;
  }
  return OK;
}

/** Returns `value:<i>`, truncated or zero-padded to `size` bytes unless `size` is 0. */
function valueAt(i: number, size: number): Buffer {
  const text = Buffer.from(`value:${i}`);
  return size === 0 ? text : Buffer.concat([text, Buffer.alloc(size)], size);
}

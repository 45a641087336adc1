/** The limits of the compact encodings reach every shard, at the start and from CONFIG SET. */
import { expect, it } from 'vitest';
import { Stack } from '../../support/stack.js';

it.each([
  ['hash-max-listpack-entries', 'HSET ab 1 cd 2', 'hashtable', 'listpack'],
  ['hash-max-listpack-value', 'HSET ab 1', 'hashtable', 'listpack'],
  ['set-max-intset-entries', 'SADD 1 2', 'listpack|hashtable', 'intset'],
  ['set-max-listpack-entries', 'SADD a b', 'hashtable', 'listpack'],
  ['set-max-listpack-value', 'SADD ab', 'hashtable', 'listpack'],
  ['zset-max-listpack-entries', 'ZADD 1 a 2 b', 'skiplist', 'listpack'],
  ['zset-max-listpack-value', 'ZADD 1 ab', 'skiplist', 'listpack'],
])('%s', async (option, write, beyond, within) => {
  const property = option.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  const stack = new Stack({ shards: 2, [property]: 1 });
  const [name = '', ...elements] = write.split(' ');
  for (const encoding of [beyond, within]) {
    for (const key of stack.keyOfEach()) {
      await stack.askAll(['DEL', key], [name, key, ...elements]);
      expect(await stack.ask('OBJECT', 'ENCODING', key)).toMatch(new RegExp(encoding));
    }
    // 0 if it were truncated to 32 bits.
    await stack.ask('CONFIG', 'SET', option, 2 ** 32);
  }
});

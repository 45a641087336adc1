import { expect, it } from 'vitest';
import type { Arg } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { expectNoLeak } from '../../../support/values.js';

it('answers pipelined commands, which are prefetched, like single ones', async () => {
  const stack = new Stack();
  // Half of the scores are equal.
  await stack.ask('ZADD', 'a', ...Array.from({ length: 34_000 }, (_, i) => [i * (i % 2), `m${i}`]).flat());
  await stack.line('COPY a b');
  const requests = (key: string) =>
    Array.from({ length: 40 }, (_, i): Arg[][] => [
      ['ZADD', key, i % 3, `m${i * 997}`],
      ['ZINCRBY', key, i % 2 ? 'inf' : 'nan', `m${i * 7}`],
      ['ZADD', key, 'GT', 'CH', 5, 'long'.repeat(i * 200)],
      [i % 2 ? 'ZRANK' : 'ZREM', key, `m${i * 998}`],
      [i % 2 ? 'ZPOPMIN' : 'ZPOPMAX', key],
      ['ZADD', key, 'NX', 1, 'm'].slice(0, 2 + (i % 4)),
    ]).flat();
  const single: string[] = [];
  for (const words of requests('a')) single.push(await stack.ask(...words));
  expect(await stack.askAll(...requests('b'))).toEqual(single);
  await expectNoLeak(stack);
});

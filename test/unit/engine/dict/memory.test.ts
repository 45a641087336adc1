import { expect, it } from 'vitest';
import { Random } from '../../../support/random.js';
import { Stack } from '../../../support/stack.js';
import { checkValues, expectNoLeak, names } from '../../../support/values.js';

const MAXMEMORY = 16 * 1024 ** 2;

it('evicts little more than it needs, although the nodes of many hashes share slabs', async () => {
  const random = new Random(1);
  const stack = new Stack({ maxmemory: '16mb', maxmemoryPolicy: 'allkeys-random' });
  for (let round = 0; round < 90; round++) {
    const value = 'v'.repeat([200, 300, 700][Math.floor(round / 30)] as number);
    const writes = names(`${round}:`, 3000).map((field) => ['HSET', random.below(1000), field, value]);
    expect(new Set(await stack.askAll(...writes))).toEqual(new Set([':1\r\n']));
    if (round % 10 === 0) checkValues(stack);
    if (round > 30) expect(stack.shards[0]?.exports.usedBytes()).toBeGreaterThan(MAXMEMORY * 0.75);
  }
  await expectNoLeak(stack);
});

it.each([1, 100, 2000])('refuses a write of %i fields whole when memory is full, and still deletes', async (count) => {
  const stack = new Stack({ maxmemory: '16mb', maxmemoryPolicy: 'noeviction' });
  const value = 'v'.repeat(count === 1 ? 15_000 : 200);
  let writes = 0;
  let reply: string;
  do reply = await stack.ask('HSET', 'hash', ...names(`${writes++}:`, count).flatMap((field) => [field, value]));
  while (reply === `:${count}\r\n`);
  expect(reply).toMatch(/^-OOM/);
  expect(await stack.line('HLEN hash')).toBe(`:${(writes - 1) * count}\r\n`);
  expect(await stack.ask('HDEL', 'hash', ...names('0:', count))).toBe(`:${count}\r\n`);
  await expectNoLeak(stack);
});

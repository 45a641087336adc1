/** Long sorted set commands amid other clients, and without memory. */
import { expect, it } from 'vitest';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, expectNoLeak, names, stringsOf } from '../../../support/values.js';

const SIZE = 20_000;
const MEMBERS = names('m'.repeat(100), SIZE);

async function withSet(): Promise<Stack> {
  const stack = new Stack({ dispatch: 'ring' });
  await stack.ask('ZADD', 'a', ...MEMBERS.flatMap((member, i) => [i, member]));
  return stack;
}

/** Sends each line from a client of its own. Returns a function that takes their replies. */
function sendEach(stack: Stack, ...lines: string[]): () => string[] {
  const clients = lines.map((line) => {
    const client = stack.connect();
    client.send(request(...line.split(' ')));
    return client;
  });
  return () => clients.map((client) => client.takeBytes().toString());
}

it('holds the keys that it writes, but not those that it reads', async () => {
  const stack = await withSet();
  const reader = sendEach(stack, 'ZREVRANGEBYSCORE a inf -inf');
  const replies = sendEach(stack, 'ZRANGESTORE b a 0 -1', 'ZREMRANGEBYRANK b 5 8004', 'ZCARD b', 'DEL a');
  stack.step();
  expect(replies()).toEqual(['', '', '', ':1\r\n']);
  await stack.settle();
  expect(replies()).toEqual([':20000\r\n', ':8000\r\n', ':12000\r\n', '']);
  expect(stringsOf(reader().join())).toEqual(MEMBERS.toReversed());
  await expectNoLeak(stack);
});

it('a long pop keeps the expiry, and outlasts a flush', async () => {
  const stack = await withSet();
  await stack.askAll(['EXPIRE', 'a', 100], ['ZPOPMIN', 'a', 500]);
  expect(await stack.line('TTL a')).toBe(':100\r\n');
  const replies = sendEach(stack, 'ZPOPMIN a 15000', 'FLUSHALL');
  await stack.settle();
  expect(stringsOf(replies()[0] as string).filter((_, i) => i % 2 === 0)).toEqual(MEMBERS.slice(500, 15_500));
  expect(await stack.line('DBSIZE')).toBe(':0\r\n');
  await expectNoLeak(stack);
});

it('orders, copies and pops very long members over shards', async () => {
  const stack = new Stack({ shards: 2 });
  const [from = '', to = ''] = stack.keyOfEach();
  const members = names('x'.repeat(300_000), 4);
  await stack.ask('ZADD', from, ...members.toReversed().flatMap((member) => [0, member]));
  expect(await stack.ask('ZRANGESTORE', to, from, `(${members[0]}`, '+', 'BYLEX')).toBe(':3\r\n');
  await stack.ask('ZINCRBY', to, 1, members[1] as string);
  expect(await askStrings(stack, 'ZPOPMAX', to, 2)).toEqual([members[1], '1', members[3], '0']);
  expect(await askStrings(stack, 'ZPOPMAX', to)).toEqual([members[2], '0']);
  await expectNoLeak(stack);
});

it('without memory, failed writes change nothing and a set can still be emptied', async () => {
  const stack = await withSet();
  await stack.askAll(['ZADD', 'old', 1, 'm'], ['CONFIG', 'SET', 'maxmemory', '12mb']);
  for (let i = 0; (await stack.ask('SET', i, 'v'.repeat(200_000))) === '+OK\r\n'; i++);
  await stack.line('DEL 0 1');
  expect(await stack.line('ZRANGESTORE old a 0 -1')).toMatch(/^-OOM/);
  expect(await askStrings(stack, 'ZRANGE', 'old', 0, -1)).toEqual(['m']);
  const scattered = MEMBERS.filter((_, i) => i % 15 === 0);
  expect(await stack.ask('ZADD', 'a', ...scattered.flatMap((member) => [-1, member]))).toMatch(/^-OOM/);
  expect(await askStrings(stack, 'ZRANGE', 'a', 0, -1)).toEqual(MEMBERS);
  expect(await stack.line('ZREMRANGEBYRANK a 0 99')).toBe(':100\r\n');
  expect(await askStrings(stack, 'ZPOPMIN', 'a', SIZE)).toHaveLength(2 * (SIZE - 100));
  await expectNoLeak(stack);
});

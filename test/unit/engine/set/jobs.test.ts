/** Long set commands amid other clients, and without memory. */
import { expect, it } from 'vitest';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, expectNoLeak, names, stringsOf } from '../../../support/values.js';

const SIZE = 20_000;

async function withSets(): Promise<Stack> {
  const stack = new Stack({ dispatch: 'ring' });
  for (const key of ['a', 'b']) await stack.ask('SADD', key, ...names(`${key}:`.repeat(20), SIZE));
  return stack;
}

/** Sends each line from a client of its own. */
function sendEach(stack: Stack, ...lines: string[]) {
  return lines.map((line) => {
    const client = stack.connect();
    client.send(request(...line.split(' ')));
    return client;
  });
}

it('a STORE holds its destination, but not its sources', async () => {
  const stack = await withSets();
  const clients = sendEach(stack, 'SUNIONSTORE c a b', 'SCARD c', 'DEL b', 'SADD a new');
  const replies = () => clients.map((client) => client.takeBytes().toString().trim());
  stack.step();
  expect(replies()).toEqual(['', '', ':1', ':1']);
  await stack.settle();
  expect(replies()).toEqual([`:${2 * SIZE}`, `:${2 * SIZE}`, '', '']);
  await expectNoLeak(stack);
});

it.each(['SINTER a a', 'SDIFF a b', `SRANDMEMBER a ${SIZE}`, `SPOP a ${SIZE}`])('%s outlasts a flush', async (line) => {
  const stack = await withSets();
  const [reader] = sendEach(stack, line, 'FLUSHALL');
  await stack.settle();
  expect(new Set(stringsOf(reader?.takeBytes() as Buffer)).size).toBe(SIZE);
  await expectNoLeak(stack);
});

it('reads thousands of keys at one moment', async () => {
  const stack = new Stack({ dispatch: 'ring' });
  const keys = names('k', 2000);
  await stack.askAll(...keys.map((key) => ['SADD', key, key]), ['SADD', 'all', 'more', ...keys]);
  expect((await askStrings(stack, 'SUNION', ...keys)).sort()).toEqual([...keys].sort());
  expect(await stack.ask('SDIFFCARD', 2001, 'all', ...keys, 'LIMIT', 5)).toBe(':1\r\n');
  expect(await askStrings(stack, 'SINTER', ...keys.map(() => 'all'), 'k7')).toEqual(['k7']);
  const [reader] = sendEach(stack, `SUNIONCARD 2000 ${keys.join(' ')}`, 'SWAPDB 0 1');
  await stack.settle();
  expect(reader?.takeBytes().toString()).toMatch(/^:(0|2000)\r\n$/);
});

it('without memory, reads and deletions succeed, and failed writes change nothing', async () => {
  const stack = await withSets();
  await stack.askAll(['SUNIONSTORE', 'c', 'a', 'b'], ['COPY', 'c', 'copy'], ['SADD', 'old', 'm']);
  await stack.line('CONFIG SET maxmemory 12mb');
  for (let i = 0; (await stack.ask('SET', i, 'v'.repeat(200_000))) === '+OK\r\n'; i++);
  await stack.line('DEL 0 1');
  expect(await stack.line('SINTERSTORE old c c')).toMatch(/^-OOM/);
  expect(await askStrings(stack, 'SMEMBERS', 'old')).toEqual(['m']);
  expect(await askStrings(stack, 'SPOP', 'c', 5000)).toHaveLength(5000);
  expect(await askStrings(stack, 'SUNION', 'a', 'b')).toHaveLength(2 * SIZE);
  expect(await askStrings(stack, 'SPOP', 'c', 1e9)).toHaveLength(2 * SIZE - 5000);
  await expectNoLeak(stack);
});

it.each([1, 4])('ends the reads of a client that has left, but not its writes, with %i shards', async (shards) => {
  const stack = new Stack({ shards, dispatch: 'ring' });
  await stack.line('SADD a m');
  const client = stack.connect();
  const read = request('SRANDMEMBER', 'a', -16_000_000);
  client.send(Buffer.concat([request('GET', 'x'), read, request('SADD', 'a', ...names('', 1000)), read]));
  stack.step();
  stack.disconnect(client);
  for (let round = 0; round < 50; round++) stack.step();
  expect(stack.isBusy).toBe(false);
  expect(await askStrings(stack, 'SMEMBERS', 'a')).toHaveLength(1001);
  await expectNoLeak(stack);
});

/** Requests that a client has pipelined behind a long command, while other clients use the same keys. */
import { expect, it } from 'vitest';
import { type Arg, request } from '../../support/resp.js';
import { Stack } from '../../support/stack.js';
import { expectNoLeak, names, stringsOf } from '../../support/values.js';

const LONG_READ = ['SMEMBERS', 'long'];

async function withLongSet(shards: number) {
  const stack = new Stack({ shards, dispatch: 'ring' });
  await stack.ask('SADD', 'long', ...names('member', 5000));
  return stack;
}

/** Sends each pipeline from a client of its own, in this order. Returns the last reply to each. */
async function race(stack: Stack, ...pipelines: Arg[][][]) {
  const clients = pipelines.map((requests) => {
    const client = stack.connect();
    client.send(Buffer.concat(requests.map((args) => request(...args))));
    return client;
  });
  await stack.settle();
  return clients.map((client) => client.takeReplies().at(-1)?.toString() ?? '');
}

it('a write waits for a later job on its key, and is not lost', async () => {
  const stack = await withLongSet(1);
  await race(stack, [LONG_READ, ['SADD', 'set', 'one']], [['SADD', 'set', ...names('', 3000)]]);
  expect(await stack.line('SCARD set')).toBe(':3001\r\n');
  await expectNoLeak(stack);
});

it('two jobs do not change one key at the same time', async () => {
  const stack = await withLongSet(1);
  await race(stack, [LONG_READ, ['SADD', 'set', ...names('x', 900)]], [['SADD', 'set', ...names('', 3000)]]);
  expect(await stack.line('SCARD set')).toBe(':3900\r\n');
});

it.each(['MSET', 'MGET'])('%s over several shards stays atomic', async (first) => {
  const stack = await withLongSet(4);
  const keys = stack.keyOfEach();
  await stack.ask('MSET', ...keys.flatMap((key) => [key, 'old']));
  const write = ['MSET', ...keys.flatMap((key) => [key, 'new'])];
  const read = ['MGET', ...keys];
  const [reply] =
    first === 'MGET'
      ? await race(stack, [LONG_READ, read], [write])
      : (await race(stack, [LONG_READ, write], [read])).reverse();
  expect(stringsOf(reply as string)).toEqual(keys.map(() => (first === 'MGET' ? 'old' : 'new')));
});

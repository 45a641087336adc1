/** Multi-shard commands when one shard fails. */
import { expect, it } from 'vitest';
import { commandId } from '../../../../../src/config/commands/table.js';
import { request } from '../../../../support/resp.js';
import { Stack } from '../../../../support/stack.js';

const SHARDS = 3;
const ERROR = '-ERR shard 1 has failed\r\n';
/** Enough keys that the acceptor divides the command instead of the framer. */
const keys = Array.from({ length: 40_000 }, (_, i) => `key:${i}`);

/** Waits until every shard has its request. Dividing many keys takes several slices. */
async function untilAsked(stack: Stack): Promise<void> {
  while (stack.dispatcher.awaited.count < SHARDS) await new Promise(setImmediate);
}

it.each([
  ['DEL', ...keys],
  ['MSET', ...keys.flatMap((key) => [key, 'x'])],
  ['MGET', ...keys],
  ['DBSIZE'],
  ['KEYS', '*'],
])("%s returns the failed shard's error", async (...words) => {
  const stack = new Stack({ shards: SHARDS, dispatch: 'ring' });
  const client = stack.connect();
  client.send(request(...words));
  await untilAsked(stack);
  stack.internal.fail(1, Buffer.from(ERROR));
  await stack.settle();
  expect(client.takeBytes().toString()).toBe(ERROR);
  expect(stack.shards.map(({ exports }) => exports.suspendedBatches())).toEqual([0, 0, 0]);
});

it('frees the replies of the other shards', async () => {
  const stack = new Stack({ shards: SHARDS, dispatch: 'ring' });
  const usedBytes = () => stack.shards.reduce((sum, { exports }) => sum + exports.usedBytes(), 0);
  const some = keys.slice(0, 100);
  const before = usedBytes();
  // Values this long stay in the shard's memory until they are sent.
  await stack.askAll(...some.map((key) => ['SET', key, 'x'.repeat(30_000)]));
  const client = stack.connect();
  client.send(request('MGET', ...keys));
  await untilAsked(stack);
  stack.internal.fail(1, Buffer.from(ERROR));
  await stack.settle();
  expect(client.takeBytes().toString()).toBe(ERROR);
  expect(await stack.ask('DEL', ...some)).toBe(':100\r\n');
  await stack.settle();
  expect(usedBytes() - before).toBeLessThan(100_000);
});

it('frees the values in the part of a reply that had arrived', async () => {
  const stack = new Stack({ dispatch: 'ring' });
  const usedBytes = () => stack.shards[0]?.exports.usedBytes() ?? 0;
  const before = usedBytes();
  await stack.ask('SET', 'long', 'x'.repeat(1_000_000));
  const onReply = stack.internal.onReply.bind(stack.internal);
  stack.internal.onReply = (reply) => {
    onReply(reply);
    stack.internal.failExchange(reply.exchange, Buffer.from(ERROR));
  };
  const result = stack.internal.call(
    0,
    commandId('mget'),
    ['long', ...keys].map((key) => Buffer.from(key)),
  );
  await stack.settle();
  expect((await result).payload.toString()).toBe(ERROR);
  await stack.ask('DEL', 'long');
  expect(usedBytes() - before).toBeLessThan(100_000);
});

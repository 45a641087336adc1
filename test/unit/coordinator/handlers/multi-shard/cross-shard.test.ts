/** Short cross-shard commands. If the shards are idle, the acceptor runs them without their threads. */

import { expect, it } from 'vitest';
import { request } from '../../../../support/resp.js';
import { Stack } from '../../../../support/stack.js';
import { expectNoLeak, names } from '../../../../support/values.js';

const SHARDS = 3;

/** Returns the replies that arrive without running any shard thread. */
function askAcceptor(stack: Stack, ...requests: readonly (readonly string[])[]): string[] {
  const client = stack.connect();
  const replies: string[] = [];
  for (const words of requests) {
    client.send(request(...words));
    stack.dispatcher.turn();
    replies.push(...client.takeReplies().map(String));
  }
  stack.disconnect(client);
  return replies;
}

it('commands complete within one turn and release their keys', async () => {
  const stack = new Stack({ shards: SHARDS, dispatch: 'direct' });
  const [a, b, c] = stack.keyOfEach() as [string, string, string];
  await stack.ask('SET', a, 'x');
  const replies = askAcceptor(
    stack,
    ['COPY', a, b],
    ['GET', b],
    ['RENAME', b, c],
    ['GET', c],
    ['BITOP', 'OR', b, a, c],
    ['MSETNX', a, '1', b, '2'],
    ['GET', b],
  );
  expect(replies).toEqual([':1\r\n', '$1\r\nx\r\n', '+OK\r\n', '$1\r\nx\r\n', ':1\r\n', ':0\r\n', '$1\r\nx\r\n']);
  expect(stack.ports.map(({ rings }) => rings)).toEqual([0, 0, 0]);
});

it('commands on the same keys share a loan, in order', async () => {
  const stack = new Stack({ shards: SHARDS, dispatch: 'ring' });
  const [a, b] = stack.keyOfEach() as [string, string];
  await stack.askAll(['SET', a, '1'], ['SET', b, '2']);
  const clients = Array.from({ length: 8 }, () => stack.connect());
  for (const [i, client] of clients.entries()) {
    client.send(
      Buffer.concat([request('COPY', i % 2 === 0 ? a : b, i % 2 === 0 ? b : a, 'REPLACE'), request('GET', a)]),
    );
  }
  await stack.settle();
  for (const client of clients) expect(client.takeReplies().map(String)).toEqual([':1\r\n', '$1\r\n1\r\n']);
  expect(stack.shards.map(({ exports }) => exports.suspendedBatches())).toEqual([0, 0, 0]);
});

it.each([3, 1000])('a hash of %i fields takes their expiry to its new shard', async (count) => {
  const stack = new Stack({ shards: SHARDS });
  const [a, b] = stack.keyOfEach() as [string, string];
  const fields = names('f', count);
  await stack.askAll(
    ['HSET', a, ...fields.flatMap((name) => [name, 'v'])],
    ['HPEXPIRE', a, 500, 'FIELDS', count, ...fields],
  );
  expect(await stack.askAll(['RENAME', a, b], ['HPTTL', b, 'FIELDS', 1, 'f2'])).toEqual(['+OK\r\n', '*1\r\n:500\r\n']);
  stack.clock.advance(5000);
  await stack.settle();
  expect(await stack.line('DBSIZE')).toBe(':0\r\n');
  await expectNoLeak(stack);
});

it('moves or finds a few members of large sets in one step', async () => {
  const stack = new Stack({ shards: SHARDS });
  const [a, b, c] = stack.keyOfEach() as [string, string, string];
  await stack.askAll(['SADD', a, ...names('a', 10_000)], ['SADD', b, ...names('b', 10_000)], ['SADD', c, 'a1', 'a2']);
  const replies = askAcceptor(
    stack,
    ['SMOVE', a, b, 'a1'],
    ['SINTER', c, a],
    ['SINTER', b, c],
    ['SDIFFSTORE', a, c, b],
  );
  expect(replies).toEqual([':1\r\n', '*1\r\n$2\r\na2\r\n', '*1\r\n$2\r\na1\r\n', ':1\r\n']);
  await expectNoLeak(stack);
});

/** Requests too large to stage stay in order with staged ones. */
import { expect, it } from 'vitest';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';

const VALUE = 'v'.repeat(5_000_000);

it.each(['direct', 'ring'] as const)('are answered in order (%s)', async (dispatch) => {
  const stack = new Stack({ dispatch, shards: 3 });
  const client = stack.connect();
  const requests = [
    ['SET', 'a', '1'],
    ['SET', 'a', VALUE],
    ['STRLEN', 'a'],
    ['GET', 'b'],
    ['SET', 'a', '2'],
    ['GET', 'a'],
  ];
  client.send(Buffer.concat(requests.map((args) => request(...args))));
  await stack.settle();
  expect(client.takeBytes().toString()).toBe(`+OK\r\n+OK\r\n:${VALUE.length}\r\n$-1\r\n+OK\r\n$1\r\n2\r\n`);
  expect(stack.dispatcher.awaited.count).toBe(0);
});

it('are not answered when their client wants no replies', async () => {
  const stack = new Stack();
  const client = stack.connect();
  const requests = [
    ['CLIENT', 'REPLY', 'SKIP'],
    ['SET', 'a', VALUE],
    ['STRLEN', 'a'],
  ];
  client.send(Buffer.concat(requests.map((args) => request(...args))));
  await stack.settle();
  expect(client.takeBytes().toString()).toBe(`:${VALUE.length}\r\n`);
});

/** The acceptor's own commands take their turn among requests that shards answer. */
import { beforeEach, expect, it } from 'vitest';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import type { TestClient } from '../../../support/test-client.js';

const OWN = request('CLIENT', 'GETNAME');

let stack: Stack;
let client: TestClient;

beforeEach(async () => {
  stack = new Stack({ dispatch: 'ring' });
  client = stack.connect();
  client.send(request('CLIENT', 'SETNAME', 'me'));
  expect(client.takeBytes().toString()).toBe('+OK\r\n');
});

it('are answered behind what was asked for before, and before what comes after', async () => {
  client.send(Buffer.concat([request('SET', 'a', '1'), OWN, request('GET', 'a')]));
  expect(client.takeBytes()).toHaveLength(0);
  await stack.settle();
  expect(client.takeBytes().toString()).toBe('+OK\r\n$2\r\nme\r\n$1\r\n1\r\n');
});

it('wait when their turn comes while nothing is taken from anybody', async () => {
  client.send(Buffer.concat([request('SET', 'a', '1'), OWN]));
  stack.acceptor.holdAll(true);
  while (client.connection.exchanges.length !== 0) stack.step();
  expect(client.takeBytes().toString()).toBe('+OK\r\n');
  stack.acceptor.holdAll(false);
  await stack.settle();
  expect(client.takeBytes().toString()).toBe('$2\r\nme\r\n');
});

/** The periodic checks visit only active clients, and still miss no limit. */
import { expect, it } from 'vitest';
import { atOnce } from '../../../../src/acceptor/scheduling/slices.js';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import type { TestClient } from '../../../support/test-client.js';

async function send(stack: Stack, line: string, client = stack.connect()): Promise<TestClient> {
  client.send(request(...line.split(' ')));
  await stack.settle();
  return client;
}

/** Runs the checks, and returns the number of clients that they visit. */
function check({ parts: { clients, clientMemory } }: Stack): number {
  const visits = [...clients.enforceLimits()].length;
  atOnce(clientMemory.measure(clients.checked));
  return visits;
}

const isOpen = (stack: Stack, { connection }: TestClient): boolean =>
  stack.parts.clients.find(connection) !== undefined;

it.each([0, 60])('skip idle, blocked and subscribed clients with timeout %i', async (timeout) => {
  const stack = new Stack({ timeout });
  for (const line of ['PING', 'BLPOP a 0', 'SUBSCRIBE channel']) await send(stack, line);
  expect(check(stack)).toBeGreaterThanOrEqual(3);
  expect(check(stack)).toBe(0);
  await send(stack, 'RPUSH a 1');
  expect(check(stack)).toBe(2);
  await send(stack, 'PUBLISH channel text');
  expect(check(stack)).toBe(2);
  expect(check(stack)).toBe(0);
});

it('close each client at its own timeout, counted from the end of a wait', async () => {
  const stack = new Stack({ timeout: 10 });
  stack.parts.acceptor.time = stack.parts.elapsed();
  const waiter = await send(stack, 'CLIENT REPLY OFF');
  await send(stack, 'BLPOP a 0', waiter);
  const idler = stack.connect();
  const openAfter = (ms: number): boolean[] => {
    stack.clock.advance(ms);
    stack.parts.acceptor.time = stack.parts.elapsed();
    check(stack);
    return [idler, waiter].map((client) => isOpen(stack, client));
  };
  expect([openAfter(0), openAfter(8000)].flat()).not.toContain(false);
  await send(stack, 'RPUSH a 1');
  expect(openAfter(3000)).toEqual([false, true]);
  expect(openAfter(6000)).toEqual([false, true]);
  expect(openAfter(2000)).toEqual([false, false]);
});

it('keep counting the memory of a silent client among many', async () => {
  const stack = new Stack();
  for (let i = 0; i < 300; i++) stack.connect();
  const client = await send(stack, 'MULTI');
  await send(stack, `SET key ${'v'.repeat(1000)}`, client);
  for (let i = 0; i < 3; i++) check(stack);
  expect(stack.parts.clientMemory.current.total).toBeGreaterThan(1000);
});

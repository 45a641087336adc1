/** Short reads wait for the end of the turn, unless their client is alone. */
import { setImmediate as untilImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import type { TestClient } from '../../../support/test-client.js';

const GET = request('GET', 'key');
const NIL = '$-1\r\n';

/** Passes a GET as sockets/tcp.ts does. Returns whether it is answered before the event loop goes on. */
async function isAnsweredAtOnce({ acceptor }: Stack, client: TestClient): Promise<boolean> {
  const words = new BigInt64Array(8);
  new Uint8Array(words.buffer).set(GET);
  if (!acceptor.shortReads.offer(client.connection, words, GET.length)) client.send(GET);
  const early = client.takeBytes().toString();
  await untilImmediate();
  expect(early + client.takeBytes().toString()).toBe(NIL);
  return early === NIL;
}

it('answers a lone client at once, until another one sends', async () => {
  const stack = new Stack();
  const [first, second] = [stack.connect(), stack.connect()];
  const atOnce: boolean[] = [];
  for (const client of [first, first, first, first, first, second, first, second])
    atOnce.push(await isAnsweredAtOnce(stack, client));
  expect(atOnce).toEqual([false, false, false, true, true, false, false, false]);
});

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { resetSocket } from '../../../support/reset.js';

async function pair() {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [[accepted]] = (await Promise.all([once(server, 'connection'), once(client, 'connect')])) as [[Socket], []];
  server.close();
  onTestFinished(() => void accepted.destroy());
  return { client, accepted };
}

it('resets an open socket', async () => {
  const { client, accepted } = await pair();
  resetSocket(client);
  expect(await once(accepted.resume(), 'error')).toMatchObject([{ code: 'ECONNRESET' }]);
});

it('closes a socket that is being shut down, without an error', async () => {
  const { client } = await pair();
  client.end();
  // The shutdown has begun by then, and ends in a later turn of the event loop.
  process.nextTick(resetSocket, client);
  expect(await once(client, 'close')).toEqual([false]);
});

/** The `timeout` option: a client waiting for a reply or for messages is not idle. */

import { createServer } from 'ringshard';
import { expect, it, onTestFinished } from 'vitest';
import { plain, RawClient, request } from '../support/raw-client.js';
import { waitFor } from '../support/wait.js';

it('does not close blocked or subscribed clients', async () => {
  const server = await createServer({ timeout: 60, shards: 1 });
  onTestFinished(() => server.close());
  const open = async () => {
    const client = await RawClient.open(server.port);
    onTestFinished(() => client.close());
    return client;
  };
  const [wait, waitaof, subscriber] = [await open(), await open(), await open()];
  wait.send(request('WAIT', '1', '0'));
  waitaof.send(request('WAITAOF', '0', '1', '0'));
  await subscriber.call('SUBSCRIBE', 'news');
  const control = server.client();
  await waitFor(async () => /blocked_clients:2\r/.test(String(await control.call('INFO', 'clients'))));

  const idle = await open();
  server.clock.advance('1h');
  expect(await idle.closed()).toEqual([]);
  await control.call('CLIENT', 'PAUSE', 10_000_000, 'WRITE');
  const paused = await open();
  paused.send(request('SET', 'a', '1'));
  await waitFor(async () => /blocked_clients:3\r/.test(String(await control.call('INFO', 'clients'))));
  const another = await open();
  server.clock.advance('1h');
  expect(await another.closed()).toEqual([]);

  await control.call('CLIENT', 'UNPAUSE');
  expect(await paused.replies(1)).toEqual(['OK']);
  await control.call('PUBLISH', 'news', 'still here');
  expect(plain((await subscriber.replies(1))[0])).toEqual(['message', 'news', 'still here']);
  for (const client of [wait, waitaof]) expect(client.isClosed).toBe(false);
});

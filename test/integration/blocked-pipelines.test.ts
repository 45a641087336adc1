/** A long pipeline behind a blocking command. The server reads all of it, since a disconnect comes behind it. */
import { expect, it } from 'vitest';
import { useEmbeddedServer } from '../support/embedded-server.js';
import { plain, type RawClient, request } from '../support/raw-client.js';
import { waitFor } from '../support/wait.js';

const COUNT = 2000;
/** 2 MB. */
const PIPELINE = Buffer.concat(Array.from({ length: COUNT }, (_, i) => request('SET', 'key', `${i}`.padEnd(1000))));

const { open } = useEmbeddedServer({ shards: 2, 'client-query-buffer-limit': '4mb' });

async function hasBlocked(client: RawClient, count: number): Promise<boolean> {
  return String(await client.call('INFO', 'clients')).includes(`blocked_clients:${count}\r`);
}

it.each([
  ['BLPOP jobs 0', 'RPUSH jobs a', 'LLEN jobs'],
  ['BLMOVE moves taken LEFT LEFT 0', 'RPUSH moves a', 'LLEN moves'],
  ['BZPOPMIN ranks 0', 'ZADD ranks 1 a', 'ZCARD ranks'],
])('%s takes nothing once its client has gone', async (blocking, push, length) => {
  const [client, other] = [await open(), await open()];
  client.send(Buffer.concat([Buffer.from(`${blocking}\r\n`), PIPELINE]));
  await waitFor(() => hasBlocked(other, 1));
  client.socket.end();
  await waitFor(() => hasBlocked(other, 0));
  await other.callWith(push.split(' '));
  expect(await other.callWith(length.split(' '))).toBe(1);
});

// The second command may begin to wait while the input behind it is being framed, and the socket is paused.
it.each([0.001, 0.01, 0.1])('a second BLPOP, %d s later, takes nothing once its client has gone', async (seconds) => {
  const other = await open();
  for (let round = 0; round < 5; round++) {
    const client = await open();
    client.send(Buffer.concat([request('BLPOP', 'first', seconds), request('BLPOP', 'second', 0), PIPELINE]));
    await client.reply();
    await waitFor(() => hasBlocked(other, 1));
    client.socket.end();
    await waitFor(() => hasBlocked(other, 0));
  }
  await other.call('RPUSH', 'second', 'a');
  expect(await other.call('LPOP', 'second').then(plain)).toBe('a');
});

it('runs the pipeline in order when the wait ends', async () => {
  const [client, other] = [await open(), await open()];
  client.send(Buffer.concat([request('BLPOP', 'served', 0), PIPELINE, request('GET', 'key')]));
  await waitFor(async () => /qbuf=2\d{6}/.test(String(await other.call('CLIENT', 'LIST'))));
  await other.call('RPUSH', 'served', 'a');
  const replies = (await client.replies(COUNT + 2)).map(plain);
  expect([replies[0], replies.at(-1)]).toEqual([['served', 'a'], `${COUNT - 1}`.padEnd(1000)]);
});

it('closes the client at the limit on its input', async () => {
  const [client, other] = [await open(), await open()];
  client.send(Buffer.concat([request('BLPOP', 'limited', 0), PIPELINE, PIPELINE, PIPELINE]));
  expect(await client.closed()).toEqual([]);
  await other.call('RPUSH', 'limited', 'a');
  expect(await other.call('LLEN', 'limited')).toBe(1);
  expect(await other.call('INFO', 'stats')).toContain('client_query_buffer_limit_disconnections:1');
});

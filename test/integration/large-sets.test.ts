import { expect, it } from 'vitest';
import { useEmbeddedServer } from '../support/embedded-server.js';
import { request } from '../support/raw-client.js';
import { names } from '../support/values.js';

const { open } = useEmbeddedServer({ shards: 4, 'client-output-buffer-limit': 'normal 1mb 0 0' });

it('applies the output limit to replies that wait to be merged', async () => {
  const [client, other] = [await open(), await open()];
  await client.call('SADD', 'a', 'm');
  const reads = Array.from({ length: 100 }, () => request('SRANDMEMBER', 'a', -16_000_000));
  client.send(Buffer.concat([request('GET', 'x'), ...reads]));
  await client.closed();
  expect(await other.call('SCARD', 'a')).toBe(1);
});

it('counts a large value that is freed in the background once', async () => {
  const client = await open();
  const counters = async () => String(await client.call('INFO', 'memory')).match(/(?<=lazyfree\w+:)\d+/g);
  await client.call('SELECT', 1);
  for (const key of ['a', 'b']) await client.call('SADD', key, ...names('m', 5000));
  await client.call('UNLINK', 'a');
  await expect.poll(counters).toEqual(['0', '1']);
  await client.call('FLUSHDB');
  await expect.poll(counters).toEqual(['0', '2']);
});

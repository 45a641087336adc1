/** Large writes are copied into the log in slices, yet arrive whole and in their connection's order. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Random } from '../../support/random.js';
import { plain, request } from '../../support/raw-client.js';
import { useServers } from '../../support/servers.js';

const servers = useServers();

it.each([1, 4])('with %i shards', async (shards) => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-large-'));
  servers.later(() => rmSync(dir, { recursive: true }));
  const client = await servers.open(await servers.start({ dir, appendonly: 'yes', 'log-segment-size': '1mb', shards }));
  const random = new Random(shards);
  const values = [3, 3_000_001, 0, 70_002, 300_003, 5].map((length) => random.bytes(length));
  const requests = [
    request('SET', 1, 'earlier'),
    request('MSET', ...values.flatMap((value, i) => [i, value])),
    request('SET', 'one', values[1] as Buffer, 'NX'),
    request('APPEND', 'one', '!'),
    request('MGET', ...values.keys()),
  ];
  client.send(Buffer.concat(requests));
  expect((await client.replies(4)).map(plain)).toEqual(['OK', 'OK', 'OK', 3_000_002]);
  const stored = (await client.reply()) as Buffer[];
  expect(values.findIndex((value, i) => !value.equals(stored[i] as Buffer))).toBe(-1);
});

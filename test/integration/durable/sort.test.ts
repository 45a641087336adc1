/** The log has only the request of a SORT, so a replay must find its patterns' keys and break ties alike. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { plain, request } from '../../support/raw-client.js';
import { useServers } from '../../support/servers.js';
import { names } from '../../support/values.js';

const servers = useServers();

it('stores the same list with other shards and thresholds', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-sort-'));
  servers.later(() => rmSync(dir, { recursive: true }));
  const members = names('', 500);
  const writes = [
    request('SADD', '{a}set', ...members),
    request('MSET', ...members.flatMap((member, i) => [`w${member}`, i % 2])),
    request('SORT', '{a}set', 'BY', 'w*', 'ALPHA', 'STORE', '{a}list'),
    request('SET', 'w0', 9),
  ];
  const expected = members.toSorted().sort((a, b) => (Number(a) % 2) - (Number(b) % 2));
  for (const [shards, entries] of [
    [1, 512],
    [4, 0],
  ] as const) {
    const server = await servers.start({ dir, appendonly: 'yes', shards, 'set-max-intset-entries': entries });
    const client = await servers.open(server);
    const requests = [...(shards === 1 ? writes : []), request('LRANGE', '{a}list', 0, -1)];
    client.send(Buffer.concat(requests));
    expect((await client.replies(requests.length)).map(plain).at(-1)).toEqual(expected);
    await server.kill();
  }
});

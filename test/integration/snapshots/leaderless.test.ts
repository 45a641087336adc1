/** The leaderless database of a node with a log, in saved files, export and import. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { RawClient } from '../../support/raw-client.js';
import { fileIn, transfer, useSavingServers } from '../../support/saving-servers.js';

const { newDirectory, start } = useSavingServers();
const LEADERLESS = { leaderlessDatabase: 15, appendonly: true, shards: 1 };

async function fill(client: RawClient): Promise<void> {
  await client.call('SELECT', 15);
  const lines = [
    ...Array.from({ length: 600 }, (_, i) => `SET key${i} ${'v'.repeat(i)}. EX 9000`),
    'HSET hash a 1 b 2',
    'HEXPIRE hash 9000 FIELDS 1 a',
    'RPUSH list b a',
    'SADD set a',
    'ZADD zset 1.5 a',
    'XADD stream 1-1 f v',
    'XGROUP CREATE stream group 0',
    'SET deleted v',
    'DEL deleted',
  ];
  client.send(Buffer.from(`${lines.join('\r\n')}\r\n`));
  await client.replies(lines.length);
}

it('is saved, exported and imported, and never loaded into the shards', async () => {
  const dir = newDirectory();
  const first = await start({ ...LEADERLESS, dir });
  await fill(first.client);
  const digest = await first.client.call('DEBUG', 'DIGEST');
  expect([await first.client.call('DBSIZE'), await first.client.call('SAVE')]).toEqual([605, 'OK']);
  const exported = newDirectory();
  await transfer('export', first.url, fileIn(exported));
  await first.server.close();

  // The registers are all that this log has, and they take precedence over the file.
  const again = await start({ ...LEADERLESS, dir });
  expect(await again.client.call('DEBUG', 'DIGEST')).toBe(digest);
  expect([await again.client.call('FLUSHALL'), await again.client.call('DEBUG', 'DIGEST')]).toEqual([
    'OK',
    '0'.repeat(40),
  ]);
  await transfer('import', fileIn(exported), again.url);
  expect(await again.client.call('DEBUG', 'DIGEST')).toBe(digest);

  const saved = readFileSync(fileIn(dir));
  const ordinary = await start({ dir: newDirectory(saved), shards: 1 });
  expect(await ordinary.client.call('DEBUG', 'DIGEST')).toBe(digest);
  await expect(start({ ...LEADERLESS, dir: newDirectory(saved) })).rejects.toThrow(
    /has keys of the leaderless database 15.*ringshard import/,
  );
});

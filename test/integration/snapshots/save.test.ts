/** Saving all data to a file, with real processes. */
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { plain, type RawClient, request } from '../../support/raw-client.js';
import { useServers } from '../../support/servers.js';
import { waitFor } from '../../support/wait.js';

const servers = useServers();
const VALUE = Buffer.alloc(200, 'v');

function newDirectory(): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-save-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

/** Temporary files of unfinished saves. */
function unfinished(dir: string): string[] {
  return readdirSync(dir).filter((name) => name.endsWith('.tmp'));
}

async function persistence(client: RawClient): Promise<Record<string, string>> {
  const lines = String(await client.call('INFO', 'persistence')).split('\r\n');
  return Object.fromEntries(lines.map((line) => line.split(':') as [string, string]));
}

/** Waits until no save is in progress. */
async function saved(client: RawClient): Promise<void> {
  await waitFor(async () => (await persistence(client)).rdb_bgsave_in_progress === '0');
}

async function fill(client: RawClient, count: number): Promise<void> {
  client.send(Buffer.concat(Array.from({ length: count }, (_, i) => request('SET', `key:${i}`, VALUE))));
  await client.replies(count);
}

it('saves on request and reports it as Redis does', async () => {
  const dir = newDirectory();
  const server = await servers.start({ shards: 2, dir });
  const client = await servers.open(server);
  expect(await client.call('CONFIG', 'GET', 'save')).toEqual(['save', '']);
  await fill(client, 1000);
  expect(await persistence(client)).toMatchObject({ rdb_changes_since_last_save: '1000', rdb_saves: '0' });
  expect(await client.call('SAVE')).toBe('OK');
  expect(await persistence(client)).toMatchObject({
    rdb_changes_since_last_save: '0',
    rdb_saves: '1',
    rdb_last_bgsave_status: 'ok',
    rdb_last_bgsave_time_sec: expect.stringMatching(/^\d+$/),
  });
  expect(await client.call('LASTSAVE')).toBeGreaterThan(0);
  expect(readFileSync(join(dir, 'dump.rdb')).toString('latin1', 0, 9)).toMatch(/^REDIS00\d\d$/);
  expect(await client.call('BGSAVE', 'nonsense')).toBe('-ERR syntax error');
  // Pipelined requests are handled before the first save can finish.
  client.send(Buffer.concat([request('BGSAVE'), request('BGSAVE', 'SCHEDULE'), request('SAVE')]));
  expect((await client.replies(3)).map(plain)).toEqual([
    'Background saving started',
    '-ERR Background save already in progress',
    '-ERR Background save already in progress',
  ]);
  await saved(client);
  expect(server.output).toContain('DB saved on disk');
});

it('saves at save points, and at shutdown if any are configured', async () => {
  const dir = newDirectory();
  const server = await servers.start({ dir, save: '1 10' });
  const client = await servers.open(server);
  await fill(client, 100);
  await waitFor(async () => (await persistence(client)).rdb_saves === '1');
  expect(server.output).toContain('10 changes in 1 seconds. Saving...');
  const { size } = statSync(join(dir, 'dump.rdb'));
  await client.call('SET', 'the last', 'change');
  server.signal('SIGTERM');
  expect(await server.exited).toBe(0);
  expect(statSync(join(dir, 'dump.rdb')).size).toBeGreaterThan(size);
  const again = await servers.open(await servers.start({ dir, save: '3600 1' }));
  expect(await again.call('GET', 'the last')).toBe('change');
  await again.call('SET', 'unwanted', 'change');
  again.send(request('SHUTDOWN', 'NOSAVE'));
  await waitFor(() => again.isClosed);
  expect(readFileSync(join(dir, 'dump.rdb'))).not.toContain('unwanted');
});

it.each([
  ['FLUSHALL', (client: RawClient) => client.call('FLUSHALL')],
  [
    'FLUSHALL ASYNC while it saves',
    async (client: RawClient) => {
      client.send(Buffer.concat([request('BGSAVE'), request('FLUSHALL', 'ASYNC')]));
      return (await client.replies(2))[1];
    },
  ],
])('does not restore flushed data: %s', async (_, flush) => {
  const dir = newDirectory();
  const server = await servers.start({ dir, save: '3600 1' });
  const client = await servers.open(server);
  await fill(client, 1000);
  expect(await client.call('SAVE')).toBe('OK');
  expect(await flush(client)).toBe('OK');
  await server.kill();
  expect(await (await servers.open(await servers.start({ dir }))).call('DBSIZE')).toBe(0);
});

it('refuses writes after a failed save, until a save succeeds', async () => {
  const dir = newDirectory();
  const server = await servers.start({ dir, save: '3600 1' });
  const client = await servers.open(server);
  await client.call('SET', 'a', '1');
  expect(await client.call('SAVE')).toBe('OK');
  renameSync(dir, `${dir}-away`);
  servers.later(() => rmSync(`${dir}-away`, { recursive: true, force: true }));
  expect(await client.call('SAVE')).toMatch(/^-ERR .*no such file or directory/);
  expect(await persistence(client)).toMatchObject({ rdb_last_bgsave_status: 'err' });
  expect(await client.call('SET', 'a', '2')).toMatch(/^-MISCONF Redis is configured to save RDB snapshots/);
  expect(await client.call('GET', 'a')).toBe('1');
  renameSync(`${dir}-away`, dir);
  expect(await client.call('SAVE')).toBe('OK');
  expect(await client.call('SET', 'a', '2')).toBe('OK');
  expect(unfinished(dir)).toEqual([]);
});

it('keeps a valid dump when killed during a save', async () => {
  const dir = newDirectory();
  const server = await servers.start({ dir });
  const client = await servers.open(server);
  await client.call('SET', 'a', 'old');
  expect(await client.call('SAVE')).toBe('OK');
  await fill(client, 50_000);
  await client.call('BGSAVE');
  await waitFor(() => unfinished(dir).length !== 0 || server.output.split('DB saved').length > 2);
  await server.kill();
  const again = await servers.open(await servers.start({ dir }));
  expect(await again.call('GET', 'a')).toBe('old');
  expect([1, 50_001]).toContain(await again.call('DBSIZE'));
  expect(await again.call('SAVE')).toBe('OK');
});

it.each([
  ['throw', 20_000],
  ['trap', 0],
] as const)('a shard that fails (%s) during a snapshot does not block saving', async (how, least) => {
  const dir = newDirectory();
  const server = await servers.start({
    shards: 2,
    dir,
    'enable-debug-command': 'yes',
    'maxmemory-policy': 'allkeys-lru',
  });
  const client = await servers.open(server);
  await fill(client, 20_000);
  client.send(Buffer.concat([request('BGSAVE'), request('DEBUG', 'SHARD', '1', how)]));
  await client.replies(2);
  await saved(client);
  expect(await client.call('SAVE')).toBe('OK');
  const keys = Number(await client.call('DBSIZE'));
  expect(keys).toBeGreaterThanOrEqual(least);
  expect(server.output).toContain(`DB saved on disk keys=${keys} `);
});

it('saves a point-in-time snapshot across shards', async () => {
  const dir = newDirectory();
  const server = await servers.start({ shards: 4, dir });
  const client = await servers.open(server);
  const other = await servers.open(server);
  const ROUNDS = 2;
  const pairs = 20;
  let changes = 0;
  let goesOn = true;
  await client.call('SET', 'token:0', 'x');
  const changing = (async () => {
    for (let i = 1; goesOn; i++) {
      const requests = Array.from({ length: pairs }, (_, n) => request('MSET', `left:${n}`, i, `right:${n}`, i));
      other.send(Buffer.concat([...requests, request('RENAME', `token:${i - 1}`, `token:${i}`)]));
      await other.replies(pairs + 1);
      changes = i;
    }
  })();
  for (let round = 0; round < ROUNDS; round++) {
    const before = changes;
    await waitFor(() => changes > before + 2);
    expect(await client.call('SAVE')).toBe('OK');
    renameSync(join(dir, 'dump.rdb'), join(dir, `${round}.rdb`));
  }
  goesOn = false;
  await changing;
  for (let round = 0; round < ROUNDS; round++) {
    const reader = await servers.open(await servers.start({ dir, dbfilename: `${round}.rdb` }));
    for (let n = 0; n < pairs; n++) {
      const [left, right] = (await reader.call('MGET', `left:${n}`, `right:${n}`)) as unknown[];
      expect(left).toEqual(right);
    }
    expect(await reader.call('KEYS', 'token:*')).toHaveLength(1);
  }
});

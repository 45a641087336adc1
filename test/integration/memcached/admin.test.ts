/** memcached's administrative commands and connection limits. */
import { createServer, type EmbeddedServer } from 'ringshard';
import { afterEach, expect, it } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { folderOf } from '../../support/load/folders.js';
import { binary, binaryReplies } from '../../support/memcached-binary.js';
import { TextClient } from '../../support/text-client.js';
import { UdpClient } from '../../support/udp-client.js';
import { waitFor } from '../../support/wait.js';

let server: EmbeddedServer;
let client: TextClient;
let port = 0;

async function start(options: Parameters<typeof createServer>[0] = {}): Promise<void> {
  port = await freePort();
  server = await createServer({ memcachedPort: port, memcachedUdpPort: port, ...options });
  client = await TextClient.open(port);
}

afterEach(async () => {
  client.close();
  await server.close();
});

/** One field of `stats`. Uses UDP, where all lines arrive as one reply. */
async function stat(name: string, kind = ''): Promise<string | undefined> {
  const udp = await UdpClient.open(port);
  const text = await udp.ask(1, `stats${kind}\r\n`);
  udp.close();
  return new RegExp(`^STAT ${name} (.*)\r$`, 'm').exec(text)?.[1];
}

it('cache_memlimit changes maxmemory', async () => {
  await start({ maxmemory: '64mb' });
  expect(await client.ask('cache_memlimit 32\r\n')).toBe('OK\r\n');
  expect(await server.client().call('CONFIG', 'GET', 'maxmemory')).toEqual(new Map([['maxmemory', String(32 << 20)]]));
  expect(await stat('maxbytes', ' settings')).toBe(String(32 << 20));
  expect(await client.ask('cache_memlimit 16 noreply\r\nmn\r\n')).toBe('MN\r\n');
  expect(await stat('limit_maxbytes')).toBe(String(16 << 20));
  expect(await client.ask('cache_memlimit 2\r\n')).toMatch(/^MEMLIMIT_TOO_SMALL /);
  // More than a shard can have.
  expect(await client.ask('cache_memlimit 100000\r\n')).toMatch(/^MEMLIMIT_ADJUST_FAILED /);
  expect(await stat('limit_maxbytes')).toBe(String(16 << 20));
});

it("a delayed flush_all follows the server's clock", async () => {
  await start();
  server.clock.freeze();
  expect(await client.ask('set a 0 0 1\r\nx\r\nflush_all 3600\r\n', 2)).toBe('STORED\r\nOK\r\n');
  server.clock.advance('59m');
  expect(await server.client().get('a')).toBe('x');
  server.clock.advance('1m');
  await expect.poll(() => server.client().get('a')).toBe(null);
});

it.each([{ appendonly: true }, { save: '3600 1' }])('flush_all refuses a delay with %o', async (options) => {
  await start({ ...options, dir: folderOf({}) });
  expect(await client.ask('set a 0 0 1\r\nx\r\nflush_all 5\r\n', 2)).toMatch(/^STORED\r\nSERVER_ERROR .*no delay/);
  server.clock.advance('1m');
  expect(await server.client().get('a')).toBe('x');
  expect(await client.ask('flush_all 0\r\nget a\r\n', 2)).toBe('OK\r\nEND\r\n');
  await server.close();
});

it.each([{ shards: 1 }, { shards: 4 }, { shards: 4, appendonly: true }])(
  'RENAME, RENAMENX and COPY keep the flags with %o',
  async (options) => {
    await start({ ...options, dir: folderOf({}) });
    const redis = server.client();
    const headOf = async (key: string) => (await client.ask(`mg ${key} f s\r\n`)).trim();
    // Several names, so that some are in other shards. The long value is transferred by a job.
    for (const [i, length] of [3, 3, 3, 3, 300_000, 300_000, 300_000, 300_000].entries()) {
      await client.ask(`set first${i} 4294967295 0 ${length}\r\n${'x'.repeat(length)}\r\n`);
      await redis.call('CACHE.SET', `tagged${i}`, 'x', 'MCFLAGS', 7, 'TAGS', 'tag');
      await redis.call('RENAME', `first${i}`, `second${i}`);
      await redis.call('RENAMENX', `second${i}`, `third${i}`);
      await redis.call('COPY', `third${i}`, `copy${i}`);
      expect(await headOf(`copy${i}`)).toBe(`HD f4294967295 s${length}`);
      await redis.call('COPY', `tagged${i}`, `copy${i}`, 'REPLACE');
      expect([await headOf(`copy${i}`), await redis.call('CACHE.TAGS', `copy${i}`)]).toEqual(['HD f7 s1', ['tag']]);
      await redis.set('plain', 'x');
      await redis.call('RENAME', 'plain', `third${i}`);
      expect(await headOf(`third${i}`)).toBe('HD f0 s1');
    }
    await server.close();
  },
);

it('RENAME resets the flags below feature level 11, as the nodes of an older release do', async () => {
  await start({ appendonly: true, maxFeatureLevel: 10, dir: folderOf({}) });
  await client.ask('set a 4 0 1\r\nx\r\n');
  await server.client().call('RENAME', 'a', 'b');
  expect(await client.ask('mg b f\r\n')).toBe('HD f0\r\n');
  await server.close();
});

it('flush_all can be forbidden', async () => {
  await start({ memcachedFlushAll: false });
  await client.ask('set a 0 0 1\r\nx\r\n');
  const refused = 'CLIENT_ERROR flush_all not allowed\r\n';
  expect(await client.ask('flush_all\r\nflush_all 10\r\nflush_all noreply\r\nmn\r\n', 3)).toBe(
    `${refused}${refused}MN\r\n`,
  );
  const udp = await UdpClient.open(port);
  expect(binaryReplies(Buffer.from(await udp.ask(2, binary(8)), 'latin1'))).toEqual([
    '8108 0020 01020304   Auth failure.',
  ]);
  udp.close();
  expect(await client.ask('get a\r\n')).toBe('VALUE a 0 1\r\nx\r\nEND\r\n');
  expect(await stat('flush_enabled', ' settings')).toBe('no');
  expect(await server.client().call('CONFIG', 'SET', 'memcached-flush-all', 'yes')).toBe('OK');
  expect(await client.ask('flush_all\r\nget a\r\n', 2)).toBe('OK\r\nEND\r\n');
});

it('clients that were idle for too long are counted', async () => {
  await start({ timeout: 60 });
  expect(await stat('idle_kicks')).toBe('0');
  const idle = await TextClient.open(port);
  expect(await idle.ask('mn\r\n')).toBe('MN\r\n');
  // Idle time starts when the server first sees the client inactive.
  await waitFor(() => {
    server.clock.advance('2m');
    return idle.isClosed && client.isClosed;
  });
  client = await TextClient.open(port);
  expect(await stat('idle_kicks')).toBe('2');
});

it("a client over maxclients gets memcached's error", async () => {
  await start({ maxclients: 2 });
  const second = await TextClient.open(port);
  expect(await second.ask('mn\r\n')).toBe('MN\r\n');
  const third = await TextClient.open(port);
  expect(await third.ask('')).toBe('ERROR Too many open connections\r\n');
  await waitFor(() => third.isClosed);
  second.close();
});

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { freePort } from '../support/free-port.js';
import { plain, type RawClient, request } from '../support/raw-client.js';
import { ifThorough } from '../support/seed.js';
import type { Options } from '../support/server-process.js';
import { useServers } from '../support/servers.js';
import { TextClient } from '../support/text-client.js';
import { waitFor } from '../support/wait.js';

const servers = useServers();
const LIMIT = 16 * 1024 ** 2;
const OOM = "-OOM command not allowed when used memory > 'maxmemory'.";
/** Long, so that few commands fill the memory. */
const VALUE = Buffer.alloc(4000, 'm');

function directory(): string {
  const path = mkdtempSync(join(tmpdir(), 'ringshard-'));
  servers.later(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

function withLog(options: Options): Options {
  return { appendonly: 'yes', appendfsync: 'no', dir: directory(), maxmemory: LIMIT, ...options };
}

async function fill(client: RawClient, prefix: string, count: number, ...more: string[]): Promise<unknown[]> {
  const replies: unknown[] = [];
  for (let from = 0; from < count; from += 500) {
    client.send(
      Buffer.concat(Array.from({ length: 500 }, (_, i) => request('SET', `${prefix}${from + i}`, VALUE, ...more))),
    );
    replies.push(...(await client.replies(500)).map(plain));
  }
  return replies;
}

async function infoOf(client: RawClient, section: string, name: string): Promise<number> {
  const text = String(await client.call('INFO', section));
  return Number(new RegExp(`^${name}:(.*)\r$`, 'm').exec(text)?.[1]);
}

/**
 * Stops eviction, which can continue below the limit while a round is in progress. After the policy change
 * no new round starts. DBSIZE is answered after the shards' pending victim lists, which are proposed at once, and the
 * DEL is committed after those proposals.
 */
async function stopEvicting(client: RawClient): Promise<void> {
  expect(await client.call('CONFIG', 'SET', 'maxmemory-policy', 'noeviction')).toBe('OK');
  await client.call('DBSIZE');
  expect(await client.call('DEL', 'nothing')).toBe(0);
}

describe.each([...ifThorough([1, 'allkeys-lru', 'volatile-ttl']), [4, 'allkeys-random', 'volatile-lru']])(
  'maxmemory with a log (%i shards)',
  (shards, policy, volatilePolicy) => {
    it('refuses writes before they reach the log, until memory is freed', async () => {
      const options = withLog({ shards });
      const server = await servers.start(options);
      const client = await servers.open(server);
      const replies = await fill(client, 'k', 7500);
      expect(new Set(replies)).toEqual(new Set(['OK', OOM]));
      const stored = replies.filter((reply) => reply === 'OK').length;
      expect(await client.call('DBSIZE')).toBe(stored);
      expect(await infoOf(client, 'memory', 'used_memory')).toBeLessThanOrEqual(LIMIT * 1.25);
      expect(stored * VALUE.length).toBeGreaterThan(LIMIT / 2);
      expect(await client.call('MSET', 'a', 'b', 'c', 'd')).toBe(OOM);
      expect(await client.call('DEL', ...Array.from({ length: 600 }, (_, i) => `k${i}`))).toBe(600);
      expect(await client.call('SET', 'again', VALUE)).toBe('OK');
      await server.kill();
      const next = await servers.open(await servers.start(options));
      expect(await next.call('DBSIZE')).toBe(stored - 600 + 1);
    });

    it(`evicts through the log under ${policy}`, async () => {
      const options = withLog({ shards, 'maxmemory-policy': policy, 'maxmemory-compression': 'no' });
      const server = await servers.start(options);
      const client = await servers.open(server);
      expect(new Set(await fill(client, 'k', 10_000))).toEqual(new Set(['OK']));
      await waitFor(async () => (await infoOf(client, 'memory', 'used_memory')) <= LIMIT * 1.05);
      await stopEvicting(client);
      const evicted = await infoOf(client, 'stats', 'evicted_keys');
      expect(evicted).toBeGreaterThan(0);
      const left = (await client.call('DBSIZE')) as number;
      expect(left).toBe(10_000 - evicted);
      expect(left * VALUE.length).toBeGreaterThan(LIMIT / 2);
      const digest = await client.call('DEBUG', 'DIGEST');
      await server.kill();
      // With noeviction, only the log determines which keys remain.
      const next = await servers.open(await servers.start({ ...options, 'maxmemory-policy': 'noeviction' }));
      expect(await next.call('DEBUG', 'DIGEST')).toBe(digest);
    });

    it(`under ${volatilePolicy} evicts only keys with a TTL, then refuses`, async () => {
      const server = await servers.start(
        withLog({ shards, 'maxmemory-policy': volatilePolicy, 'maxmemory-compression': 'no' }),
      );
      const client = await servers.open(server);
      await fill(client, 'stays', 500);
      expect(new Set(await fill(client, 'goes', 5000, 'EX', '1000'))).toEqual(new Set(['OK']));
      expect(await client.call('EXISTS', ...Array.from({ length: 500 }, (_, i) => `stays${i}`))).toBe(500);
      expect(await infoOf(client, 'stats', 'evicted_keys')).toBeGreaterThan(0);
      expect(new Set(await fill(client, 'more', 7500))).toEqual(new Set(['OK', OOM]));
      expect(await client.call('EXISTS', ...Array.from({ length: 500 }, (_, i) => `stays${i}`))).toBe(500);
    });
  },
);

describe('a server with a log whose memory is full', () => {
  it("returns each protocol's out-of-memory error", async () => {
    const [http, memcached] = [await freePort(), await freePort()];
    const more = { 'http-port': http, 'memcached-port': memcached, 'memcached-udp-port': 0 };
    const server = await servers.start(withLog({ shards: 2, ...more }));
    const client = await servers.open(server);
    expect(await client.call('SET', 'number', '1')).toBe('OK');
    expect(await fill(client, 'k', 7500)).toContain(OOM);
    const text = await TextClient.open(memcached);
    servers.later(() => text.close());
    expect(await text.ask('set a 0 0 1\r\nx\r\n')).toBe('SERVER_ERROR out of memory storing object\r\n');
    expect(await text.ask('ms a 1 q\r\nx\r\n')).toBe('SERVER_ERROR out of memory storing object\r\n');
    expect(await text.ask('set a 0 0 1 noreply\r\nx\r\nget number\r\n')).toBe('VALUE number 0 1\r\n1\r\nEND\r\n');
    const url = `http://127.0.0.1:${http}/v1/keys/number`;
    expect((await fetch(url, { method: 'PUT', body: 'x' })).status).toBe(507);
    const etag = (await fetch(url)).headers.get('etag') as string;
    expect((await fetch(url, { method: 'PUT', body: 'x', headers: { 'If-Match': etag } })).status).toBe(507);
    expect((await fetch(url, { method: 'DELETE', headers: { 'If-Match': etag } })).ok).toBe(true);
  });
});

describe('CONFIG SET maxmemory with a log', () => {
  it('raises and lowers the limit while the server runs', async () => {
    const server = await servers.start(withLog({ shards: 2, maxmemory: LIMIT }));
    const client = await servers.open(server);
    expect(await fill(client, 'k', 7500)).toContain(OOM);
    expect(await client.call('CONFIG', 'SET', 'maxmemory', 4 * LIMIT)).toBe('OK');
    expect(await fill(client, 'k', 7500)).not.toContain(OOM);
    expect(await client.call('CONFIG', 'SET', 'maxmemory', LIMIT)).toBe('OK');
    expect(await client.call('SET', 'more', VALUE)).toBe(OOM);
    expect(await client.call('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru', 'maxmemory-compression', 'no')).toBe(
      'OK',
    );
    await waitFor(async () => (await infoOf(client, 'memory', 'used_memory')) <= LIMIT * 1.05);
    expect(new Set(await fill(client, 'n', 1000))).toEqual(new Set(['OK']));
  });
});

describe('a cache with a log whose writers are faster than eviction', () => {
  it.each([
    ['long values', (key: string) => request('SET', key, Buffer.alloc(200_000)), 40],
    ['SETBITs', (key: string) => request('SETBIT', key, 4_000_000, 1), 20],
  ])('makes %s wait, and neither refuses them nor grows far beyond maxmemory', async (_, write, count) => {
    const server = await servers.start(
      withLog({ maxmemory: 2 * LIMIT, 'maxmemory-policy': 'allkeys-lru', 'maxmemory-compression': 'no' }),
    );
    const clients = await Promise.all(Array.from({ length: 16 }, () => servers.open(server)));
    const replies = clients.map((client, i) => {
      client.send(Buffer.concat(Array.from({ length: count }, (_, k) => write(`${i}:${k}`))));
      return client.replies(count);
    });
    expect([...new Set((await Promise.all(replies)).flat().map(plain))]).toEqual([expect.toBeOneOf(['OK', 0])]);
    // A shard's heap never shrinks, so this is its peak.
    expect(await infoOf(clients[0] as RawClient, 'memory', 'allocator_resident')).toBeLessThan(3 * LIMIT);
  });
});

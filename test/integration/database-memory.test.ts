/** A cache and a job queue in one server, each database with its own policy or limit. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Queue, Worker } from 'bullmq';
import { afterAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Cluster } from '../support/cluster/cluster.js';
import { useEmbeddedServer } from '../support/embedded-server.js';
import { plain, type RawClient, request } from '../support/raw-client.js';
import { ifThorough } from '../support/seed.js';
import { waitFor } from '../support/wait.js';

const MIB = 1024 ** 2;
const VALUE = 'x'.repeat(4000);
const dir = mkdtempSync(join(tmpdir(), 'databases-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

/** Writes about `megabytes` of new keys in pipelines. Returns the distinct replies. */
async function flood(client: RawClient, megabytes: number): Promise<unknown[]> {
  const replies = new Set<unknown>();
  for (let round = 0; round < megabytes; round++) {
    client.send(Buffer.concat(Array.from({ length: 256 }, (_, i) => request('SET', `${round}:${i}`, VALUE))));
    for (const reply of await client.replies(256)) replies.add(plain(reply));
  }
  return [...replies];
}

async function usedBy(client: RawClient, database: number): Promise<number> {
  const info = String(await client.call('INFO', 'databases'));
  return Number(new RegExp(`memory_db${database}:used=(\\d+)`).exec(info)?.[1]);
}

describe.each([...ifThorough({ shards: 1 }), { shards: 3 }, { shards: 2, appendonly: 'yes', appendfsync: 'no', dir }])(
  'with %j',
  (options) => {
    const { server, open } = useEmbeddedServer({
      ...options,
      'http-port': 'any',
      maxmemory: '16mb',
      'maxmemory-policy': 'allkeys-lru',
      'maxmemory-compression': 'no',
      'database-maxmemory-policy': '1 noeviction 3 noeviction',
      'database-maxmemory': '2 2mb 3 1mb',
    });
    const openIn = async (database: number): Promise<RawClient> => {
      const client = await open();
      await client.call('SELECT', database);
      return client;
    };
    beforeEach(async () => void (await (await open()).call('FLUSHALL')));

    it('a database evicts or refuses at its own limit, and the others go on', async () => {
      const [other, cache, kept] = [await openIn(0), await openIn(2), await openIn(3)];
      await flood(other, 4);
      expect(await flood(cache, 40)).toEqual(['OK']);
      await waitFor(async () => (await usedBy(cache, 2)) <= 2 * MIB);
      expect(await usedBy(cache, 2)).toBeGreaterThan(MIB);
      expect(await flood(kept, 3)).toEqual(['OK', expect.stringMatching(/^-OOM/)]);
      expect(await kept.call('EVAL', 'return redis.call("SET", "a", 1)', 0)).toMatch(/^-OOM/);
      expect(await other.call('EVAL', 'return redis.call("SET", "a", 1)', 0)).toBe('OK');
      expect(await other.call('DBSIZE')).toBe(1025);
      const put = async (database: number) =>
        (await fetch(`${server().httpUrl}/v1/keys/b?db=${database}`, { method: 'PUT', body: 'x' })).status;
      expect([await put(3), await put(2)]).toEqual([507, 201]);
      const metrics = await (await fetch(`${server().httpUrl}/metrics`)).text();
      expect(metrics).toContain(`ringshard_db_memory_used_bytes{db="db3"} ${await usedBy(kept, 3)}\n`);
      expect(metrics).toContain('ringshard_db_memory_max_bytes{db="db3",policy="noeviction"} 1048576\n');
      await kept.call('FLUSHDB');
      expect(await kept.call('SET', 'a', 1)).toBe('OK');
    });

    it('BullMQ loses no job beside a cache that overflows', async () => {
      const warn = vi.spyOn(console, 'warn');
      onTestFinished(() => warn.mockRestore());
      const connection = { host: '127.0.0.1', port: server().port, db: 1 };
      const queue = new Queue('mail', { connection, defaultJobOptions: { removeOnComplete: true } });
      onTestFinished(() => queue.close());
      const add = async (from: number, to: number) => {
        for (let n = from; n < to; n++) await queue.add('send', { n, text: 'x'.repeat(20_000) });
      };
      const cache = await openIn(0);
      await add(0, 100);
      expect(await flood(cache, 30)).toEqual(['OK']);
      expect((await Promise.all([flood(cache, 40), add(100, 300)]))[0]).toEqual(['OK']);
      expect(await cache.call('DBSIZE')).toBeLessThan(4500);
      const done = new Set<number>();
      const worker = new Worker('mail', async ({ data }) => void done.add(data.n), { connection });
      onTestFinished(() => worker.close(true));
      expect(await flood(cache, 20)).toEqual(['OK']);
      await waitFor(() => done.size === 300);
      // It warns of any other policy than noeviction.
      expect(warn).not.toHaveBeenCalled();
    });
  },
);

it('the leader of a cluster evicts the same keys on all nodes, for writes through a follower', async () => {
  const rules = { 'database-maxmemory': '0 1mb', 'database-maxmemory-policy': '0 allkeys-lru' };
  const cluster = await Cluster.start(3, { ...rules, 'enable-debug-command': 'yes', shards: 2 }, false);
  onTestFinished(() => cluster.end());
  const leader = await cluster.leader();
  const clients = await Promise.all([...cluster.others(leader.id), leader].map((node) => node.open()));
  onTestFinished(() => clients.forEach((client) => void client.close()));
  const [writer] = clients as [RawClient];
  expect(await flood(writer, 6)).toEqual(['OK']);
  for (const client of clients) await waitFor(async () => (await usedBy(client, 0)) <= MIB);
  await waitFor(async () => new Set(await Promise.all(clients.map((one) => one.call('DEBUG', 'DIGEST')))).size === 1);
  expect(await writer.call('DBSIZE')).toBeGreaterThan(100);
});

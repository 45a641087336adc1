/**
 * No old value survives an invalidation, in the cache object, its local cache and Keyv. Each tag stands for a row of a
 * database, whose version is raised before the tag is invalidated, or its key is set or deleted. A read must return at
 * least the version that it is owed:
 *
 * - that of every invalidation that was confirmed before it began;
 * - that of its own adapter's failed ones too;
 * - from a local cache, that of other processes' ones only after a second.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from 'ioredis';
import { Cluster as Cluster5 } from 'ioredis5';
import { Keyv } from 'keyv';
import { createCluster } from 'redis';
import { createCluster as createCluster5 } from 'redis5';
import { type Cache, createCache, KeyvStore, type RedisClient, withOptions } from 'ringshard/cache';
import { describe, expect, it, onTestFinished } from 'vitest';
import { clusterAt, HOST, ioredisAt, keepLocally, PATIENT, proxyTo } from '../../support/adapters.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { freePort } from '../../support/free-port.js';
import { Groups, tagIn } from '../../support/groups.js';
import { Random } from '../../support/random.js';
import { ifThorough, SEED } from '../../support/seed.js';
import { useServers } from '../../support/servers.js';
import { sleep, waitFor } from '../../support/wait.js';

/** It can send what another process would. */
type Foreign = { call(...words: string[]): Promise<unknown> };

const OPTIONS = { timeout: 300, invalidationTimeout: 600, onError() {} };
const LOCAL_DELAY_MS = 1000;
const LONG = { timeout: 240_000 };
const BINS = [0, 1, 2, 3].map(tagIn);

class Row {
  version = 0;
  /** By adapter. */
  readonly owed = new Map<object, number>();
  readonly tag: string;

  constructor(tag: string) {
    this.tag = tag;
  }

  owe(adapters: readonly object[], version: number): void {
    for (const adapter of adapters) this.owed.set(adapter, Math.max(version, this.owed.get(adapter) ?? 0));
  }
}

class Workload {
  readonly oldReads: string[] = [];
  readonly counts = { confirmed: 0, failed: 0, foreign: 0, keyvHits: 0, written: 0 };
  readonly #random = new Random(SEED);
  readonly #rows = ['a', 'b', 'c'].map((tag) => new Row(tag));
  /** Only another process invalidates it, so that nothing but tracking keeps the local caches right. */
  readonly #foreignRow = new Row('foreign');
  readonly #remote;
  readonly #local;
  readonly #loops: Promise<unknown>;
  #isRunning = true;

  constructor(clients: readonly RedisClient[], foreigners: readonly Foreign[]) {
    this.#remote = clients.map((client) => createCache(client, OPTIONS));
    this.#local = clients.map((client) => createCache(client, { ...OPTIONS, local: { maxBytes: 8000 } }));
    const steps = [
      () => this.#invalidate(),
      () => this.#invalidateElsewhere(this.#random.pick(foreigners)),
      ...[this.#remote.at(-1), this.#local.at(-1), this.#local[0]].flatMap((cache, i) =>
        this.#writerAndReader(cache as Cache, `written${i}`),
      ),
      ...Array.from({ length: 6 }, () => () => this.#read()),
      ...clients.map((client, i) => this.#keyvUser(client, `keyv${i}`)),
    ];
    this.#loops = Promise.all(
      steps.map(async (step) => {
        while (this.#isRunning) await Promise.all([step(), sleep(10)]);
      }),
    );
    onTestFinished(() => this.stop());
  }

  get #caches() {
    return [...this.#remote, ...this.#local];
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.#loops;
  }

  /** Waits until every kind of read and invalidation has worked again. */
  async progress(): Promise<void> {
    const { foreign } = this.counts;
    await waitFor(() => this.counts.foreign > foreign);
    const sample = () => [
      this.counts.confirmed,
      this.counts.keyvHits,
      this.counts.written,
      ...this.#remote.map((cache) => cache.stats().hits),
      ...this.#local.map((cache) => cache.stats().localHits),
    ];
    const before = sample();
    await waitFor(() => sample().every((count, i) => count > (before[i] as number) + 2)).catch(() =>
      expect.fail(`some of the counts ${before} have hardly grown: ${sample()}`),
    );
  }

  failure(): Promise<void> {
    const { failed } = this.counts;
    return waitFor(() => this.counts.failed > failed + 1);
  }

  async #read(): Promise<void> {
    const random = this.#random;
    const [cache, row] = [random.pick(this.#caches), random.pick([...this.#rows, this.#foreignRow])];
    const isTagAdded = random.chance(0.3);
    const key = random.pick(BINS) + row.tag + (isTagAdded ? random.below(10) : '');
    // An earlier release of the caller, which does not know of the tag, is owed nothing.
    const tags = isTagAdded || random.chance(0.1) ? [] : [row.tag];
    const load = async () => {
      const version = await this.#versionOf(row);
      return isTagAdded ? withOptions(version, { tags: [row.tag] }) : version;
    };
    // Enough for a load, a hit at the server and a local one.
    for (let i = 0; i < 3; i++) {
      const owed = row.owed.get(cache) ?? 0;
      const value = await (i === 1 ? cache.get<number>(key, { tags }) : cache.cached(key, { tags, lease: 1000 }, load));
      if (isTagAdded || tags.length !== 0) this.#check(key, value, owed);
    }
  }

  async #versionOf({ version }: Row): Promise<number> {
    await sleep(this.#random.below(6));
    return version;
  }

  #check(key: string, value: number | undefined, owed: number): void {
    if (value !== undefined && value < owed) this.oldReads.push(`${key} is ${value}, after ${owed}`);
  }

  /** A `set` that has failed may land late. So from then on, only its own cache is owed anything for that key. */
  #writerAndReader(writer: Cache, name: string): (() => Promise<void>)[] {
    const random = this.#random;
    let [row, creditors, keys] = [new Row(name), this.#caches, 0];
    const write = async () => {
      if (row.version === 20) [row, creditors] = [new Row(`${random.pick(BINS)}${name}:${++keys}`), this.#caches];
      const [version, isSet] = [++row.version, random.chance(0.5)];
      const done = isSet ? writer.set(row.tag, version) : writer.delete(row.tag).then(() => true);
      const isConfirmed = await done.catch(() => false);
      if (isSet && !isConfirmed) creditors = [writer];
      row.owe(isConfirmed ? creditors : [writer], version);
      if (isConfirmed) this.counts.written++;
      await sleep(random.below(60));
    };
    const read = async () => {
      const [cache, meant] = [random.pick([writer, ...creditors]), row];
      for (let i = 0; i < 3; i++) {
        const owed = meant.owed.get(cache) ?? 0;
        const value = await (i === 0
          ? cache.cached(meant.tag, { lease: 1000 }, () => this.#versionOf(meant))
          : cache.get<number>(meant.tag));
        if (cache === writer || (meant === row && creditors.includes(cache))) this.#check(meant.tag, value, owed);
      }
    };
    return [write, read];
  }

  async #invalidate(): Promise<void> {
    const [cache, row] = [this.#random.pick(this.#caches), this.#random.pick(this.#rows)];
    const version = ++row.version;
    const isConfirmed = await cache.invalidate(row.tag).then(
      () => true,
      () => false,
    );
    row.owe(isConfirmed ? this.#caches : [cache], version);
    this.counts[isConfirmed ? 'confirmed' : 'failed']++;
    await sleep(this.#random.below(60));
  }

  async #invalidateElsewhere(client: Foreign): Promise<void> {
    const row = this.#foreignRow;
    const version = ++row.version;
    if (!(await client.call('CACHE.INVALIDATE', row.tag).catch(() => false))) return;
    row.owe(this.#remote, version);
    const end = performance.now() + LOCAL_DELAY_MS;
    await waitFor(() => performance.now() > end);
    row.owe(this.#local, version);
    this.counts.foreign++;
  }

  /** Keyv loads without a lease, so a namespace has one user. It reads its last write or nothing, whatever has failed. */
  #keyvUser(client: RedisClient, namespace: string): () => Promise<void> {
    const store = new KeyvStore(client, { ...OPTIONS, tags: (key) => [namespace + key] });
    const [keyv, model] = [new Keyv({ store, namespace }).on('error', () => {}), new Map<string, number>()];
    let version = 0;
    const read = async (key: string) => {
      const value = await keyv.get(key);
      if (value === undefined) return;
      this.counts.keyvHits++;
      if (value !== model.get(key)) this.oldReads.push(`${namespace}:${key} is ${value}, not ${model.get(key)}`);
    };
    const write = (key: string) => model.set(key, ++version) && keyv.set(key, version);
    const removals = [
      (key: string) => model.delete(key) && keyv.delete(key),
      (key: string) => model.delete(key) && store.invalidate(namespace + key).catch(() => {}),
      () => keyv.clear().then(() => model.clear()),
    ];
    return async () => {
      await this.#random.pick([read, read, read, read, write, write, this.#random.pick(removals)])(
        this.#random.pick(BINS),
      );
    };
  }
}

async function check(
  clients: readonly RedisClient[],
  disturb: (workload: Workload) => Promise<void>,
  foreigners = clients as readonly Foreign[],
): Promise<void> {
  await foreigners[0]?.call('FLUSHALL');
  const workload = new Workload(clients, foreigners);
  await workload.progress();
  await disturb(workload);
  await workload.progress();
  await workload.stop();
  expect(workload.oldReads, `SEED=${SEED} npx vitest run test/integration/adapters/invalidation`).toEqual([]);
}

const clientsOf = (nodes: readonly ClusterNode[]): RedisClient[] => [
  ...nodes.map(({ ports }) => ioredisAt(ports.client)),
  clusterAt(
    nodes.map(({ ports }) => ports.client),
    { redisOptions: { connectionName: 'cluster-client' } },
  ),
];

describe('one node', () => {
  const servers = useServers();

  it.each(['no', ...ifThorough('yes')])(
    'with eviction, broken links and a restart, appendonly %s',
    async (appendonly) => {
      const [dir, port] = [mkdtempSync(join(tmpdir(), 'ringshard-')), await freePort()];
      onTestFinished(() => rmSync(dir, { recursive: true }));
      const memory = {
        shards: 2,
        maxmemory: '16mb',
        'maxmemory-policy': 'allkeys-lru',
        'maxmemory-compression': 'no',
        'tracking-table-max-keys': 14,
      };
      const start = () => servers.start({ port, dir, appendonly, appendfsync: 'always', ...memory });
      const [server, link, direct] = [await start(), await proxyTo(port), ioredisAt(port)];
      const proxied = [ioredisAt(link.port), ioredisAt(link.port, { enableOfflineQueue: false })];
      await check([direct, ...proxied], async (workload) => {
        for (let i = 0; i < 400; i++) await direct.set(`filler${i}`, 'x'.repeat(100_000));
        expect(await direct.info('stats')).toMatch(/evicted_keys:[1-9]/);
        for (const fault of ['hold', 'break'] as const) {
          link[fault]();
          await workload.failure();
          link.clear();
          await workload.progress();
        }
        await server.kill();
        await workload.failure();
        await start();
      });
    },
  );
});

describe('three replicas', () => {
  const { cluster } = useCluster(3, { shards: 2, appendfsync: 'no', 'replica-max-staleness': 600_000 });

  it('with a fail-over', async () => {
    await check(clientsOf(cluster().nodes), async (workload) => {
      await (await cluster().leader()).kill();
      await workload.failure();
      await cluster().heal();
    });
  });

  it.each([...ifThorough('kill' as const), 'stop'] as const)(
    'with cluster clients whose master does not come back (%s)',
    LONG,
    async (fault) => {
      const leader = await cluster().leader();
      const addresses = cluster().nodes.map(({ ports }) => ({ host: HOST, port: ports.client }));
      const ofIoredis5 = new Cluster5(addresses).on('error', () => {});
      const ofNodeRedis = [createCluster, createCluster5].map((create) =>
        create({ rootNodes: addresses.map((socket) => ({ socket })) }).on('error', () => {}),
      );
      onTestFinished(() => {
        ofIoredis5.disconnect();
        for (const client of ofNodeRedis) client.destroy();
      });
      await Promise.all(ofNodeRedis.map((client) => client.connect()));
      const clients = [clusterAt(addresses.map(({ port }) => port)), ofIoredis5, ...ofNodeRedis];
      const follower = ioredisAt((cluster().others(leader.id)[0] as ClusterNode).ports.client);
      const disturb = async (workload: Workload) => {
        await leader[fault]();
        await workload.progress();
        // What has waited on its connections now runs.
        if (fault === 'stop') leader.resume();
      };
      await check(clients, disturb, [follower]);
    },
  );

  it.each([
    [5, Cluster5 as unknown as typeof Cluster],
    [6, Cluster],
  ])('with a cluster of ioredis %i that has only a replica left', async (version, Client) => {
    const leader = await cluster().leader();
    const follower = cluster().others(leader.id)[0] as ClusterNode;
    const client = new Client([{ host: HOST, port: leader.ports.client }]).on('error', () => {});
    onTestFinished(() => client.disconnect());
    const [cache, store] = [createCache(client, PATIENT), new KeyvStore(client, PATIENT)];
    const keyv = new Keyv({ store });
    const write = (value: string) => Promise.all([cache.set('k', value), keyv.set('kv', value)]);
    await write('old');
    expect(await ioredisAt(follower.ports.client).get('k')).toBe('"old"');
    await waitFor(async () => {
      await new Promise((resolve) => client.refreshSlotsCache(resolve));
      return client.nodes('slave').length === 2;
    });
    for (const link of cluster().around(follower.id)) link.hold();
    expect(await write('new')).toEqual([true, true]);

    // As when the master has died. The client must not find the others again.
    client.refreshSlotsCache = (done) => done?.();
    for (const node of client.nodes()) if (node.options.port !== follower.ports.client) node.disconnect();
    await waitFor(() => client.nodes().length === 1);
    if (version === 5) expect(await client.get('k')).toBe('"old"');
    else await expect(client.get('k')).rejects.toThrow('Connection is closed');
    expect([await cache.get('k'), await keyv.get('kv')]).toEqual([undefined, undefined]);
  });

  it('with a follower that is cut off', async () => {
    const leader = await cluster().leader();
    const follower = cluster().others(leader.id)[0] as ClusterNode;
    const cache = createCache(ioredisAt(follower.ports.client), { ...PATIENT, local: true });
    await keepLocally(cache, 'k', { tags: ['t'] }, 'old');
    for (const link of cluster().around(follower.id)) link.hold();
    const other = ioredisAt(leader.ports.client);
    await waitFor(() => other.call('CACHE.INVALIDATE', 't').then(Boolean, () => false));
    await sleep(LOCAL_DELAY_MS + 10);
    expect(await cache.cached('k', { tags: ['t'] }, () => 'new')).toBe('new');
  });
});

it('two groups, with moves', async () => {
  const groups = await Groups.start(2, { options: { shards: 2, appendfsync: 'no' } });
  onTestFinished(() => groups.end());
  await check(clientsOf(groups.nodes), async (workload) => {
    for (let i = 0; i < 3; i++) {
      await groups.move(i % 2, (i + 1) % 2, [0]);
      await groups.move((i + 1) % 2, i % 2, [1]);
      await workload.progress();
    }
  });
});

/**
 * No old value survives an invalidation, in `cached`, its local cache and Keyv. Each tag stands for a row of a database,
 * whose version is raised before the tag is invalidated. A read must return at least the version that it is owed:
 *
 * - that of every invalidation that was confirmed before it began;
 * - that of its own adapter's failed ones too;
 * - from a local cache, that of other processes' ones only after a second.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Cluster, Redis } from 'ioredis';
import { Keyv } from 'keyv';
import { createCache, KeyvStore } from 'ringshard/cache';
import { describe, expect, it, onTestFinished } from 'vitest';
import { clusterAt, ioredisAt, keepLocally, PATIENT, proxyTo } from '../../support/adapters.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { freePort } from '../../support/free-port.js';
import { Groups, tagIn } from '../../support/groups.js';
import { Random } from '../../support/random.js';
import { ifThorough, SEED } from '../../support/seed.js';
import { useServers } from '../../support/servers.js';
import { sleep, waitFor } from '../../support/wait.js';

type Client = Redis | Cluster;

const OPTIONS = { timeout: 300, invalidationTimeout: 600, onError() {} };
const LOCAL_DELAY_MS = 1000;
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
  readonly counts = { confirmed: 0, failed: 0, foreign: 0, keyvHits: 0 };
  readonly #random = new Random(SEED);
  readonly #rows = ['a', 'b', 'c'].map((tag) => new Row(tag));
  /** Only another process invalidates it, so that nothing but tracking keeps the local caches right. */
  readonly #foreignRow = new Row('foreign');
  readonly #remote;
  readonly #local;
  readonly #loops: Promise<unknown>;
  #isRunning = true;

  constructor(clients: readonly Client[]) {
    this.#remote = clients.map((client) => createCache(client, OPTIONS));
    this.#local = clients.map((client) => createCache(client, { ...OPTIONS, local: { maxBytes: 8000 } }));
    const steps = [
      () => this.#invalidate(),
      () => this.#invalidateElsewhere(this.#random.pick(clients)),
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
      ...this.#remote.map((cache) => cache.stats().hits),
      ...this.#local.map((cache) => cache.stats().localHits),
    ];
    const before = sample();
    await waitFor(() => sample().every((count, i) => count > (before[i] as number) + 2));
  }

  failure(): Promise<void> {
    const { failed } = this.counts;
    return waitFor(() => this.counts.failed > failed + 1);
  }

  async #read(): Promise<void> {
    const random = this.#random;
    const [cache, row] = [random.pick(this.#caches), random.pick([...this.#rows, this.#foreignRow])];
    const key = random.pick(BINS) + row.tag;
    // An earlier release of the caller, which does not know of the tag, is owed nothing.
    const tags = random.chance(0.1) ? [] : [row.tag];
    const load = async () => {
      const { version } = row;
      await sleep(random.below(6));
      return version;
    };
    // Enough for a load, a hit at the server and a local one.
    for (let i = 0; i < 3; i++) {
      const owed = row.owed.get(cache) ?? 0;
      const value = await cache.cached(key, { tags, lease: 1000 }, load);
      if (tags.length !== 0 && value < owed) this.oldReads.push(`${key} is ${value}, after ${owed}`);
    }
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

  async #invalidateElsewhere(client: Client): Promise<void> {
    const row = this.#foreignRow;
    const version = ++row.version;
    if (!(await client.call('CACHE.INVALIDATE', row.tag).catch(() => false))) return;
    row.owe(this.#remote, version);
    const end = performance.now() + LOCAL_DELAY_MS;
    await waitFor(() => performance.now() > end);
    row.owe(this.#local, version);
    this.counts.foreign++;
  }

  /** Keyv has no leases, so a namespace has one user. It reads its last write or nothing, whatever has failed. */
  #keyvUser(client: Client, namespace: string): () => Promise<void> {
    const store = new KeyvStore(client, { ...OPTIONS, tags: (key) => [namespace + key] });
    const [keyv, model] = [new Keyv({ store, namespace }), new Map<string, number>()];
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

async function check(clients: readonly Client[], disturb: (workload: Workload) => Promise<void>): Promise<void> {
  const workload = new Workload(clients);
  await workload.progress();
  await disturb(workload);
  await workload.progress();
  await workload.stop();
  expect(workload.oldReads, `SEED=${SEED} npx vitest run test/integration/adapters/invalidation`).toEqual([]);
}

const clientsOf = (nodes: readonly ClusterNode[]): Client[] => [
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
  const { cluster } = useCluster(3, { shards: 2, appendfsync: 'no' });

  it('with a fail-over', async () => {
    await check(clientsOf(cluster().nodes), async (workload) => {
      await (await cluster().leader()).kill();
      await workload.failure();
      await cluster().heal();
    });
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

/** A rolling restart of three nodes with one copy, under lookups that go to the running nodes in turn. */
import { randomBytes } from 'node:crypto';
import type { ClusterNode } from '../../../test/support/cluster/node.js';
import type { Diskless } from '../../../test/support/diskless.js';
import { Random } from '../../../test/support/random.js';
import type { RawClient } from '../../../test/support/raw-client.js';
import { request } from '../../../test/support/resp.js';
import { sleep, waitFor } from '../../../test/support/wait.js';
import { DEPLOY_FIGURES, type DEPLOYS, STORAGE_KINDS } from '../../figures/rows.js';
import { OURS } from '../../support/contestants.js';
import type { Metrics } from '../../support/metrics.js';
import { MAIN } from '../../support/servers.js';
import type { Options } from '../options.js';
import { startNodes } from './contestants.js';

const VALUE = randomBytes(4000);
const EXPONENT = 0.9;
/** The lookups of one pipeline, and how many of them warm the cache for each key. */
const BATCH = 50;
const WARMING = 2;
/** The `minReadySeconds` of the example for Kubernetes. */
const READY_MS = 5000;

class Lookups {
  readonly #keys: number;
  readonly #random = new Random(1);
  readonly clients = new Map<ClusterNode, RawClient>();
  counts = { lookups: 0, misses: 0, failed: 0, longest: 0 };
  batches = 0;

  constructor(keys: number) {
    this.#keys = keys;
  }

  /** By the inverse of the continuous form of Zipf's law. */
  #draw(): string {
    const part = this.#random.word() / 2 ** 32;
    return `key:${Math.floor((1 + part * (this.#keys ** (1 - EXPONENT) - 1)) ** (1 / (1 - EXPONENT)))}`;
  }

  async #send(client: RawClient, requests: readonly Buffer[]): Promise<unknown[]> {
    const began = performance.now();
    client.send(Buffer.concat(requests));
    const replies = await client.replies(requests.length);
    this.counts.longest = Math.max(this.counts.longest, performance.now() - began);
    this.counts.failed += replies.filter((reply) => reply !== null && reply !== 'OK' && !Buffer.isBuffer(reply)).length;
    return replies;
  }

  /** Stores what it misses. */
  async batch(keys = Array.from({ length: BATCH }, () => this.#draw())): Promise<void> {
    const client = [...this.clients.values()][this.batches % this.clients.size] as RawClient;
    const found = await this.#send(
      client,
      keys.map((key) => request('GET', key)),
    );
    const missed = keys.filter((_, i) => found[i] === null);
    await this.#send(
      client,
      missed.map((key) => request('SET', key, VALUE)),
    );
    this.counts.lookups += keys.length;
    this.counts.misses += missed.length;
    this.batches++;
  }

  /** Returns the counts at a steady rate for as long as `work` takes. */
  async during(rate: number, work: Promise<unknown>): Promise<Lookups['counts']> {
    this.counts = { lookups: 0, misses: 0, failed: 0, longest: 0 };
    let isOver = false;
    void Promise.allSettled([work]).then(() => {
      isOver = true;
    });
    for (let dueAt = performance.now(); !isOver; dueAt += (1000 * BATCH) / rate) {
      await sleep(Math.max(dueAt - performance.now(), 0));
      await this.batch();
    }
    await work;
    return this.counts;
  }
}

async function restartAll(cluster: Diskless, lookups: Lookups, pauseMs: number): Promise<void> {
  for (const node of cluster.nodes) {
    const { batches, clients } = lookups;
    clients.delete(node);
    await waitFor(() => lookups.batches > batches);
    await node.terminate();
    await cluster.heal();
    clients.set(node, await node.open());
    await sleep(pauseMs);
  }
}

export async function measureDeploy(
  { id, title, size }: (typeof DEPLOYS)[number],
  options: Options,
  metrics: Metrics,
): Promise<void> {
  const { limit, rate, smoke } = options;
  const keys = Math.round((size * 3 * limit * 1024 ** 2) / VALUE.length);
  const cluster = await startNodes(STORAGE_KINDS[0], limit, MAIN, 'allkeys-lru');
  const lookups = new Lookups(keys);
  const count = async (): Promise<number> => Number(await [...lookups.clients.values()][0]?.call('DBSIZE'));
  try {
    for (const node of cluster.nodes) lookups.clients.set(node, await node.open());
    for (let first = 0; size < 1 && first < keys; first += BATCH)
      await lookups.batch(Array.from({ length: BATCH }, (_, i) => `key:${first + i}`));
    while (lookups.counts.lookups < WARMING * keys) await lookups.batch();
    const before = await lookups.during(rate, sleep(smoke ? 100 : READY_MS));
    const held = await count();
    const {
      failed,
      longest,
      misses,
      lookups: all,
    } = await lookups.during(rate, restartAll(cluster, lookups, smoke ? 0 : READY_MS));
    // Where all keys fit, each miss is a lost key that has been stored again.
    const kept = (100 * ((await count()) - (size < 1 ? misses : 0))) / held;
    const values = {
      failed,
      longest,
      kept,
      before: (100 * before.misses) / before.lookups,
      meanwhile: (100 * misses) / all,
    };
    for (const info of DEPLOY_FIGURES)
      metrics.add({ ...info, id: `${id}/${info.id}`, group: `A rolling restart: ${title}` }, OURS, 0, values[info.id]);
  } finally {
    await cluster.end();
  }
}

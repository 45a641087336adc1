/** The longest time without an acknowledged write after kill -9, for clients of both databases at once. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '../../../test/support/cluster/cluster.js';
import { servesLeaderless } from '../../../test/support/cluster/leaderless.js';
import type { ClusterNode } from '../../../test/support/cluster/node.js';
import { waitFor } from '../../../test/support/wait.js';
import type { Metrics } from '../../support/metrics.js';
import { printProgress } from '../../support/run.js';
import type { Options } from '../options.js';
import { connect, DATABASES, type Database } from './clients.js';

const PAUSE_MS = 1;
/** The killed node may own the shared key, or be in the middle of a change of it. */
const KEYS = [
  { id: 'own', label: 'a key for each node', keyOf: ({ id }: ClusterNode) => `outage:${id}` },
  { id: 'shared', label: 'one key for all nodes', keyOf: () => 'outage' },
] as const;

/** A client that writes one key until it is ended, or its node is. */
class Writer {
  readonly #acknowledged: number[] = [];
  readonly #running: Promise<void>;
  #isOver = false;

  constructor(node: ClusterNode, database: Database, key: string) {
    this.#running = this.#run(node, database, key).catch(() => {});
  }

  async #run(node: ClusterNode, database: Database, key: string): Promise<void> {
    const client = await connect(node, database);
    for (; !this.#isOver; await sleep(PAUSE_MS)) {
      if ((await client.send('SET', key, node.id)) === 'OK') this.#acknowledged.push(performance.now());
    }
    client.close();
  }

  /** The first may have been under way at that time. */
  hasWrittenSince(time: number): boolean {
    return (this.#acknowledged.at(-2) ?? 0) > time;
  }

  /** The longest time between two acknowledgements, of which the later came between `from` and `to`. */
  longestGap(from: number, to: number): number {
    const gaps = this.#acknowledged.map((at, i, all) => (at > from && at <= to ? at - (all[i - 1] ?? at) : 0));
    return gaps.reduce((most, gap) => Math.max(most, gap), 0);
  }

  end(): Promise<void> {
    this.#isOver = true;
    return this.#running;
  }
}

export async function measureOutages(cluster: Cluster, options: Options, metrics: Metrics): Promise<void> {
  for (let kill = 0; kill < options.kills; kill++) {
    if (kill !== 0) await cluster.heal();
    await cluster.settle();
    await servesLeaderless(cluster.nodes);
    const leader = await cluster.leader();
    const victim = kill % 2 === 0 ? leader : (cluster.others(leader.id)[(kill >> 1) % 2] as ClusterNode);
    const role = victim === leader ? 'leader' : 'follower';
    for (const { database, keys, calmMs, ms } of await measureOne(cluster, victim, options)) {
      const group = 'Longest time without an acknowledged write after kill -9, for a client of another node';
      const add = (id: string, what: string, round: number, value: number) =>
        metrics.add(
          { id: `${id}/${keys.id}`, group, label: `${what}; ${keys.label}`, unit: 'ms' },
          database.name,
          round,
          value,
        );
      add(`outage/${role}`, `the Raft ${role} is killed`, kill >> 1, ms);
      add('calm', 'for comparison, as long before the kill', kill, calmMs);
    }
    printProgress('.');
  }
}

async function measureOne({ nodes }: Cluster, victim: ClusterNode, { warmup, seconds }: Options) {
  const cases = DATABASES.flatMap((database) =>
    KEYS.map((keys) => ({
      database,
      keys,
      writers: nodes.map((node) => new Writer(node, database, keys.keyOf(node))),
    })),
  );
  const surviving = (writers: readonly Writer[]) => writers.filter((_, i) => nodes[i] !== victim);
  const all = cases.flatMap(({ writers }) => writers);
  try {
    await waitFor(() => all.every((writer) => writer.hasWrittenSince(0)));
    await sleep(1000 * (warmup + seconds));
    const killedAt = performance.now();
    await victim.kill();
    const goneAt = performance.now();
    await waitFor(() => cases.every(({ writers }) => surviving(writers).every((one) => one.hasWrittenSince(goneAt))));
    await sleep(killedAt + 1000 * seconds - performance.now());
    const longest = (writers: readonly Writer[], from: number, to: number) =>
      Math.max(...surviving(writers).map((writer) => writer.longestGap(from, to)));
    return cases.map(({ database, keys, writers }) => ({
      database,
      keys,
      calmMs: longest(writers, killedAt - 1000 * seconds, killedAt),
      ms: longest(writers, killedAt, Number.POSITIVE_INFINITY),
    }));
  } finally {
    await Promise.all(all.map((writer) => writer.end()));
  }
}

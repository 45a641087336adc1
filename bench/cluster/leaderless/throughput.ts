/** Locks on different keys, and many clients on one key. The order of the databases alternates each round. */
import type { Cluster } from '../../../test/support/cluster/cluster.js';
import type { Unit } from '../../support/format.js';
import type { Metrics } from '../../support/metrics.js';
import { totalCpuSeconds } from '../../support/process-stats.js';
import { printProgress } from '../../support/run.js';
import type { Options } from '../options.js';
import { DATABASES, type Database, runLoops, type Step } from './clients.js';

const CLIENTS = 50;
const LEASE_MS = 30_000;

function* turns({ rounds }: Options): Generator<[round: number, database: Database]> {
  for (let round = 0; round < rounds; round++) {
    for (const database of round % 2 === 0 ? DATABASES : DATABASES.toReversed()) yield [round, database];
    printProgress('.');
  }
}

const lockOn =
  (keyOf: (index: number, turn: number) => string): Step =>
  async (client, index, turn) => {
    const [key, owner] = [keyOf(index, turn), `owner:${index}`];
    const taken = await client.send('SET', key, owner, 'NX', 'PX', LEASE_MS);
    return (await client.send('DELEX', key, 'IFEQ', owner)) === 1 && taken === 'OK';
  };

export async function measureLocks(cluster: Cluster, options: Options, metrics: Metrics): Promise<void> {
  const group = `SET NX PX and release, ${CLIENTS} clients, different keys`;
  const cpuSeconds = () => totalCpuSeconds(cluster.nodes.map(({ process }) => process.child.pid as number)) ?? 0;
  for (const [round, database] of turns(options)) {
    for (const [id, what, step] of [
      ['own', 'a key for each client', lockOn((index) => `own:${index}`)],
      ['new', 'a new key each time', lockOn((index, turn) => `new:${round}:${index}:${turn}`)],
    ] as const) {
      const before = cpuSeconds();
      const { perSecond, p99Us, errors } = await runLoops(cluster.nodes, database, CLIENTS, options, step);
      const cpuUs = (1e6 * (cpuSeconds() - before)) / (options.seconds + options.warmup);
      const add = (quantity: string, label: string, unit: Unit, value: number | undefined) =>
        metrics.add(
          { id: `locks/${id}/${quantity}`, group, label: `${what}: ${label}`, unit },
          database.name,
          round,
          value,
        );
      add('per-second', 'locks', 'per second', perSecond);
      add('p99', 'p99', 'us', p99Us);
      add('cpu', 'CPU of all nodes a lock', 'us', perSecond === 0 ? undefined : cpuUs / perSecond);
      if (errors !== 0) metrics.failures.push(`${database.name}, ${what}: ${errors} locks have failed`);
    }
  }
}

export async function measureContention({ nodes }: Cluster, options: Options, metrics: Metrics): Promise<void> {
  const group = 'INCR';
  for (const [round, database] of turns(options)) {
    const run = (count: number, keyOf: (index: number) => string) =>
      runLoops(nodes, database, count, options, async (client, index) => {
        return typeof (await client.send('INCR', keyOf(index))) === 'number';
      });
    const alone = await run(1, () => 'alone');
    const apart = await run(CLIENTS, (index) => `apart:${index}`);
    const shared = await run(CLIENTS, () => 'shared');
    const add = (id: string, label: string, unit: Unit, value: number | undefined, better: 'more' | 'less' = 'less') =>
      metrics.add({ id: `contention/${id}`, group, label, unit, better }, database.name, round, value);
    const over = (base: number | undefined) => base && shared.p99Us && shared.p99Us / base;
    add('alone', 'one client: p99', 'us', alone.p99Us);
    add('apart', `${CLIENTS} clients, a key each: p99`, 'us', apart.p99Us);
    add('shared', `${CLIENTS} clients, one key: p99`, 'us', shared.p99Us);
    add('over-apart', 'one key against a key each', 'times', over(apart.p99Us));
    add('over-alone', 'one key against one client', 'times', over(alone.p99Us));
    add('per-second', 'one key: increments', 'per second', shared.perSecond, 'more');
    add('least', "one key: the least served client's share of the average", 'percent', shared.leastShare, 'more');
    add('errors', 'one key: errors', 'count', shared.errors);
  }
}

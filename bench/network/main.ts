/** `npm run bench -- network`: three nodes with delay on the links between them. See `--help`. */
import { resolve } from 'node:path';
import type { Cluster } from '../../test/support/cluster/cluster.js';
import type { ClusterNode } from '../../test/support/cluster/node.js';
import { startCluster } from '../cluster/run.js';
import { countText } from '../support/format.js';
import { lengthText } from '../support/load.js';
import { Metrics } from '../support/metrics.js';
import { totalCpuSeconds } from '../support/process-stats.js';
import { publish } from '../support/report.js';
import { addMeasurement, type Measurement } from '../support/rounds.js';
import { printProgress, runBenchmark } from '../support/run.js';
import { type Callers, LOADS, type Load } from './loads.js';
import { COMMAND_LINE, type Options } from './options.js';

const NOTES = [
  'The columns say where the clients are; they have no delay to their node. mixed is GET, SET and the limiter in equal parts, on one connection for each node. BullMQ counts completed jobs.',
  'CPU time is that of all three nodes. The links are proxies in the process of the clients, whose timers add up to a millisecond each way.',
];
const SHARE = { group: 'Share of SET', unit: 'times', better: 'more' } as const;

let runs = 0;

/** Each caller's rate counts for its own time, so that one that ends late does not lower the others'. */
async function drive({ calls }: Callers, seconds: number): Promise<{ count: number; perSecond: number }> {
  const began = performance.now();
  const total = { count: 0, perSecond: 0 };
  const repeat = async (call: () => Promise<void>): Promise<void> => {
    let count = 0;
    for (; count === 0 || performance.now() - began < 1000 * seconds; count++) await call();
    total.count += count;
    total.perSecond += (1000 * count) / (performance.now() - began);
  };
  await Promise.all(calls.map(repeat));
  return total;
}

async function measure(cluster: Cluster, load: string, place: string, options: Options): Promise<Measurement> {
  const leader = await cluster.leader();
  const nodes = { leader: [leader], follower: cluster.others(leader.id).slice(0, 1) }[place] ?? cluster.nodes;
  const ports = Array.from(
    { length: options.clients },
    (_, i) => (nodes[i % nodes.length] as ClusterNode).ports.client,
  );
  const pids = cluster.nodes.map(({ process }) => process.pid);
  const callers = await (LOADS[load] as Load)(ports, `run${runs++}`);
  try {
    await drive(callers, options.warmup);
    const before = totalCpuSeconds(pids) ?? 0;
    const { count, perSecond } = await drive(callers, options.seconds);
    const after = totalCpuSeconds(pids);
    if (!options.smoke && (await cluster.leader()) !== leader) throw new Error('the leader has changed');
    return { perSecond, cpuUs: after && ((after - before) * 1e6) / count };
  } finally {
    await callers.close();
  }
}

async function measureRound(cluster: Cluster, round: number, options: Options, metrics: Metrics): Promise<void> {
  for (const ms of options.roundTrips) {
    cluster.distance(Number(ms));
    for (const place of options.places) {
      let sets: number | undefined;
      for (const load of ['SET', ...options.loads]) {
        const label = `${load}-${ms}ms`;
        await metrics.attempt(`${label}, ${place}`, async () => {
          const result = await measure(cluster, load, place, options);
          addMeasurement(metrics, label, place, round, result);
          if (load === 'SET') sets = result.perSecond;
          else metrics.add({ ...SHARE, id: `${label}/share`, label }, place, round, sets && result.perSecond / sets);
        });
        printProgress('.');
      }
    }
  }
  printProgress('\n');
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { build, rounds, clients, places } = options;
  const metrics = new Metrics();
  const cluster = await startCluster(build && resolve(build, 'dist/main.js'), true);
  try {
    // Without delay, V8 gets enough requests to optimize the nodes' code before the first row.
    for (const load of ['SET', ...options.loads]) await measure(cluster, load, 'spread', { ...options, warmup: 0 });
    for (let round = 0; round < rounds; round++) await measureRound(cluster, round, options, metrics);
  } finally {
    await cluster.end();
  }
  const setup = `${countText(rounds, 'round')} of ${lengthText(options)}; ${countText(clients, 'client')}; all nodes, disks and load on one machine`;
  const columns = places.map((name) => ({ name, title: name, role: 'ours' as const }));
  publish(COMMAND_LINE, { setup, metrics, columns, notes: NOTES }, options);
});

/** `npm run bench:threads`: what an I/O thread takes off the main thread, and a projection from that. See `--help`. */
import { readFileSync, writeFileSync } from 'node:fs';
// @ts-expect-error scripts are plain JavaScript
import { MAJORS, programOf } from '../../scripts/ci/node-versions.mjs';
import { runRedisBenchmark } from '../server/redis-benchmark.js';
import { makeCertificates } from '../support/certificates.js';
import { countText, formatWithUnit } from '../support/format.js';
import { commitText } from '../support/machine.js';
import { Metrics } from '../support/metrics.js';
import { findPeers, needProgram, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { rotated } from '../support/rounds.js';
import { runBenchmark } from '../support/run.js';
import { type RunningServer, redisCommand, ringshardCommand, withServers } from '../support/servers.js';
import { spreadOf } from '../support/statistics.js';
import { COMMAND_LINE } from './options.js';
import { CORES, type Costs, MODEL, projectedRate, projectionChart } from './projection.js';

const SHAPE = { keys: 10_000, valueBytes: 64, connections: 50, pipeline: 1 };
const NODE: number = MAJORS.at(-1);
const QUANTITIES = { main: 'main thread', all: 'all threads', kernel: 'main thread, in the kernel' } as const;
type Quantity = keyof typeof QUANTITIES;
/**
 * By default the main thread keeps two connections. Where the threads share cores, those two send far more than their
 * share of the requests, so the projection is made from a run in which it keeps none.
 */
const FLAGS = {
  without: ['--io-threads', '1'],
  with: ['--io-threads', '2', '--io-threads-min-clients', '0'],
  keeping: ['--io-threads', '2'],
} as const;

/** The main thread's nanoseconds on a core, and its clock ticks in user mode and in the kernel. */
function mainThreadOf(pid: number): { readonly ns: number; readonly user: number; readonly kernel: number } {
  const read = (name: string): string => readFileSync(`/proc/${pid}/task/${pid}/${name}`, 'latin1');
  const [user = 0, kernel = 0] = read('stat').split(') ')[1]?.split(' ').slice(11, 13).map(Number) ?? [];
  return { ns: Number.parseInt(read('schedstat'), 10), user, kernel };
}

/** CPU microseconds per request. */
async function measure(
  { port, pid }: RunningServer,
  command: 'GET' | 'SET',
  requests: number,
  tls: { readonly tlsAuthority?: string },
): Promise<Record<Quantity, number>> {
  const before = mainThreadOf(pid);
  const { serverCpuSeconds = Number.NaN } = await runRedisBenchmark({ port, pid, command, requests, ...SHAPE, ...tls });
  const after = mainThreadOf(pid);
  const main = (after.ns - before.ns) / 1000 / requests;
  const [user, kernel] = [after.user - before.user, after.kernel - before.kernel];
  return { main, all: (serverCpuSeconds * 1e6) / requests, kernel: (main * kernel) / Math.max(user + kernel, 1) };
}

function costsOf(metrics: Metrics): Costs[] {
  const us = (quantity: Quantity, server: string): number =>
    spreadOf(metrics.get(`TCP/${quantity}`)?.samples[server] ?? [])?.median ?? Number.NaN;
  const main = us('main', 'with');
  const [alone, kernel] = [us('all', 'valkey'), us('kernel', 'valkey')];
  return [
    { title: 'ringshard', alone: us('all', 'without'), main, io: us('all', 'with') - main },
    { title: 'Valkey', alone, main: alone - kernel, io: kernel },
  ].filter((costs) => !Number.isNaN(costs.alone));
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { rounds, requests, chart } = options;
  needProgram('redis-benchmark');
  const peers = findPeers(REDIS_AND_VALKEY);
  const { options: secure, tlsAuthority } = await makeCertificates();
  const metrics = new Metrics();
  for (const [group, more, tls] of [
    ['TCP', [], {}],
    ['TLS', secure, { tlsAuthority }],
  ] as const) {
    const ours = Object.entries(FLAGS).map(([name, flags]) => ({
      ...ringshardCommand(name, ['--shards', '1', '--http-port', '0', ...flags, ...more]),
      file: programOf(NODE) as string,
    }));
    const valkey = peers.redisPeers.filter(({ name }) => name === 'valkey').map((peer) => redisCommand(peer, more));
    await withServers([...valkey, ...ours], async (servers) => {
      for (const server of servers)
        for (const command of ['SET', 'GET'] as const) await measure(server, command, requests / 2, tls);
      for (let round = 0; round < rounds; round++) {
        for (const server of rotated(servers, round)) {
          const times = await measure(server, 'GET', requests, tls);
          for (const [quantity, label] of Object.entries(QUANTITIES)) {
            const info = {
              id: `${group}/${quantity}`,
              group: `CPU time per GET over ${group}`,
              label,
              unit: 'us',
            } as const;
            metrics.add(info, server.name, round, times[quantity as Quantity]);
          }
        }
      }
    });
  }
  const costs = costsOf(metrics);
  const rows = costs.map((each) => [
    each.title,
    ...CORES.map((cores) => formatWithUnit(projectedRate(each, cores), 'per second')),
  ]);
  publish(
    COMMAND_LINE,
    {
      setup: `${countText(rounds, 'round')} of ${countText(requests, 'request')} by redis-benchmark; ${SHAPE.connections} connections, no pipeline; ringshard on Node.js ${NODE}`,
      peers,
      metrics,
      columns: [
        { name: 'valkey', title: 'Valkey', role: 'aside' },
        { name: 'without', title: 'io-threads 1', role: 'peer' },
        { name: 'with', title: 'io-threads 2, all clients', role: 'ours' },
        { name: 'keeping', title: 'all but two', role: 'aside' },
      ],
      notes: MODEL,
      tables: [{ heading: 'Projected rate by cores, over TCP', rows: [['', ...CORES.map(String)], ...rows] }],
    },
    options,
  );
  if (chart === undefined) return;
  const inputs = costs.map(
    ({ title, alone, main, io }) =>
      `${title}: ${alone.toFixed(1)} us without I/O threads; with them ${main.toFixed(1)} us on the main thread and ${io.toFixed(1)} us on the others.`,
  );
  const origin = `Measured by npm run bench:threads at commit ${commitText()}, on Node.js ${NODE}.`;
  writeFileSync(chart, projectionChart(costs, [...MODEL, ...inputs, origin]));
});

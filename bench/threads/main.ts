/**
 * `npm run bench -- threads`: what an I/O thread takes off the main thread, and a projection from that. See `--help`.
 */
import { writeFileSync } from 'node:fs';
import { makeCertificates } from '../support/certificates.js';
import { countText, formatWithUnit } from '../support/format.js';
import { commitText } from '../support/machine.js';
import { Metrics } from '../support/metrics.js';
import { findPeers, needProgram, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { rotated } from '../support/rounds.js';
import { runBenchmark } from '../support/run.js';
import { redisCommand, withServers } from '../support/servers.js';
import { spreadOf } from '../support/statistics.js';
import { IO_THREADS, measureCeiling, oneShard, throughSockets, warmUp } from './measure.js';
import { COMMAND_LINE } from './options.js';
import { CORES, type Costs, MODEL, projectedRate, projectionChart } from './projection.js';
import SHAPE from './shape.json' with { type: 'json' };

const QUANTITIES = { main: 'main thread', all: 'all threads', kernel: 'main thread, in the kernel' } as const;
type Quantity = keyof typeof QUANTITIES;
const THREADS = { without: 1, with: IO_THREADS } as const;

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
    const ours = Object.entries(THREADS).map(([name, count]) =>
      oneShard(name, ['--io-threads', String(count), ...more]),
    );
    const valkey = peers.redisPeers.filter(({ name }) => name === 'valkey').map((peer) => redisCommand(peer, more));
    await withServers([...valkey, ...ours], async (servers) => {
      for (const server of servers) {
        await throughSockets(server, 'SET', requests / 2, tls);
        await warmUp(server, requests, tls);
      }
      for (let round = 0; round < rounds; round++) {
        for (const server of rotated(servers, round)) {
          const times = await throughSockets(server, 'GET', requests, tls);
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
  for (const [round, { without, saturated }] of (await measureCeiling(rounds, requests)).entries()) {
    const group = 'CPU time per GET, if a thread without sockets saturates the main thread';
    const info = { id: 'saturated/main', group, label: QUANTITIES.main, unit: 'us' } as const;
    metrics.add(info, 'without', round, without.main);
    metrics.add(info, 'with', round, saturated);
  }
  const costs = costsOf(metrics);
  const rows = costs.map((each) => [
    each.title,
    ...CORES.map((cores) => formatWithUnit(projectedRate(each, cores), 'per second')),
  ]);
  publish(
    COMMAND_LINE,
    {
      setup: `${countText(rounds, 'round')} of ${countText(requests, 'request')} by redis-benchmark; ${SHAPE.connections} connections, no pipeline`,
      peers,
      metrics,
      columns: [
        { name: 'valkey', title: 'Valkey', role: 'aside' },
        { name: 'without', title: 'io-threads 1', role: 'peer' },
        { name: 'with', title: `io-threads ${IO_THREADS}`, role: 'ours' },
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
  const origin = `Measured by npm run bench -- threads at commit ${commitText()}, on Node.js ${process.version}.`;
  writeFileSync(chart, projectionChart(costs, [...MODEL, ...inputs, origin]));
});

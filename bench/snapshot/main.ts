/** `npm run bench -- snapshot`: saving, loading, and adding a node. See `--help`. */

import { REDIS_COLUMNS } from '../support/comparison.js';
import { countText } from '../support/format.js';
import { type MetricInfo, Metrics } from '../support/metrics.js';
import { findPeers, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { printProgress, runBenchmark } from '../support/run.js';
import type { HeadedTable } from '../support/table.js';
import { type Join, measureJoin } from './join.js';
import { type Data, measureExtra, measureSaves, measureStalls, measureStarts } from './measure.js';
import { COMMAND_LINE, type Name, type Options } from './options.js';

/** Also reports server CPU time per request: with few cores, the worst latencies are mostly scheduling delay. */
async function addStalls(metrics: Metrics, name: Name, data: Data, { rate, seconds }: Options): Promise<void> {
  const group = `${rate.toLocaleString('en-US')} requests per second, half GET and half SET`;
  for (const { phase, getP99, setP99, get, set, saveSeconds } of await measureStalls(name, data, rate, seconds)) {
    const add = (id: string, label: string, value: number, unit: MetricInfo['unit'] = 'ms') =>
      metrics.add({ id: `stall/${phase}/${id}`, group, label: `${phase}: ${label}`, unit }, name, 0, value);
    add('get-p99', 'GET p99', getP99);
    add('get-longest', 'max GET latency', get.longest);
    add('get-work', 'max server CPU time during one GET', get.work);
    add('set-p99', 'SET p99', setP99);
    add('set-longest', 'max SET latency', set.longest);
    add('set-work', 'max server CPU time during one SET', set.work);
    if (phase === 'saving') add('save', 'save duration', saveSeconds, 's');
  }
}

async function addExtra(metrics: Metrics, name: Name, data: Data): Promise<void> {
  const { dataBytes, extraBytes, grownBytes, saveSeconds } = await measureExtra(name, data);
  const add = (id: string, label: string, unit: MetricInfo['unit'], value: number) =>
    metrics.add(
      {
        id: `extra/${id}`,
        group: 'A save while every key is overwritten',
        label,
        unit,
        better: 'less',
      },
      name,
      0,
      value,
    );
  add('data', 'data size', 'bytes', dataBytes);
  add('extra', 'extra memory reported by the server', 'bytes', extraBytes);
  add('share', 'extra memory relative to the data', 'percent', (extraBytes / dataBytes) * 100);
  add('grown', "RSS growth (excludes a peer's forked child)", 'bytes', grownBytes);
  add('save', 'save duration', 's', saveSeconds);
}

function joinTable({ before, during, beside, share, rate, snapshotMib, seconds }: Join): HeadedTable {
  const times = (title: string, { p50, p99, generator }: Join['before']) => [
    title,
    ...[p50, p99, generator].map((ms) => `${ms.toFixed(2)} ms`),
  ];
  return {
    heading: `A node joins: it receives ${snapshotMib.toFixed(0)} MiB in ${seconds.toFixed(1)} s while the leader serves half of its maximum load, ${rate.toLocaleString('en-US')} requests per second (less is better)`,
    rows: [
      ['', 'p50', 'p99', "the generator's longest stall"],
      times('before', before),
      times('during', during),
      times(
        `control: no join, but a process uses ${(share * 100).toFixed(0)} % of a core, as the new node did`,
        beside,
      ),
      ['during / before', '', `${(during.p99 / before.p99).toFixed(2)}x`, ''],
      ['during / control', '', `${(during.p99 / beside.p99).toFixed(2)}x`, ''],
    ],
  };
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { keys, value, small, rounds, only, servers, seconds } = options;
  const peers = findPeers(REDIS_AND_VALKEY.filter((program) => servers.includes(program)));
  const names: Name[] = peers.redisPeers.map(({ name }) => name);
  if (servers.includes('ringshard')) names.push('ringshard');
  const large: Data = { keys, valueBytes: value };
  const resting: Data = { keys: small, valueBytes: 64 };
  const metrics = new Metrics();
  const ofEach = async (part: string, measure: (name: Name) => Promise<void>) => {
    if (!only.includes(part)) return;
    for (const name of names) {
      printProgress(`${part}: ${name}\n`);
      await metrics.attempt(`${part}, ${name}`, () => measure(name));
    }
  };
  const addSeconds = (id: string, label: string, name: Name, all: readonly number[]) => {
    const group = `Without clients, ${countText(small, 'key')} with values of 64 B`;
    for (const [round, taken] of all.entries()) metrics.add({ id, group, label, unit: 's' }, name, round, taken);
  };
  await ofEach('stall', (name) => addStalls(metrics, name, large, options));
  await ofEach('extra', (name) => addExtra(metrics, name, large));
  await ofEach('time', async (name) => addSeconds('time', 'SAVE', name, await measureSaves(name, resting, rounds)));
  if (only.includes('start')) {
    printProgress('start\n');
    await metrics.attempt('start', async () => {
      for (const { name, seconds: all } of await measureStarts(names, resting, rounds)) {
        addSeconds('start', 'start-up from the same file', name, all);
      }
    });
  }
  let join: Join | undefined;
  if (only.includes('join')) {
    printProgress('join\n');
    await metrics.attempt('join', async () => {
      join = await measureJoin(large, seconds);
    });
  }
  publish(
    COMMAND_LINE,
    {
      setup: `${countText(keys, 'key')} with values of ${value} B unless stated otherwise; load for ${seconds} s; ${countText(rounds, 'round')} of the measurements without clients`,
      peers,
      metrics,
      columns: [...REDIS_COLUMNS, { name: 'ringshard', title: 'ringshard', role: 'ours' }],
      notes: [
        'p99 is measured on the main load, from the intended send time. Maxima come from a separate client with one request in flight. Latency beyond the server CPU time is mostly waiting for a core.',
      ],
      tables: join === undefined ? [] : [joinTable(join)],
      more: { join },
    },
    options,
  );
});

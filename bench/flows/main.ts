/** `npm run bench -- flows`: the CPU time of what programs do, through each way in. See `--help`. */

import { type Column, REDIS_COLUMNS, ratioOf } from '../support/comparison.js';
import { OURS } from '../support/contestants.js';
import { countText, formatRatio } from '../support/format.js';
import { Metrics } from '../support/metrics.js';
import { findPeers, REDIS_AND_VALKEY } from '../support/peers.js';
import { totalCpuSeconds } from '../support/process-stats.js';
import { publish } from '../support/report.js';
import { withClient } from '../support/resp-client.js';
import { rotated } from '../support/rounds.js';
import { printProgress, runBenchmark } from '../support/run.js';
import { geometricMean } from '../support/statistics.js';
import type { HeadedTable } from '../support/table.js';
import { type Flow, flowsOf, type Step } from './flow.js';
import { HTTP_FLOWS } from './http.js';
import { LIBRARY_FLOWS } from './libraries.js';
import { MEMCACHED_FLOWS } from './memcached.js';
import { COMMAND_LINE, type Options, SETUPS } from './options.js';
import { REDIS_FLOWS } from './redis.js';
import { MEMCACHED, startTargets, type Target } from './targets.js';

const WORST_ROWS = 10;
const COLUMNS: readonly Column[] = [
  ...REDIS_COLUMNS,
  { name: MEMCACHED, title: MEMCACHED, role: 'peer' },
  { name: OURS, title: 'ringshard', role: 'ours' },
];
const TITLES = { plain: 'one node', log: 'with a log', three: 'three nodes' } as const;

type Setup = keyof typeof TITLES;

/** An embedded server runs in this process, so its peers' time includes their client's. */
function pidsOf({ way }: Flow, { name, pid, pids = [pid] }: Target): readonly number[] {
  if (way !== 'embedded') return pids;
  return name === OURS ? [process.pid] : [process.pid, pid];
}

/** Resolves to the CPU microseconds of one step. */
async function repeat(steps: readonly Step[], pids: readonly number[], seconds: number): Promise<number | undefined> {
  const [before, until] = [totalCpuSeconds(pids), performance.now() + 1000 * seconds];
  let count = 0;
  await Promise.all(
    steps.map(async (step) => {
      do await step();
      while (++count && performance.now() < until);
    }),
  );
  const after = totalCpuSeconds(pids);
  return before === undefined || after === undefined ? undefined : (1e6 * (after - before)) / count;
}

async function measure(
  flow: Flow,
  setup: Setup,
  all: readonly Target[],
  options: Options,
  metrics: Metrics,
): Promise<void> {
  await using opened = new AsyncDisposableStack();
  const runs = [];
  for (const target of all.filter(({ name }) => name === OURS || (name === MEMCACHED) === (flow.way === MEMCACHED))) {
    if (target.name !== MEMCACHED) await withClient(target.port, (client) => client.send('FLUSHALL'));
    const prepare = (target.name !== OURS && flow.asRedis) || flow.prepare;
    const steps: Step[] = [];
    for (let n = 0; n < options.workers; n++) steps.push(await prepare({ target, own: `own${n}`, opened }));
    const pids = pidsOf(flow, target);
    await repeat(steps, pids, target.name === OURS ? options.warmup : options.seconds);
    runs.push({ name: target.name, steps, pids });
  }
  const label = `${flow.way}: ${flow.name}`;
  const info = { id: `${setup}/${label}`, group: `CPU time of a flow, ${TITLES[setup]}`, label, unit: 'us' } as const;
  for (let round = 0; round < options.rounds; round++)
    for (const { name, steps, pids } of rotated(runs, round))
      metrics.add(info, name, round, await repeat(steps, pids, options.seconds));
}

function summaryOf(metrics: Metrics): HeadedTable[] {
  const rows = metrics.all().flatMap((metric) => {
    const ratio = ratioOf(metric, OURS, MEMCACHED in metric.samples ? MEMCACHED : undefined)?.median;
    return ratio === undefined ? [] : { title: TITLES[metric.id.split('/')[0] as Setup], label: metric.label, ratio };
  });
  const means = Array.from(
    Map.groupBy(rows, ({ title }) => title),
    ([title, some]) => [title, formatRatio(geometricMean(some.map(({ ratio }) => ratio)))],
  );
  const worst = rows
    .toSorted((a, b) => b.ratio - a.ratio)
    .slice(0, WORST_ROWS)
    .map(({ title, label, ratio }) => [`${title}, ${label}`, formatRatio(ratio)]);
  const table = (heading: string, body: string[][]) => ({ heading, rows: [['', 'ringshard / peer'], ...body] });
  return rows.length === 0 ? [] : [table('Geometric means', means), table('The worst rows', worst)];
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const peers = findPeers([...REDIS_AND_VALKEY, MEMCACHED]);
  const flows = [REDIS_FLOWS, MEMCACHED_FLOWS, HTTP_FLOWS, LIBRARY_FLOWS]
    .flatMap((family) => flowsOf(family, options))
    .filter(({ way, name }) => options.ways.includes(way) && new RegExp(options.flows ?? '').test(name));
  if (flows.length === 0) throw new Error(`no flow of these ways matches '${options.flows}'`);
  const metrics = new Metrics();
  for (const setup of SETUPS.filter((name) => options.setups.includes(name))) {
    await using started = new AsyncDisposableStack();
    const targets = await startTargets(setup, peers, started);
    for (const flow of flows.filter(({ way }) => way !== 'embedded' || setup === 'plain')) {
      await metrics.attempt(`${setup}, ${flow.way}: ${flow.name}`, () =>
        measure(flow, setup, targets, options, metrics),
      );
      printProgress('.');
    }
  }
  printProgress('\n');
  const setup = `${countText(options.rounds, 'round')} of ${options.seconds} s; ${countText(options.workers, 'worker')}`;
  const notes = [
    "For HTTP and cached(), the peers get the nearest commands in Redis's protocol. The embedded rows include the client.",
  ];
  publish(COMMAND_LINE, { setup, peers, metrics, columns: COLUMNS, notes, tables: summaryOf(metrics) }, options);
});

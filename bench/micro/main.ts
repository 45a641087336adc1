/** `npm run bench -- micro`: individual components, compared with common alternatives. See `--help`. */
import { Metrics } from '../support/metrics.js';
import { matchesFilter } from '../support/options.js';
import { publish, type Report } from '../support/report.js';
import { printProgress, runBenchmark } from '../support/run.js';
import { measureGrowth } from './growth.js';
import { measureLadder } from './ladder/index.js';
import { measureLoad } from './load/index.js';
import { measureLog } from './log/index.js';
import { COMMAND_LINE, GROUPS, LOAD_PARTS, type Options } from './options.js';
import { type Result, rowsOf, runSuite, type Settings, type Suite } from './suite.js';
import { allocatorSuites } from './suites/allocator.js';
import { framingSuites } from './suites/framing.js';
import { hashingSuites } from './suites/hashing.js';
import { histogramSuites } from './suites/histogram.js';
import { keyspaceSuites } from './suites/keyspace.js';
import { latencySuite } from './suites/latency.js';
import { throughputSuites } from './suites/throughput.js';

const MAKERS: Readonly<Record<(typeof GROUPS)[number], (settings: Settings) => readonly (() => Suite)[]>> = {
  rings: (settings) => [...throughputSuites(settings), () => latencySuite(settings)],
  framing: framingSuites,
  keyspace: keyspaceSuites,
  allocator: allocatorSuites,
  hashing: hashingSuites,
  histogram: histogramSuites,
};

interface Measured {
  readonly group: string;
  readonly name: string;
  readonly item: string;
  readonly results: readonly Result[];
}

async function measureSuites(options: Options): Promise<Report> {
  const suites: Measured[] = [];
  for (const [group, makeAll] of Object.entries(MAKERS)) {
    if (!matchesFilter(options.only, group)) continue;
    for (const make of makeAll(options)) {
      const suite = make();
      const { name, item } = suite;
      printProgress(`${name}\n`);
      suites.push({ group, name, item, results: await runSuite(suite, options) });
    }
  }
  return {
    setup: `${options.seconds} s for each case`,
    notes: ['Less time is better. +/- is the 95 % confidence interval of the mean.'],
    tables: suites.map(({ name, item, results }) => ({ heading: name, rows: rowsOf(item, results) })),
    more: { suites },
  };
}

/** Growth comes last, because it leaves gigabytes of garbage. */
const PARTS = [
  { names: GROUPS, measure: measureSuites },
  { names: ['log'], measure: measureLog },
  { names: LOAD_PARTS, measure: measureLoad },
  { names: ['ladder'], measure: measureLadder },
  { names: ['growth'], measure: measureGrowth },
];

await runBenchmark(COMMAND_LINE, async (options) => {
  const metrics = new Metrics();
  const reports: Report[] = [];
  for (const { names, measure } of PARTS) {
    const chosen = names.filter((name) => matchesFilter(options.only, name));
    if (chosen.length === 0) continue;
    const report = await measure(options, metrics);
    reports.push({ ...report, setup: `${chosen.join(', ')}: ${report.setup}` });
  }
  const peers = reports.find((report) => report.peers)?.peers;
  const report: Report = {
    setup: reports.map(({ setup }) => setup).join('\n'),
    ...(peers && { peers }),
    metrics,
    columns: reports.flatMap(({ columns = [] }) => columns),
    notes: reports.flatMap(({ notes = [] }) => notes),
    tables: reports.flatMap(({ tables = [] }) => tables),
    more: Object.assign({}, ...reports.map(({ more }) => more)),
  };
  publish(COMMAND_LINE, report, options);
});

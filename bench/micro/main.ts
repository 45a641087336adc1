/** `npm run bench -- micro`: individual components, compared with common alternatives. See `--help`. */
import { publish } from '../support/report.js';
import { printProgress, runBenchmark } from '../support/run.js';
import { COMMAND_LINE, type GROUPS } from './options.js';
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

await runBenchmark(COMMAND_LINE, async (options) => {
  const suites: Measured[] = [];
  for (const [group, makeAll] of Object.entries(MAKERS)) {
    if (!options.only.includes(group)) continue;
    for (const make of makeAll(options)) {
      const suite = make();
      const { name, item } = suite;
      printProgress(`${name}\n`);
      suites.push({ group, name, item, results: await runSuite(suite, options) });
    }
  }
  publish(
    COMMAND_LINE,
    {
      setup: `${options.seconds} s for each case`,
      notes: ['Less time is better. +/- is the 95 % confidence interval of the mean.'],
      tables: suites.map(({ name, item, results }) => ({ heading: name, rows: rowsOf(item, results) })),
      more: { suites },
    },
    options,
  );
});

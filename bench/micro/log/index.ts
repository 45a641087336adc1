/** Synced appends to the durable log, compared with plain writes. The disk dominates. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { countText, type Unit } from '../../support/format.js';
import type { Metrics } from '../../support/metrics.js';
import type { Report } from '../../support/report.js';
import { rotated } from '../../support/rounds.js';
import { printProgress } from '../../support/run.js';
import type { Options } from '../options.js';
import { type Batch, type Contestant, log, plain } from './contestants.js';

const DEPTH = 4;
const BATCHES: readonly Batch[] = [100, 4096].flatMap((entryBytes) =>
  [1, 16, 100].map((entries) => ({ entries, entryBytes })),
);

const MAKERS = [
  { name: 'plain', make: plain },
  { name: 'log', make: (folder: string, batch: Batch) => log(folder, batch, 1) },
  { name: 'log-deep', make: (folder: string, batch: Batch) => log(folder, batch, DEPTH) },
];

interface Measured {
  readonly perSecond: number;
  readonly p50Us: number;
  readonly p99Us: number;
}

async function measure({ depth, append }: Contestant, seconds: number): Promise<Measured> {
  // The first append creates the files and is not timed.
  await append();
  const times: number[] = [];
  const begin = performance.now();
  const until = begin + seconds * 1000;
  const lane = async () => {
    do {
      const from = performance.now();
      await append();
      times.push(performance.now() - from);
    } while (performance.now() < until);
  };
  await Promise.all(Array.from({ length: depth }, lane));
  const elapsed = (performance.now() - begin) / 1000;
  times.sort((a, b) => a - b);
  const quantileUs = (q: number) => 1000 * (times[Math.min(times.length - 1, Math.floor(q * times.length))] as number);
  return { perSecond: times.length / elapsed, p50Us: quantileUs(0.5), p99Us: quantileUs(0.99) };
}

async function measureBatch(metrics: Metrics, batch: Batch, round: number, { dir, seconds }: Options): Promise<void> {
  const { entries, entryBytes } = batch;
  const group = `Batches of ${entries} x ${entryBytes} B`;
  for (const { name, make } of rotated(MAKERS, round)) {
    const folder = mkdtempSync(join(dir, 'ringshard-bench-log-'));
    try {
      const contestant = await make(folder, batch);
      const { perSecond, p50Us, p99Us } = await measure(contestant, seconds).finally(() => contestant.close());
      const add = (quantity: string, label: string, unit: Unit, value: number) =>
        metrics.add({ id: `${entries}x${entryBytes}/${quantity}`, group, label, unit }, name, round, value);
      add('per-second', 'batches', 'per second', perSecond);
      add('p50', 'latency until synced, p50', 'us', p50Us);
      add('p99', 'p99', 'us', p99Us);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }
}

export async function measureLog(options: Options, metrics: Metrics): Promise<Report> {
  const { rounds, seconds, dir } = options;
  for (let round = 0; round < rounds; round++) {
    for (const batch of BATCHES) {
      await measureBatch(metrics, batch, round, options);
      printProgress('.');
    }
  }
  printProgress('\n');
  return {
    setup: `${countText(rounds, 'round')} of ${seconds} s each, in ${dir}; every batch is synced; a plain write is one write and one fdatasync of the same bytes`,
    columns: [
      { name: 'plain', title: 'plain write', role: 'peer' },
      { name: 'log', title: 'log', role: 'ours' },
      { name: 'log-deep', title: `log, ${DEPTH} at a time`, role: 'ours' },
    ],
  };
}

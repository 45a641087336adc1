/** `npm run bench:figures`: measures the headline figures, and writes the documents that show them. See `--help`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { countText } from '../support/format.js';
import { commitText, describeMachine } from '../support/machine.js';
import { Metrics } from '../support/metrics.js';
import { findPeers, needProgram, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { printProgress, runBenchmark } from '../support/run.js';
import { COLUMNS } from '../types/context.js';
import { documentsOf, README_TABLE } from './documents.js';
import { measureAll } from './measure.js';
import { type Measured, toStore } from './measured.js';
import { COMMAND_LINE, type Options } from './options.js';

const ROOT = new URL('../../', import.meta.url);
const MEASURED = 'bench/figures/measured.json';

const read = (path: string): string => readFileSync(new URL(path, ROOT), 'utf8');

function write(path: string, text: string): void {
  writeFileSync(new URL(path, ROOT), text);
  printProgress(`written: ${path}\n`);
}

async function measure(options: Options): Promise<void> {
  const { rounds, requests, keys, note, smoke } = options;
  if (!smoke) REDIS_AND_VALKEY.forEach(needProgram);
  const peers = findPeers(REDIS_AND_VALKEY);
  // Taken first: the checkout may change while the servers run.
  const commit = commitText() ?? 'unknown';
  const metrics = new Metrics();
  await measureAll({ options, metrics }, peers.redisPeers);
  const setup = `${countText(rounds, 'round')} of up to ${countText(requests, 'request')} after a warm-up; 1 shard`;
  publish(COMMAND_LINE, { setup, peers, metrics, columns: COLUMNS }, options);
  if (metrics.failures.length > 0) throw new Error('nothing is written, because not everything could be measured');
  if (smoke) return;
  const date = new Date().toISOString().slice(0, 10);
  const machine = describeMachine(peers.versions);
  const measured: Measured = {
    date,
    commit,
    machine,
    rounds,
    requests,
    keys,
    note,
    metrics: metrics.all().map(toStore),
  };
  // A list of samples takes one line.
  const json = JSON.stringify(measured, undefined, 1).replace(/\[[^[\]{}]*\]/g, (list) => list.replace(/\n */g, ''));
  write(MEASURED, `${json}\n`);
}

function writeDocuments(): void {
  const readme = read('README.md');
  for (const [path, text] of Object.entries(documentsOf(JSON.parse(read(MEASURED)), readme))) write(path, text);
  if (!README_TABLE.test(readme)) throw new Error('README.md has no lines <!-- figures --> and <!-- /figures -->');
}

await runBenchmark(COMMAND_LINE, async (options) => {
  if (!options.stored) await measure(options);
  if (!options.smoke) writeDocuments();
});

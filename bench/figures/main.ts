/** `npm run bench:figures`: measures the headline figures, and writes the documents that show them. See `--help`. */
import { countText } from '../support/format.js';
import { commitText, describeMachine } from '../support/machine.js';
import { Metrics } from '../support/metrics.js';
import { findPeers, needProgram, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { runBenchmark } from '../support/run.js';
import { COLUMNS } from '../types/context.js';
import { store, writeDocuments } from './files.js';
import { measureAll } from './measure.js';
import { toStore } from './measured.js';
import { COMMAND_LINE, type Options } from './options.js';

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
  const machine = describeMachine(peers.versions);
  store('measured', { commit, machine, rounds, requests, keys, note, metrics: metrics.all().map(toStore) });
}

await runBenchmark(COMMAND_LINE, async (options) => {
  if (!options.stored) await measure(options);
  if (!options.smoke) writeDocuments();
});

/** `npm run bench -- requests`: single commands, scripts, memory and start-up. See `--help`. */

import { COLUMNS } from '../support/contestants.js';
import { countText } from '../support/format.js';
import { Metrics } from '../support/metrics.js';
import { UsageError } from '../support/options.js';
import { findPeers, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { runBenchmark } from '../support/run.js';
import { measureAll } from './measure.js';
import { COMMAND_LINE } from './options.js';

await runBenchmark(COMMAND_LINE, async (options) => {
  const peers = findPeers(options.redis ? REDIS_AND_VALKEY : []);
  const metrics = new Metrics();
  await measureAll({ options, metrics }, peers.redisPeers);
  // A smoke run leaves out the cluster, and may be empty for that reason.
  if (metrics.isEmpty && !options.smoke) throw new UsageError('--rows selects nothing to measure');
  const hasOnlyPages = metrics.all().every(({ id }) => id.startsWith('sites/'));
  const size = hasOnlyPages ? '' : `of up to ${countText(options.requests, 'request')} `;
  const setup = metrics.all().every(({ unit }) => unit === 'bytes')
    ? countText(1, 'round')
    : `${countText(options.rounds, 'round')} ${size}after a warm-up`;
  publish(COMMAND_LINE, { setup, peers, metrics, columns: COLUMNS }, options);
});

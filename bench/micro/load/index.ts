/** The speed and accuracy of `ringshard load`. */

import { countText } from '../../support/format.js';
import { lengthText } from '../../support/load.js';
import type { Metrics } from '../../support/metrics.js';
import { matchesFilter, UsageError } from '../../support/options.js';
import { findPeers, REDIS_AND_VALKEY } from '../../support/peers.js';
import type { Report } from '../../support/report.js';
import { redisCommand, ringshardCommand, withServer } from '../../support/servers.js';
import type { Options } from '../options.js';
import { stallTable } from './report.js';
import { CONNECTIONS, casesOf, KEYS, measureSpeed, OURS, THEIRS, VALUE_BYTES } from './speed.js';
import { measureStall, type StallOutcome } from './stall.js';

const NOTES = [
  'Generator CPU time covers the whole process for redis-benchmark, and all threads after start-up and warm-up for ringshard load.',
  'Server CPU time is averaged over all requests, including the warm-up.',
  'Calculation: a request that arrives during a stall waits for the rest of it. An open loop measures from the intended send time; a closed loop sends nothing while it waits.',
];

export async function measureLoad(options: Options, metrics: Metrics): Promise<Report> {
  const { rounds, keys = KEYS, only } = options;
  const cases = casesOf(options);
  const isStallWanted = matchesFilter(only, 'load/stall');
  if (cases.length === 0 && !isStallWanted) throw new UsageError(`--only: there is no ${only.join(', ')}`);
  const peers = findPeers([...REDIS_AND_VALKEY, 'redis-benchmark']);
  // The generators are compared here, so one server is enough.
  const [peer] = peers.redisPeers;
  let stall: StallOutcome | undefined;
  if (cases.length > 0) {
    await withServer(peer ? redisCommand(peer) : ringshardCommand('ringshard', ['--shards', '1']), (server) =>
      measureSpeed(options, server, peers.versions['redis-benchmark'] !== undefined, metrics),
    );
  }
  if (isStallWanted) {
    await metrics.attempt('stall', async () => {
      stall = await measureStall(options.smoke);
    });
  }
  return {
    setup: `${countText(rounds, 'round')} on ${peer?.title ?? 'ringshard'}, ${lengthText(options)} (only ringshard load warms up); one thread, ${CONNECTIONS} connections, closed loop; ${countText(keys, 'key')} of 16 B, values of ${VALUE_BYTES} B`,
    peers,
    columns: [
      { name: THEIRS, title: THEIRS, role: 'peer' },
      { name: OURS, title: OURS, role: 'ours' },
    ],
    notes: NOTES,
    tables: stall === undefined ? [] : [stallTable(stall)],
    more: { stall },
  };
}

/** `npm run bench -- server`: compares ringshard with Redis and Valkey in one run. See `--help`. */

import { countText } from '../support/format.js';
import { Metrics } from '../support/metrics.js';
import { UsageError } from '../support/options.js';
import { findPeers, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { runBenchmark } from '../support/run.js';
import { judge, targetTable } from '../support/targets.js';
import { COLUMNS, type Context } from './context.js';
import { measureEviction } from './eviction.js';
import { measureExpiry } from './expiry.js';
import { Generator } from './generator/client.js';
import { measureHitRate } from './hit-rate.js';
import { measureManyKeys } from './many-keys.js';
import { measureMemory } from './memory.js';
import { COMMAND_LINE } from './options.js';
import { measureSlowCommand } from './slow-command.js';
import { measureStartup } from './startup.js';
import { TARGETS } from './targets.js';
import { measureThroughput } from './throughput.js';

const SECTIONS = [
  measureStartup,
  measureThroughput,
  measureSlowCommand,
  measureManyKeys,
  measureExpiry,
  measureMemory,
  measureEviction,
  measureHitRate,
];

await runBenchmark(COMMAND_LINE, async (options) => {
  const { rounds, seconds, requests, keys, servers, generator, redis } = options;
  const peers = findPeers([
    ...(redis ? REDIS_AND_VALKEY : []),
    ...(generator === 'own' ? [] : (['redis-benchmark'] as const)),
  ]);
  const metrics = new Metrics();
  const context: Context = {
    options,
    metrics,
    servers: [...peers.redisPeers.map(({ name }) => name), ...servers],
    hasRedisBenchmark: peers.versions['redis-benchmark'] !== undefined,
    generator: new Generator(),
    background: new Generator(),
  };
  for (const section of SECTIONS) await metrics.attempt(section.name, () => section(context));
  await Promise.all([context.generator.close(), context.background.close()]);
  if (metrics.isEmpty) throw new UsageError(`--only: there is no ${options.only.join(', ')}`);
  const length = requests === undefined ? `${seconds} s` : countText(requests, 'request');
  const targets = judge(metrics, TARGETS);
  publish(
    COMMAND_LINE,
    {
      setup: `${countText(rounds, 'round')}, throughput for ${length} each; ${countText(keys, 'key')} of 16 B, 50 connections`,
      peers,
      metrics,
      columns: COLUMNS,
      notes: [
        'auto and ring: how ringshard hands commands to its shards (--dispatch).',
        'own and redis-benchmark: the load generator used; own is the one built into this benchmark.',
      ],
      tables: [targetTable(targets)],
      more: { servers: context.servers, targets },
    },
    options,
  );
});

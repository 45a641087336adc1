/** `npm run bench -- types`: the data types against Redis and Valkey, and against their targets. See `--help`. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { COLUMNS, ourCommand } from '../support/contestants.js';
import { countText } from '../support/format.js';
import { Metrics } from '../support/metrics.js';
import { UsageError } from '../support/options.js';
import { findPeers, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { printProgress, runBenchmark } from '../support/run.js';
import { redisCommand } from '../support/servers.js';
import { judge, targetTable } from '../support/targets.js';
import { measureBloom } from './bloom.js';
import { CONNECTIONS } from './compare.js';
import type { Context } from './context.js';
import { measureDelete } from './delete.js';
import { measureJson } from './json.js';
import { measureJsonLong } from './json-long.js';
import { measureMemory } from './memory.js';
import { COMMAND_LINE, PARTS } from './options.js';
import { measureOrdered, measureQueue, measureRanges } from './ordered.js';
import { measureSave } from './save.js';
import { measureShards } from './shards.js';
import { targetsOf } from './targets.js';
import { measureCollections } from './throughput.js';

type Part = (typeof PARTS)[number];

const MEASURE: Readonly<Record<Part, (context: Context) => Promise<void>>> = {
  small: (context) => measureCollections(context, 'small'),
  large: (context) => measureCollections(context, 'large'),
  memory: (context) => measureMemory(context, 'memory'),
  delete: measureDelete,
  shards: measureShards,
  save: measureSave,
  'ordered-small': (context) => measureOrdered(context, 'ordered-small'),
  'ordered-large': (context) => measureOrdered(context, 'ordered-large'),
  ranges: measureRanges,
  queue: measureQueue,
  'ordered-memory': (context) => measureMemory(context, 'ordered-memory'),
  bloom: measureBloom,
  json: measureJson,
  'json-long': measureJsonLong,
};

const NOTES = [
  'Throughput: fields of 16 B, values and members of 64 B. All reads hit, HMGET reads 10 fields, HSET overwrites, SADD adds new members, and SPOP removes as many. GET reads as many strings as there are elements.',
  'Ordered types: pushed values of 64 B, other elements and members of 16 B, integer scores, stream entries of two fields. ZADD adds new members and ZPOPMIN removes as many; ZADD-update gives a member another score. LINDEX reads the middle hundredth of its list. Ten consumers hold the pending entries, read 100 at a time.',
  'Within a round the servers take turns, of some milliseconds each.',
  'Replies are compared byte by byte; those of SPOP by type and length; those of pushes, ZPOPMIN, ZINCRBY and XADD with a pattern.',
  'The floor (--floor) is a Node server that parses nothing and sends canned replies. Where the client limits it, no server can be faster in this benchmark.',
  'A baseline that does not choose shards by slot has both keys of about one COPY in four on the same shard.',
];

async function runPart(context: Context, part: Part): Promise<void> {
  const began = performance.now();
  printProgress(`${part} `);
  await context.metrics.attempt(part, () => MEASURE[part](context));
  printProgress(` ${Math.round((performance.now() - began) / 1000)} s\n`);
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { only, rounds, requests, shards } = options;
  const baseline = options.baseline === undefined ? undefined : resolve(options.baseline, 'dist/main.js');
  if (baseline !== undefined && !existsSync(baseline)) throw new UsageError(`--baseline: there is no ${baseline}`);
  const peers = findPeers(options.redis ? REDIS_AND_VALKEY : []);
  const contestants = [...peers.redisPeers.map((peer) => redisCommand(peer)), ourCommand(shards)];
  const metrics = new Metrics();
  for (const part of PARTS) if (only.includes(part)) await runPart({ options, metrics, contestants, baseline }, part);
  if (metrics.isEmpty) throw new UsageError('--only and --workloads select nothing to measure');
  const targets = judge(metrics, targetsOf(metrics));
  publish(
    COMMAND_LINE,
    {
      setup: `${countText(rounds, 'round')} (DEL: at most 3; long JSON commands: 2; memory and save: 1) of ${countText(requests, 'request')} (a fifth without a pipeline or over shards, a tenth with both and for the queue, three quarters for ordered types, 1/25 for ranges); ${CONNECTIONS} connections; ${countText(shards, 'shard')} unless stated otherwise`,
      peers,
      metrics,
      columns: COLUMNS,
      notes: NOTES,
      tables: [targetTable(targets.filter(({ figure }) => metrics.get(figure) !== undefined))],
      more: { targets },
    },
    options,
  );
});

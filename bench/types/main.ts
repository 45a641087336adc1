/** `npm run bench:types`: hashes and sets against Redis and against their targets. See `--help`. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { comparisonTables } from '../support/comparison.js';
import { countText } from '../support/format.js';
import { Metrics } from '../support/metrics.js';
import { UsageError } from '../support/options.js';
import { findPeers } from '../support/peers.js';
import { publish } from '../support/report.js';
import { printProgress, runBenchmark } from '../support/run.js';
import { redisCommand } from '../support/servers.js';
import { alignedTable } from '../support/table.js';
import { judge, targetTable } from '../support/targets.js';
import { CONNECTIONS } from './compare.js';
import { COLUMNS, type Context, ourCommand, PEER } from './context.js';
import { measureDelete } from './delete.js';
import { measureLong } from './long.js';
import { measureMemory } from './memory.js';
import { COMMAND_LINE, PARTS } from './options.js';
import { measureSave } from './save.js';
import { measureShards } from './shards.js';
import { targetsOf } from './targets.js';
import { measureCollections, measureStrings } from './throughput.js';

type Part = (typeof PARTS)[number];

const MEASURE: Readonly<Record<Part, (context: Context) => Promise<void>>> = {
  small: (context) => measureCollections(context, 'small'),
  large: (context) => measureCollections(context, 'large'),
  strings: measureStrings,
  memory: measureMemory,
  long: measureLong,
  delete: measureDelete,
  shards: measureShards,
  save: measureSave,
};

const NOTES = [
  'Throughput: fields of 16 B, values and members of 64 B. All reads hit, HMGET reads 10 fields, HSET overwrites, SADD adds new members, and SPOP removes as many. GET reads as many strings as there are elements.',
  'Replies are compared byte by byte; those of SPOP, HGETALL and SMEMBERS by type and length.',
  'A GET beside long commands is timed from when it was due, so its wait can span several of them.',
  'A baseline that does not choose shards by slot has both keys of about one COPY in four on the same shard.',
];

/** Measures a part and prints its tables as progress. */
async function runPart(context: Context, part: Part): Promise<void> {
  const { metrics } = context;
  const known = metrics.all().length;
  const began = performance.now();
  printProgress(`${part} `);
  await metrics.attempt(part, () => MEASURE[part](context));
  printProgress(` ${Math.round((performance.now() - began) / 1000)} s\n\n`);
  const added = metrics.all().slice(known);
  const targets = targetsOf(metrics).filter(({ figure }) => added.some(({ id }) => id === figure));
  if (targets.length === 0) return;
  for (const { heading, rows } of [...comparisonTables(added, COLUMNS), targetTable(judge(metrics, targets, PEER))]) {
    printProgress(`${heading}\n${alignedTable(rows)}\n\n`);
  }
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { only, rounds, requests, shards } = options;
  const baseline = options.baseline === undefined ? undefined : resolve(options.baseline, 'dist/main.js');
  if (baseline !== undefined && !existsSync(baseline)) throw new UsageError(`--baseline: there is no ${baseline}`);
  if (baseline === undefined && only.includes('strings')) printProgress('no --baseline: strings are not compared\n');
  const peers = findPeers(options.redis ? ['redis-server'] : []);
  const contestants = [...(peers.versions['redis-server'] === undefined ? [] : [redisCommand()]), ourCommand(shards)];
  const metrics = new Metrics();
  for (const part of PARTS) if (only.includes(part)) await runPart({ options, metrics, contestants, baseline }, part);
  const targets = judge(metrics, targetsOf(metrics), PEER);
  publish(
    COMMAND_LINE,
    {
      setup: `${countText(rounds, 'round')} (DEL: at most 3; memory and save: 1) of ${countText(requests, 'request')} (a tenth without a pipeline, a fifth over shards); ${CONNECTIONS} connections; ${countText(shards, 'shard')} unless stated otherwise`,
      peers,
      metrics,
      columns: COLUMNS,
      notes: NOTES,
      tables: [targetTable(targets)],
      more: { targets },
    },
    options,
  );
});

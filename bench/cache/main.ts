/**
 * `npm run bench -- cache`: hit ratios under eviction, on generated traces; a real cache; tags; hits of `cached()`. See
 * `--help`.
 */
import type { RedisPeer } from '../../test/support/installed.js';
import { UsageError } from '../support/options.js';
import { findPeers, REDIS_AND_VALKEY } from '../support/peers.js';
import { type JsonReport as Published, publish } from '../support/report.js';
import { printProgress, runBenchmark } from '../support/run.js';
import { type Comparison, compareAll, type Limits } from './compare.js';
import { bytesForItems, itemsHeld, peerWith, ringshardLimit, ringshardWith } from './contestants.js';
import { measureHits } from './hits.js';
import { measureNext } from './next.js';
import { COMMAND_LINE, type Options } from './options.js';
import { measureCurve } from './real/curve.js';
import { measureReal } from './real/measure.js';
import { comparisonRows } from './report.js';
import { measureTags } from './tags.js';
import { makeTraces, type Trace } from './traces.js';

/** A shard's minimum memory (machine/shard-memory.ts), plus headroom for the limit search. */
const LEAST_BYTES = 4.2 * 1024 ** 2;

/** The `--json` output. */
export interface JsonReport extends Published {
  readonly limits: Limits;
  readonly items: number;
  readonly comparisons: readonly Comparison[];
}

/**
 * Finds the memory limits and the cache size in items (the fuller peer's, or else ringshard's), which scales traces.
 */
async function findLimits(options: Options, peers: readonly RedisPeer[]): Promise<{ limits: Limits; items: number }> {
  const { value } = options;
  const memory = bytesForItems(options.items, value);
  printProgress(`calibrating memory limits\n`);
  if (peers.length === 0) {
    const items = await itemsHeld(ringshardWith(memory), 2 * options.items, value);
    return { limits: { memory, sameItems: memory, peers }, items };
  }
  const held = peers.map((peer) => itemsHeld(peerWith(peer, 'LRU', memory), options.items, value));
  const items = Math.max(...(await Promise.all(held)));
  return { limits: { memory, sameItems: await ringshardLimit(items, memory, value), peers }, items };
}

function notesOf({ memory, sameItems, peers }: Limits): string[] {
  const hasPeers = peers.length > 0;
  const mib = (bytes: number) => `${(bytes / 1024 ** 2).toFixed(2)} MiB`;
  const policies = 'allkeys-lru unless it says LFU';
  return [
    ...(hasPeers
      ? [
          `a: equal memory: maxmemory ${mib(memory)} (ringshard: 1 shard, ${policies}).`,
          `b: equal item count: the peers as in a, ringshard with ${mib(sameItems)} to match the fuller one; the exact policies hold ringshard's average count.`,
        ]
      : [
          `b: equal item count: ringshard with ${mib(memory)} (1 shard, ${policies}); the exact policies hold its average count.`,
        ]),
    `More is better. Bold: the best${hasPeers ? ' within a and within b' : ''}.`,
  ];
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { value, seed, smoke, only } = options;
  const peers = findPeers(REDIS_AND_VALKEY);
  if (options.hits || options.next) {
    publish(COMMAND_LINE, await (options.hits ? measureHits : measureNext)(options, peers), options);
    return;
  }
  if (options.real) {
    publish(
      { ...COMMAND_LINE, about: 'A full cache of pages in an open loop, at equal resident memory.' },
      await measureReal(options),
      options,
    );
    return;
  }
  if (options.curve) {
    publish({ ...COMMAND_LINE, about: 'Misses against resident memory.' }, await measureCurve(options), options);
    return;
  }
  if (options.tags) {
    publish(COMMAND_LINE, await measureTags(options, peers), options);
    return;
  }
  const least = Math.ceil(LEAST_BYTES / (value + 40) / 1000) * 1000;
  if (!smoke && options.items < least) {
    throw new UsageError(`--items must be ${least} or more: a shard needs 4 MiB`);
  }
  const { limits, items } = await findLimits(options, peers.redisPeers);
  const traces = makeTraces({ ...options, items }, only);
  const comparisons = await compareAll(traces, limits, value);
  const { keys, warmup } = traces[0] as Trace;
  const counts = [10 * items, keys.length - warmup, warmup].map((n) => n.toLocaleString('en-US'));
  publish(
    COMMAND_LINE,
    {
      setup: `a look-aside cache (GET, then SET on a miss), keys of 16 B, values of ${value} B; seed ${seed}; Zipf's law over ${counts[0]} keys; ${counts[1]} measured GETs per trace after ${counts[2]} warm-up GETs`,
      peers,
      notes: notesOf(limits),
      tables: [{ heading: 'Hit ratio (%)', rows: comparisonRows(comparisons) }],
      more: { limits, items, comparisons },
    },
    options,
  );
});

/** The command line of bench:cache. */
import { commandLine, type OptionsOf } from '../support/options.js';
import { traceNames } from './traces.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:cache',
    about:
      "Hit ratios of ringshard's eviction on generated traces, compared with the LRU and LFU of Redis and Valkey, and exact LRU and FIFO.",
    example: '--only loop --items 100000',
  },
  {
    items: {
      kind: 'whole',
      help: 'approximate cache size in Redis; determines the memory limit and trace lengths',
      default: 50_000,
      smoke: 4000,
    },
    /** Smoke runs use large values to fill a shard's minimum memory with fewer requests. */
    value: { kind: 'whole', value: '<bytes>', help: 'value size', default: 64, smoke: 1024 },
    warmup: {
      kind: 'number',
      value: '<items>',
      help: 'warm-up GETs, as a multiple of the cache size',
      default: 24,
      smoke: 3,
    },
    counted: {
      kind: 'number',
      value: '<items>',
      help: 'measured GETs, as a multiple of the cache size',
      default: 16,
      smoke: 2,
    },
    seed: { kind: 'whole', help: 'random seed for the traces', default: 1 },
    only: { kind: 'parts', help: 'traces, or parts of their names', of: traceNames() },
    real: {
      kind: 'flag',
      help: 'measure a real cache instead: misses, CPU time and latency at equal resident memory',
    },
    curve: { kind: 'flag', help: 'measure the misses of that cache instead, with limits up to --resident' },
    log: { kind: 'flag', help: 'with --real: all servers keep a log, which leaves out memcached' },
    values: {
      kind: 'text',
      value: '<directory>',
      help: 'with --real: files from which the values are cut, or "packages" for the JSON and HTML in node_modules',
    },
    resident: {
      kind: 'whole',
      value: '<MiB>',
      help: 'with --real: resident memory of each server',
      default: 512,
      smoke: 16,
    },
    rate: { kind: 'whole', help: 'with --real: lookups a second', default: 15_000, smoke: 2000 },
    slices: { kind: 'whole', help: 'with --real: turns of each server', default: 4, smoke: 1 },
    seconds: { kind: 'number', help: 'with --real: length of a turn', default: 5 },
    pacing: {
      kind: 'choice',
      help: 'with --real: how the generator waits',
      of: ['spin', 'sleep'],
      default: 'spin',
      smoke: 'sleep',
    },
    servers: { kind: 'names', help: 'with --real: the servers', of: ['redis', 'valkey', 'memcached', 'ringshard'] },
    baseline: { kind: 'text', value: '<directory>', help: 'with --real: another built checkout, as a further column' },
    tags: { kind: 'flag', help: 'measure tags instead: invalidation, memory and GET' },
    next: { kind: 'flag', help: 'measure a page of Next.js instead, with the server up, silent and down' },
    tagged: { kind: 'whole', help: 'with --tags: keys of the large tag', default: 1_000_000, smoke: 1000 },
    hits: { kind: 'flag', help: 'measure hits of cached() instead, from the server and from the local cache' },
    rounds: { kind: 'whole', help: 'with --tags, --hits or --next: repetitions', default: 3, smoke: 1 },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

/** The command line of bench:server. */
import { commandLine, type OptionsOf } from '../support/options.js';

/** The ringshard configurations to measure, by name. */
export const VARIANTS = {
  'auto-1': { title: 'auto, 1 shard', options: ['--shards', '1', '--dispatch', 'auto'] },
  'ring-1': { title: 'ring, 1 shard', options: ['--shards', '1', '--dispatch', 'ring'] },
  'auto-4': { title: 'auto, 4 shards', options: ['--shards', '4', '--dispatch', 'auto'] },
} as const;

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:server',
    about:
      'Compares ringshard with Redis and Valkey, and with its performance targets: throughput, CPU time, latency, memory, expiry, eviction and slow commands.',
    example: '--only throughput/get-64,memory --servers auto-1',
  },
  {
    rounds: { kind: 'whole', help: 'rounds over all servers', default: 5, smoke: 1 },
    seconds: {
      kind: 'number',
      value: '<seconds>',
      help: 'duration of one throughput measurement',
      default: 0.6,
      smoke: 0.05,
    },
    requests: { kind: 'whole', help: 'requests per throughput measurement; overrides --seconds' },
    keys: { kind: 'whole', help: 'number of 16-byte keys', default: 1_000_000, smoke: 5000 },
    only: {
      kind: 'parts',
      help: 'sections, or cases such as throughput/get-64',
      of: ['startup', 'throughput', 'slow-command', 'many-keys', 'expiry', 'memory', 'eviction'],
    },
    servers: { kind: 'names', help: "ringshard's variants: dispatch and shards", of: Object.keys(VARIANTS) },
    generator: {
      kind: 'choice',
      help: 'load generator for the throughput section',
      of: ['own', 'redis-benchmark', 'both'],
      default: 'both',
    },
    redis: { kind: 'unless', help: 'skip Redis and Valkey' },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

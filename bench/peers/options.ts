/** The command line of bench:peers. */
import { commandLine, type OptionsOf } from '../support/options.js';
import { NAMES } from './contestants.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:peers',
    about:
      'Compares ringshard with Redis, Valkey, memcached and etcd, if installed: throughput, latency, memory and slow commands under ringshard load.',
    example: '--servers redis,shards-1 --only mix/get-100/64 --html peers.html',
  },
  {
    rounds: { kind: 'whole', help: 'rounds over all servers', default: 5, smoke: 1 },
    seconds: {
      kind: 'number',
      value: '<seconds>',
      help: 'duration of one measurement at full speed',
      default: 0.5,
    },
    openSeconds: {
      kind: 'number',
      value: '<seconds>',
      help: 'duration of one measurement at a fixed rate',
      default: 2,
    },
    warmup: { kind: 'number', value: '<seconds>', help: 'warm-up before each measurement', default: 0.3 },
    keys: {
      kind: 'whole',
      help: 'number of 16-byte keys; a tenth as many for 16 KiB values',
      default: 100_000,
      smoke: 1000,
    },
    manyKeys: {
      kind: 'whole',
      help: 'number of keys in the slow and memory sections',
      default: 1_000_000,
      smoke: 2000,
    },
    rate: { kind: 'whole', help: 'requests per second of the open loop', default: 20_000, smoke: 500 },
    threads: { kind: 'whole', help: 'threads of the load generator', default: 1 },
    only: {
      kind: 'parts',
      help: 'sections, or cases such as mix/get-100/64',
      of: ['mix', 'open', 'slow', 'memory', 'etcd'],
    },
    servers: { kind: 'names', help: 'servers to measure, if installed', of: NAMES },
    html: { kind: 'text', value: '<file>', help: 'write an HTML report with charts' },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

/** The command line of bench:snapshot. */
import type { RedisPeer } from '../../test/support/installed.js';
import { commandLine, type OptionsOf } from '../support/options.js';
import { REDIS_AND_VALKEY } from '../support/peers.js';

const NAMES = ['ringshard', ...REDIS_AND_VALKEY];
/** A server's key in the samples. */
export type Name = 'ringshard' | RedisPeer['name'];

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:snapshot',
    about:
      'Client latency, memory use and duration of a save, and start-up time from the file, compared with Redis and Valkey. Also client latency while a new node catches up.',
    example: '--only stall,time --keys 100000',
  },
  {
    keys: { kind: 'whole', help: 'number of keys in the sections with client load', default: 1_000_000, smoke: 2000 },
    value: { kind: 'whole', value: '<bytes>', help: 'value size of those keys', default: 1000 },
    rate: {
      kind: 'whole',
      help: 'requests per second in the stall section, half GET and half SET',
      default: 10_000,
      smoke: 500,
    },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of that load', default: 15, smoke: 1 },
    small: {
      kind: 'whole',
      help: 'number of keys, with 64-byte values, in the time and start sections',
      default: 1_000_000,
      smoke: 2000,
    },
    rounds: { kind: 'whole', help: 'rounds of the time and start sections', default: 3, smoke: 1 },
    only: { kind: 'names', help: 'sections', of: ['stall', 'extra', 'time', 'start', 'join'] },
    servers: { kind: 'names', help: 'servers to measure, if installed', of: NAMES },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

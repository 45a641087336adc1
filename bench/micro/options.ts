/** The command line of bench:micro. */
import { tmpdir } from 'node:os';
import { commandLine, type OptionsOf } from '../support/options.js';

export const GROUPS = ['rings', 'framing', 'keyspace', 'allocator', 'hashing', 'histogram'] as const;
export const LOAD_PARTS = ['load/speed', 'load/stall'] as const;

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:micro',
    about:
      'Individual components, compared with common alternatives: ringbuf.js, redis-parser, a Map, and so on. ladder runs the same commands at each layer, and load checks the load generator.',
    example: '--only rings,framing --seconds 0.5',
  },
  {
    only: {
      kind: 'parts',
      help: 'components, or cases such as load/speed/get-p16',
      of: [...GROUPS, 'growth', 'log', 'ladder', ...LOAD_PARTS],
    },
    rounds: { kind: 'whole', help: 'rounds of log, ladder and load', default: 5, smoke: 1 },
    keys: {
      kind: 'whole',
      help: 'keys (default: 10,000,000 in growth, 1,000,000 in ladder, 100,000 in load)',
      smoke: 2000,
    },
    value: { kind: 'whole', value: '<bytes>', help: 'value size in growth', default: 64 },
    dir: { kind: 'text', value: '<folder>', help: 'a directory on the disk that log measures', default: tmpdir() },
    warmup: { kind: 'number', value: '<seconds>', help: 'warm-up of the clients in ladder and load', default: 0.5 },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of one measurement', default: 1, smoke: 0.01 },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

/** The command line of bench:micro. */
import { commandLine } from '../support/options.js';

export const GROUPS = ['rings', 'framing', 'keyspace', 'allocator', 'hashing', 'histogram'] as const;

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:micro',
    about: 'Individual components, compared with common alternatives: ringbuf.js, redis-parser, a Map, and so on.',
    example: '--only rings,framing --seconds 0.5',
  },
  {
    only: { kind: 'names', help: 'components', of: GROUPS },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of one measurement', default: 1, smoke: 0.01 },
  },
);

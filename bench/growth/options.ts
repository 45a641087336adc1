/** The command line of bench:growth. */
import { commandLine } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:growth',
    about:
      'Latency of each SET while the keyspace grows from empty, which exposes rehashing pauses. Compares the in-process engine with a Map.',
    example: '--keys 1000000',
  },
  {
    keys: { kind: 'whole', help: 'number of 16-byte keys, set one by one', default: 10_000_000, smoke: 10_000 },
    value: { kind: 'whole', value: '<bytes>', help: 'value size', default: 64 },
  },
);

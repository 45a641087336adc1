/** The command line of bench:tls. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:tls',
    about: 'Throughput and CPU time of GET and SET over TLS, compared with Redis and Valkey. Requires redis-benchmark.',
    example: '--rounds 3 --requests 400000',
  },
  {
    rounds: { kind: 'whole', help: 'rounds over both servers', default: 5, smoke: 1 },
    requests: {
      kind: 'whole',
      help: 'requests per measurement; a fifth as many at pipeline 1',
      default: 800_000,
      smoke: 3200,
    },
    keys: { kind: 'whole', help: 'number of 16-byte keys', default: 100_000, smoke: 1000 },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

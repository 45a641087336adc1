/** The command line of bench:clients. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:clients',
    about:
      'Measures pipelines that are written whole before any reply is read, and many new connections to a busy server. Compares with Redis and Valkey.',
    example: '--gets 200000 --rounds 1',
  },
  {
    gets: { kind: 'whole', help: 'GETs of 1 kB in one pipeline', default: 1_000_000, smoke: 2000 },
    pairs: { kind: 'whole', help: 'pairs of a SET and a GET of 10 kB in one pipeline', default: 20_000, smoke: 200 },
    clients: { kind: 'whole', help: 'clients that connect at once', default: 400, smoke: 20 },
    warmup: { kind: 'number', value: '<seconds>', help: 'load before they connect', default: 2, smoke: 0.05 },
    rounds: { kind: 'whole', help: 'rounds over all servers', default: 5, smoke: 1 },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

/** The command line of bench:embed. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:embed',
    about:
      'Start-up time of an embedded server and speed of its in-process client, compared with a spawned Redis or Valkey and ioredis. Also resets, and a test file with the drop-in client against ioredis-mock, which it installs in .cache.',
    example: '--rounds 3 --servers 5',
  },
  {
    rounds: { kind: 'whole', help: 'rounds, each in a fresh process', default: 7, smoke: 1 },
    servers: { kind: 'whole', help: 'servers side by side in one process', default: 20, smoke: 2 },
    calls: {
      kind: 'whole',
      help: 'GETs sent in batches of 1000; a tenth as many are sent sequentially',
      default: 100_000,
      smoke: 1000,
    },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

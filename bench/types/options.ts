/** The command line of bench:types. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const PARTS = ['small', 'large', 'strings', 'memory', 'long', 'delete', 'shards', 'save'] as const;

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:types',
    about:
      'Hashes and sets against redis-server and their targets: throughput on small keys and on one large key, memory, long commands, DEL, commands over several shards, and saves. Also strings against another build.',
    example: '--only small,strings --baseline ../previous-release',
  },
  {
    only: { kind: 'names', help: 'parts', of: PARTS },
    rounds: { kind: 'whole', help: 'rounds; delete has at most 3, memory and save have 1', default: 5, smoke: 1 },
    requests: { kind: 'whole', help: 'requests per run; a tenth without a pipeline', default: 200_000, smoke: 1000 },
    elements: {
      kind: 'whole',
      help: 'fields or members in a data set; delete takes 10 times as many, save 11 times',
      default: 1_000_000,
      smoke: 2000,
    },
    shards: { kind: 'whole', help: 'shards, except in the parts strings and shards', default: 1 },
    baseline: { kind: 'text', value: '<directory>', help: 'a built checkout to compare GET, SET and COPY with' },
    redis: { kind: 'unless', help: 'do not measure redis-server' },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

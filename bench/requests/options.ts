/** The command line of bench:requests. */
import { CASES } from '../figures/rows.js';
import { commandLine, type OptionsOf } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:requests',
    about:
      'The published rows of single commands and of memory, against Redis and Valkey. A smoke run leaves out the cluster.',
    example: '--rows log/SET-p1,16k --baseline ../ringshard-before',
  },
  {
    rows: { kind: 'parts', help: 'rows, or parts of their names', of: [...CASES, 'memory'] },
    rounds: { kind: 'whole', help: 'rounds; memory has one', default: 3, smoke: 1 },
    requests: { kind: 'whole', help: 'requests per run; fewer of the slow ones', default: 120_000, smoke: 200 },
    keys: {
      kind: 'whole',
      help: 'keys for the figures of memory, which also have four times as many',
      default: 1_000_000,
      smoke: 1000,
    },
    baseline: { kind: 'text', value: '<directory>', help: 'another built checkout, as a further column' },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

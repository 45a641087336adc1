/** The command line of bench:figures. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:figures',
    about:
      'The headline figures against Redis and Valkey. It stores them in bench/figures/measured.json, and writes docs/performance.md, its chart and the table in README.md from that. A smoke run leaves out the cluster, and writes nothing.',
    example: '--rounds 3 --baseline ../ringshard-before',
  },
  {
    rounds: { kind: 'whole', help: 'rounds; memory has one', default: 5, smoke: 1 },
    requests: { kind: 'whole', help: 'requests per run; fewer of the slow ones', default: 120_000, smoke: 200 },
    keys: {
      kind: 'whole',
      help: 'keys for the figures of memory, which also have four times as many',
      default: 1_000_000,
      smoke: 1000,
    },
    baseline: { kind: 'text', value: '<directory>', help: 'another built checkout, as a column on the terminal only' },
    stored: { kind: 'flag', help: 'measure nothing, and write the documents from the stored figures' },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

/** The command line of bench:figures. */
import { commandLine, type OptionsOf } from '../support/options.js';
import { ONE_NODE, PART_NAMES } from './parts.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:figures',
    about:
      'Runs the benchmarks behind the published figures, stores each part in bench/figures, and writes docs/performance.md, its charts and the table in README.md from those. A smoke run stores nothing. To try single rows, use bench:requests.',
    example: '--only real,real-log',
  },
  {
    only: { kind: 'names', help: 'parts', of: [ONE_NODE, ...PART_NAMES] },
    stored: { kind: 'flag', help: 'measure nothing, and write the documents from the stored figures' },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

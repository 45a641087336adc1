/** The command line of bench:log. */
import { tmpdir } from 'node:os';
import { commandLine, type OptionsOf } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:log',
    about:
      'Synced appends to the durable log, compared with a write and fdatasync of the same bytes. The disk dominates, so compare only within one run.',
    example: '--dir /var/lib --seconds 1',
  },
  {
    rounds: { kind: 'whole', help: 'rounds over all writers', default: 3, smoke: 1 },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of one measurement', default: 1, smoke: 0.05 },
    dir: { kind: 'text', value: '<folder>', help: 'a directory on the disk to measure', default: tmpdir() },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

/** The command line of bench:load. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:load',
    about:
      "Compares the speed of `ringshard load` with redis-benchmark on the same server, and checks that it reports a server's stalls.",
    example: '--only speed/get-p16 --rounds 3',
  },
  {
    rounds: { kind: 'whole', help: 'rounds over both programs', default: 7, smoke: 1 },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of one measurement', default: 1.5 },
    warmup: {
      kind: 'number',
      value: '<seconds>',
      help: 'warm-up of ringshard load before each measurement',
      default: 0.5,
    },
    keys: { kind: 'whole', help: 'number of 16-byte keys', default: 100_000, smoke: 1000 },
    only: { kind: 'parts', help: 'sections, or cases such as speed/get-p16', of: ['speed', 'stall'] },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

/** The command line of bench:ladder. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:ladder',
    about:
      'Runs the same GETs and SETs at each layer (engine, ring, sockets) to show where the time goes. Each layer is compared with the one that bounds it.',
    example: '--rounds 3 --keys 100000',
  },
  {
    rounds: { kind: 'whole', help: 'rounds over all layers', default: 5, smoke: 1 },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of one measurement', default: 0.5, smoke: 0.02 },
    keys: { kind: 'whole', help: 'number of 16-byte keys', default: 1_000_000, smoke: 2000 },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

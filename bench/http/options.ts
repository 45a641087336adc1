/** The command line of bench:http. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:http',
    about: 'Throughput and CPU time of GET over HTTP, compared with a bare node:http server that returns a constant.',
    example: '--rounds 3 --seconds 2',
  },
  {
    rounds: { kind: 'whole', help: 'rounds over both servers', default: 5, smoke: 1 },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of one measurement', default: 5 },
    warmup: { kind: 'number', value: '<seconds>', help: 'warm-up before each measurement', default: 2 },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

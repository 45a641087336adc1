/** The command line of bench:threads. */
import { commandLine } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:threads',
    about:
      'CPU time per GET by thread, with and without I/O threads and saturated, and the rate that this projects for more cores. Requires Linux and redis-benchmark.',
    example: '--chart docs/cores.svg',
  },
  {
    rounds: { kind: 'whole', help: 'rounds over all servers', default: 5, smoke: 1 },
    requests: { kind: 'whole', help: 'requests per measurement', default: 100_000, smoke: 2000 },
    chart: { kind: 'text', value: '<file>', help: 'writes the projection as an SVG chart' },
  },
);

/** The command line of bench:memcached. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const CASES = [
  { name: 'TCP, get and set, pipeline 1', scheme: 'memcached', args: ['--pipeline', '1'] },
  { name: 'TCP, get and set, pipeline 16', scheme: 'memcached', args: ['--pipeline', '16'] },
  { name: 'UDP, get, one at a time', scheme: 'memcached+udp', args: ['--workload', 'get', '--pipeline', '1'] },
] as const;

export type Case = (typeof CASES)[number];

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:memcached',
    about:
      'Throughput and CPU time of the memcached protocol over TCP and UDP under ringshard load, compared with single-threaded memcached.',
    example: '--only UDP --rounds 3',
  },
  {
    rounds: { kind: 'whole', help: 'rounds over both servers', default: 5, smoke: 1 },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of one measurement', default: 5 },
    warmup: { kind: 'number', value: '<seconds>', help: 'warm-up before each measurement', default: 1 },
    only: { kind: 'choice', value: '<protocol>', help: 'measure only this transport', of: ['TCP', 'UDP'] },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

/** The command line of bench:flows. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const SETUPS = ['plain', 'log', 'three'] as const;
export const WAYS = ['redis', 'tls', 'memcached', 'http', 'upstash', 'embedded', 'library'] as const;

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:flows',
    about:
      'CPU time of what programs do one request at a time, through each way in. It ends with the ten worst rows. Compares with Redis, Valkey and memcached.',
    example: '--setups log --ways redis,library --flows WATCH --small 40',
  },
  {
    setups: { kind: 'names', help: 'one node, one with a log, or three against one peer', of: SETUPS },
    ways: { kind: 'names', help: 'ways in', of: WAYS },
    flows: { kind: 'text', value: '<pattern>', help: 'only the flows whose names match this regular expression' },
    small: { kind: 'whole', value: '<bytes>', help: 'a small value', default: 170 },
    large: { kind: 'whole', value: '<bytes>', help: 'a large value', default: 70_000, smoke: 2000 },
    few: { kind: 'whole', help: 'elements of a small collection, or keys of a small request', default: 7 },
    many: { kind: 'whole', help: 'the same for a large one', default: 600, smoke: 20 },
    workers: { kind: 'whole', help: 'clients that each repeat the flow', default: 8, smoke: 1 },
    warmup: { kind: 'number', value: '<seconds>', help: 'of each flow, while V8 compiles', default: 2, smoke: 0.001 },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of one measurement', default: 0.25, smoke: 0.001 },
    rounds: { kind: 'whole', help: 'rounds over all servers', default: 3, smoke: 1 },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

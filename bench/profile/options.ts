/** The command line of bench:profile. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:profile',
    about: 'Profiles each ringshard thread under load with node --cpu-prof, to find hot spots.',
    example: '--workload set --pipeline 1 --top 10',
  },
  {
    workload: {
      kind: 'choice',
      help: 'client workload (keys runs GETs during a KEYS * loop)',
      of: ['get', 'set', 'keys'],
      default: 'get',
    },
    pipeline: { kind: 'whole', help: 'pipeline depth', default: 16 },
    connections: { kind: 'whole', help: 'connections', default: 50 },
    value: { kind: 'whole', value: '<bytes>', help: 'value size', default: 64 },
    keys: { kind: 'whole', help: 'number of 16-byte keys', default: 1_000_000, smoke: 2000 },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of the load', default: 5 },
    shards: { kind: 'whole', help: 'shards', default: 1 },
    dispatch: {
      kind: 'choice',
      help: 'how commands get to the shards',
      of: ['auto', 'ring', 'direct'],
      default: 'auto',
    },
    top: { kind: 'whole', help: 'functions to show per thread', default: 25 },
    interval: { kind: 'whole', value: '<us>', help: 'microseconds between two samples', default: 200 },
    out: { kind: 'text', value: '<folder>', help: 'keep the .cpuprofile files in this folder' },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

/** The command line of bench:pubsub. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:pubsub',
    about: 'PUBLISH to one and to many subscribers, compared with Redis and Valkey: throughput and CPU time.',
    example: '--rounds 3 --seconds 1 --relay',
  },
  {
    rounds: { kind: 'whole', help: 'rounds over all servers', default: 5, smoke: 1 },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of one measurement', default: 2, smoke: 0.2 },
    payload: { kind: 'whole', value: '<bytes>', help: 'message size', default: 64 },
    relay: { kind: 'flag', help: 'also measure a minimal Node server that parses nothing' },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

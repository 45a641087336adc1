/** The command line of bench:network. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:network',
    about:
      'Measures three nodes with delay between them: mixed requests on a shared connection, a rate limiter script and BullMQ, each as a share of plain SETs at the same place.',
    example: '--round-trips 20 --places follower --seconds 5',
  },
  {
    roundTrips: { kind: 'names', help: 'milliseconds from one node to another and back', of: ['2', '20'] },
    places: { kind: 'names', help: 'where the clients are', of: ['leader', 'follower', 'spread'] },
    loads: { kind: 'names', help: 'what to measure besides SET', of: ['mixed', 'limiter', 'BullMQ'] },
    clients: { kind: 'whole', help: 'callers, each with one request or job at a time', default: 30, smoke: 3 },
    rounds: { kind: 'whole', help: 'rounds over all rows', default: 1 },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of one measurement', default: 4, smoke: 0.1 },
    warmup: { kind: 'number', value: '<seconds>', help: 'warm-up before each measurement', default: 1.5, smoke: 0.05 },
    build: { kind: 'text', value: '<folder>', help: 'another built checkout to measure in place of this one' },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

/** The command line of bench:paxos. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:paxos',
    about:
      'Compares the leaderless database with the Raft database of the same three nodes: the outage after kill -9, locks per second, many clients on one key, and memory per key.',
    example: '--only locks,contention --rounds 3',
  },
  {
    only: { kind: 'names', of: ['locks', 'contention', 'memory', 'outage'], help: 'the parts to run' },
    rounds: { kind: 'whole', help: 'rounds over both databases', default: 5, smoke: 1 },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of one measurement', default: 2, smoke: 0.05 },
    warmup: { kind: 'number', value: '<seconds>', help: 'warm-up before each measurement', default: 0.5, smoke: 0.01 },
    kills: { kind: 'whole', help: 'nodes to kill; every other one is the Raft leader', default: 20, smoke: 1 },
    keys: { kind: 'whole', help: 'keys for the memory', default: 50_000, smoke: 500 },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

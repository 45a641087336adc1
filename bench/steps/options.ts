/** The command line of bench:steps. */
import { commandLine } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:steps',
    about:
      'CPU time of the longest uninterrupted step of a command with many keys, on each thread. Other clients wait that long. Linux only.',
    example: '--keys 1000000 --rounds 3 --only plain --commands MGET,MSET',
  },
  {
    keys: { kind: 'whole', help: 'keys per command', default: 100_000, smoke: 5000 },
    users: { kind: 'whole', help: 'users and clients of the setup `other`', default: 5000, smoke: 50 },
    rounds: { kind: 'whole', help: 'repetitions', default: 5, smoke: 1 },
    only: {
      kind: 'names',
      help: 'setups; other: ACL files, CLIENT KILL and JSON instead of the commands',
      of: ['plain', 'tracking', 'restricted', 'log', 'other'],
    },
    commands: {
      kind: 'names',
      help: 'commands',
      of: ['MSET', 'MGET', 'EXISTS', 'DEL', 'MSETNX', 'GETKEYS', 'DRYRUN', 'DELUSER', 'NUMSUB', 'INFO', 'SUBSCRIBE'],
    },
    shards: { kind: 'names', help: 'shard counts', of: ['1', '4'] },
  },
);

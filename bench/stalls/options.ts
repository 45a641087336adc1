/** The command line of bench:stalls. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const WORK: readonly string[] = [
  ...['idle', 'busy-core', 'KEYS', 'MGET', 'MSET-DEL', 'expiry', 'script'],
  ...['HGETALL', 'SMEMBERS', 'SUNIONSTORE', 'LRANGE', 'ZRANGEBYSCORE', 'SORT', 'ZUNIONSTORE'],
];
export const SETUPS: readonly string[] = ['plain', 'tracking', 'restricted', 'log', 'other'];

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:stalls',
    about:
      'How long GETs wait beside long commands, a script and mass expiry, against Redis and Valkey. On Linux, also the CPU time of the longest uninterrupted step on each thread.',
    example: '--rounds 3 --only KEYS,steps/plain --commands MGET,MSET',
  },
  {
    keys: { kind: 'whole', help: 'keys per command', default: 100_000, smoke: 5000 },
    users: { kind: 'whole', help: 'users and clients in steps/other', default: 5000, smoke: 50 },
    rounds: { kind: 'whole', help: 'repetitions', default: 5, smoke: 1 },
    elements: {
      kind: 'whole',
      help: 'in waits: elements of a long command, or keys that expire',
      default: 1_000_000,
      smoke: 2000,
    },
    seconds: {
      kind: 'number',
      value: '<seconds>',
      help: 'in waits: least duration of a loop',
      default: 1.5,
      smoke: 0.1,
    },
    redis: { kind: 'unless', help: 'skip Redis and Valkey' },
    only: {
      kind: 'parts',
      help: 'cases, or parts of their names (steps/other has ACL files, CLIENT KILL and HTTP)',
      of: [...WORK.map((name) => `waits/${name}`), ...SETUPS.map((name) => `steps/${name}`)],
    },
    commands: {
      kind: 'names',
      help: 'commands in steps',
      of: ['MSET', 'MGET', 'EXISTS', 'DEL', 'MSETNX', 'GETKEYS', 'DRYRUN', 'DELUSER', 'NUMSUB', 'INFO', 'SUBSCRIBE'],
    },
    shards: { kind: 'names', help: 'shard counts', of: ['1', '4'] },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

/** The command line of bench:cluster. */
import {
  DEPLOYS,
  FAR_READS,
  IDLE_ROWS,
  OVERLAP,
  REPLICATED_ROWS,
  SPLIT,
  STORAGE_KINDS,
  TAKEOVERS,
} from '../figures/rows.js';
import { commandLine, type OptionsOf } from '../support/options.js';

const PARTITIONED_PARTS = [
  'capacity',
  'scaling',
  'division',
  'forwarding',
  'guests',
  'move',
  'growth',
  'isolation',
] as const;
export const ISOLATION_ROWS = [
  'plain-get',
  'plain-set',
  'quiet-mget',
  'batch-10',
  'batch-100',
  'prefix-flush',
  'bottleneck',
] as const;
const LEADERLESS_PARTS = ['locks', 'contention', 'memory', 'outage'] as const;

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:cluster',
    about:
      'Compares quorum-synced writes on three nodes with etcd, synced writes on one node with Redis and Valkey, and leader reads with an unreplicated server. Also measures writes at a follower, and the write outage after the leader is killed. With --partitioned it measures a cluster of several groups instead, with --replicated three nodes against a Redis primary with two replicas, with --storage caches in memory and on disk, and with --leaderless that database against the Raft database.',
    example: '--rounds 3 --seconds 2 --fail-overs 10',
  },
  {
    sections: { kind: 'names', help: 'what to measure', of: ['clusters', 'single', 'fail-over'] },
    requests: {
      kind: 'whole',
      help: 'of --replicated, --storage and isolation: requests per run; fewer of the slow ones',
      default: 60_000,
      smoke: 200,
    },
    baseline: {
      kind: 'text',
      value: '<folder>',
      help: 'of fail-over, isolation, --replicated and --storage: another build to compare with',
    },
    rounds: { kind: 'whole', help: 'rounds over all servers', default: 5, smoke: 1 },
    seconds: { kind: 'number', value: '<seconds>', help: 'duration of one measurement', default: 3, smoke: 0.5 },
    warmup: { kind: 'number', value: '<seconds>', help: 'warm-up before each measurement', default: 1, smoke: 0.05 },
    failOvers: { kind: 'whole', help: 'number of times to kill the leader', default: 30, smoke: 1 },
    partitioned: {
      kind: 'flag',
      help: 'measure capacity, forwarding, moves, growth and isolation of a partitioned cluster',
    },
    only: {
      kind: 'names',
      of: [...PARTITIONED_PARTS, ...LEADERLESS_PARTS],
      help: 'parts of --partitioned, and from locks on of --leaderless',
    },
    movedKeys: { kind: 'whole', help: 'with --partitioned: keys to move under load', default: 1_000_000, smoke: 2000 },
    nodeMegabytes: {
      kind: 'whole',
      help: 'with --partitioned: data per node before one joins',
      default: 1000,
      smoke: 1,
    },
    replicated: { kind: 'flag', help: 'measure writes, reads at a follower and idle CPU, all with everysec' },
    cases: {
      kind: 'parts',
      help: 'with --replicated, --storage and isolation: only the cases whose names contain these',
      of: [
        ...REPLICATED_ROWS.map(({ workload }) => workload.name),
        ...[FAR_READS, ...IDLE_ROWS, ...TAKEOVERS, ...DEPLOYS, OVERLAP, SPLIT].map(({ id }) => id),
        ...STORAGE_KINDS.flatMap(({ id }) => [`${id}/lookups`, `${id}/SET`]),
        ...ISOLATION_ROWS,
      ],
    },
    storage: { kind: 'flag', help: 'measure full caches in memory and on disk, and the takeover of a lost node' },
    rate: { kind: 'whole', help: 'with --storage: lookups a second', default: 4000, smoke: 2000 },
    limit: { kind: 'whole', value: '<MiB>', help: 'with --storage: maxmemory of each node', default: 128, smoke: 32 },
    leaderless: { kind: 'flag', help: 'measure locks, many clients on one key, memory and outages in both databases' },
    kills: {
      kind: 'whole',
      help: 'with --leaderless: nodes to kill; every other one is the Raft leader',
      default: 20,
      smoke: 1,
    },
    keys: {
      kind: 'whole',
      help: 'with --leaderless: keys for the memory; of isolation: keys to flush',
      default: 50_000,
      smoke: 500,
    },
    etcd: { kind: 'unless', help: 'skip etcd' },
    redis: { kind: 'unless', help: 'skip Redis and Valkey' },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;

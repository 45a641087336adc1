/** The headline figures: what is measured, and what the documents call it. */

import { valueText } from '../support/requests.js';
import { type Data, SMALL_DATA } from '../support/throughput.js';
import { ALONE, EVALSHA, GET, MULTI, PIPELINED, SET, SINGLE, type Workload } from '../support/workloads.js';

/**
 * How the servers keep their data. `cluster` is three nodes against a single peer that syncs every write, and
 * `replicated` against a primary with two replicas, all of which sync once a second.
 */
export type Mode = 'plain' | 'log' | 'cluster' | 'replicated';

export interface Row {
  readonly title: string;
  readonly workload: Workload;
}

const row = (title: string, name: string, workload: Omit<Workload, 'name'>): Row => ({
  title,
  workload: { ...workload, name },
});

const FLOORED = { hasFloor: true };
const LPUSH = { commands: (key: () => string) => [['LPUSH', 'list', key()]], reply: /:\d+\r\n/ };
const SADD = { commands: (key: () => string) => [['SADD', 'set', key()]], reply: /:[01]\r\n/ };
const ZPOPMIN = {
  commands: () => [['ZPOPMIN', 'zset']],
  reply: /\*2\r\n\$\d+\r\nmember:\d+\r\n\$\d+\r\n\d+\r\n/,
  // The scores are out of step with the order of insertion.
  supply: (i: number) => ['ZADD', 'zset', `${(i * 7919) % 100_003}`, `member:${i}`],
};

/** Measured without and with a log. */
export const REQUEST_ROWS: readonly Row[] = [
  row('GET, one client', 'GET-c1', { ...GET, ...ALONE, ...FLOORED }),
  row('GET, 50 clients', 'GET-p1', { ...GET, ...SINGLE, ...FLOORED }),
  row('GET, 50 clients, pipeline 16', 'GET-p16', { ...GET, ...PIPELINED }),
  row('SET, one client', 'SET-c1', { ...SET, ...ALONE, ...FLOORED }),
  row('SET, 50 clients', 'SET-p1', { ...SET, ...SINGLE, ...FLOORED }),
  row('SET, 50 clients, pipeline 16', 'SET-p16', { ...SET, ...PIPELINED }),
  row('LPUSH on one key, 50 clients, pipeline 16', 'LPUSH-p16', { ...LPUSH, ...PIPELINED }),
  row('SADD on one key, 50 clients, pipeline 16', 'SADD-p16', { ...SADD, ...PIPELINED }),
  row('ZPOPMIN on one key, 50 clients, pipeline 16', 'ZPOPMIN-p16', { ...ZPOPMIN, ...PIPELINED }),
  row('EVALSHA, 50 clients', 'EVALSHA-p1', { ...EVALSHA, ...SINGLE }),
  row('EVALSHA, 50 clients, pipeline 16', 'EVALSHA-p16', { ...EVALSHA, ...PIPELINED }),
  row('MULTI, 50 clients, pipeline 16', 'MULTI-p16', MULTI),
];

export const LARGE_DATA: Data = { keys: 1000, value: valueText(16 * 1024) };
export const LARGEST_DATA: Data = { keys: 200, value: valueText(256 * 1024), warmingRounds: 15 };

const largeGet = ({ value }: Data, share: number) => {
  return { ...GET, ...SINGLE, ...FLOORED, share, reply: `$${value.length}\r\n${value}\r\n` };
};
const largeSet = ({ value }: Data, share: number) => {
  return { ...SET, ...SINGLE, ...FLOORED, share, commands: (key: () => string) => [['SET', key(), value]] };
};

/** The rows without a log, by the data that they run on. With a log, large values would measure the disk. */
export const PLAIN_RUNS: readonly { readonly data: Data; readonly rows: readonly Row[] }[] = [
  { data: SMALL_DATA, rows: REQUEST_ROWS },
  {
    data: LARGE_DATA,
    rows: [
      row('GET of 16 KiB, 50 clients', 'GET-16k', largeGet(LARGE_DATA, 1 / 10)),
      row('SET of 16 KiB, 50 clients', 'SET-16k', largeSet(LARGE_DATA, 1 / 10)),
    ],
  },
  { data: LARGEST_DATA, rows: [row('SET of 256 KiB, 50 clients', 'SET-256k', largeSet(LARGEST_DATA, 1 / 60))] },
];

export const FULL_MEBIBYTES = 100;
/** So many keys that nearly every SET adds one, and evicts another. */
export const FULL_DATA: Data = { keys: 1e9, value: valueText(1000) };
const FULL_SET = { ...largeSet(FULL_DATA, SINGLE.share), hasFloor: false, isFresh: true };

/** Measured without and with a log, on servers of their own. */
export const FULL_ROWS: readonly Row[] = [
  row('SET of 1 kB into a full cache, 50 clients', 'SET-full-p1', FULL_SET),
  row('SET of 1 kB into a full cache, pipeline 16', 'SET-full-p16', { ...FULL_SET, ...PIPELINED, share: 1 / 2 }),
];

export const ONE_NODE_MODES = ['plain', 'log'] as const;
export const ONE_NODE_ROWS: readonly Row[] = [...PLAIN_RUNS.flatMap(({ rows }) => rows), ...FULL_ROWS];

export const CLUSTER_ROWS: readonly Row[] = [
  row('SET, 50 clients', 'SET-p1', { ...SET, ...SINGLE, share: 1 / 15 }),
  row('SET, 50 clients, pipeline 16', 'SET-p16', { ...SET, ...PIPELINED, share: 1 / 2 }),
];

const WAIT = {
  commands: (key: () => string) => [...SET.commands(key), ['WAIT', '1', '0']],
  reply: /\+OK\r\n:[12]\r\n/,
};

/** By the node that the clients talk to, and by their data. */
export const REPLICATED_RUNS = [
  {
    role: 'follower',
    data: SMALL_DATA,
    rows: [
      row('GET at a follower, 50 clients', 'GET-p1', { ...GET, ...SINGLE, share: 1 / 2 }),
      row('GET at a follower, one client', 'GET-c1', { ...GET, ...ALONE }),
    ],
  },
  {
    role: 'leader',
    data: SMALL_DATA,
    rows: [
      row('SET, one client', 'SET-c1', { ...SET, ...ALONE, ...FLOORED }),
      row('SET, 50 clients', 'SET-p1', { ...SET, ...SINGLE, ...FLOORED, share: 1 / 2 }),
      row('SET, 50 clients; Redis with `WAIT 1`', 'WAIT-p1', { ...SET, ...SINGLE, forPeers: WAIT }),
      row('SET, 50 clients, pipeline 16', 'SET-p16', { ...SET, ...PIPELINED, share: 2 }),
      row('EVALSHA, 50 clients', 'EVALSHA-p1', { ...EVALSHA, ...SINGLE, share: 1 / 2 }),
      row('EVALSHA, 50 clients, pipeline 16', 'EVALSHA-p16', { ...EVALSHA, ...PIPELINED, share: 1 / 2 }),
    ],
  },
  {
    role: 'leader',
    data: LARGE_DATA,
    rows: [row('SET of 16 KiB, 50 clients', 'SET-16k', { ...largeSet(LARGE_DATA, 1 / 15), hasFloor: false })],
  },
] as const;

export const REPLICATED_ROWS: readonly Row[] = REPLICATED_RUNS.flatMap(({ rows }) => rows);

export const STORAGE_KINDS = [
  { id: 'memory-1', storage: 'memory', copies: 1, title: 'one copy in memory, against a Redis Cluster' },
  { id: 'memory-3', storage: 'memory', copies: 3, title: 'three copies in memory, against two replicas' },
  { id: 'disk-3', storage: 'disk', copies: 3, title: 'three copies on disk, against two replicas with logs' },
] as const;

export type StorageKind = (typeof STORAGE_KINDS)[number];

/** Measured at the leader of three copies. */
export const STORAGE_RUNS = [
  { data: SMALL_DATA, row: row('SET, 50 clients', 'SET-p1', { ...SET, ...SINGLE, share: 1 / 2 }) },
  { data: SMALL_DATA, row: row('SET, one client', 'SET-c1', { ...SET, ...ALONE, share: 1 / 100 }) },
  { data: SMALL_DATA, row: row('EVALSHA, 50 clients', 'EVALSHA-p1', { ...EVALSHA, ...SINGLE, share: 1 / 5 }) },
  {
    data: LARGE_DATA,
    row: row('SET of 16 KiB, 50 clients', 'SET-16k', { ...largeSet(LARGE_DATA, 1 / 15), hasFloor: false }),
  },
] as const;

export const TAKEOVERS = [
  { id: 'takeover/killed', title: 'a node is killed', signal: 'SIGKILL' },
  { id: 'takeover/silent', title: 'a node goes silent', signal: 'SIGSTOP' },
] as const;

/** `size` is that of all values, as a multiple of the three nodes' memory. */
export const DEPLOYS = [
  { id: 'deploy/half', title: 'half full', size: 0.5 },
  { id: 'deploy/full', title: 'full', size: 3 },
] as const;

export const OVERLAP = { id: 'overlap', requests: 100, roundTripsMs: [0, 20] } as const;

export const OVERLAP_ROWS = [
  { id: 'del', label: 'DELs' },
  { id: 'mget', label: 'MGETs of ten keys' },
  { id: 'set', label: 'SETs of 40 kB' },
  { id: 'invalidate', label: 'invalidations' },
  { id: 'mixed', label: 'invalidations, each followed by a GET' },
  { id: 'batch', label: 'split transactions of ten SETs' },
] as const;

export const SPLIT = { id: 'split', roundTripMs: 2 } as const;

const ALONE_AND_FAR = { clients: 1, isFar: true, isContended: false, unit: 'ms' } as const;
const MANY = { clients: 50, isFar: false, isContended: false, unit: 'per second' } as const;

export const SPLIT_ROWS = [
  { ...ALONE_AND_FAR, id: 'transfer', request: 'transfer', label: 'two GETs and two SETs, round trips of 2 ms: time' },
  { ...ALONE_AND_FAR, id: 'count', request: 'count', label: 'two INCRs, round trips of 2 ms: time' },
  { ...MANY, isFar: true, id: 'far', request: 'count', label: 'two INCRs, round trips of 2 ms, 50 clients' },
  { ...MANY, id: 'transfers', request: 'transfer', label: 'two GETs and two SETs, 50 clients' },
  { ...MANY, id: 'counts', request: 'count', label: 'two INCRs, 50 clients' },
  { ...MANY, isContended: true, id: 'contended', request: 'count', label: 'two INCRs, 50 clients on the same keys' },
  { ...MANY, unit: 'us', id: 'get', request: 'get', label: 'a plain GET: CPU time' },
  { ...MANY, unit: 'us', id: 'set', request: 'set', label: 'a plain SET: CPU time' },
  { ...MANY, unit: 'us', id: 'batch', request: 'batch', label: 'a transaction of 100 SETs: CPU time' },
] as const;

export const DEPLOY_FIGURES = [
  { id: 'failed', label: 'failed requests', unit: 'count', better: 'less' },
  { id: 'longest', label: 'the longest wait', unit: 'ms' },
  { id: 'kept', label: 'keys afterwards, against before', unit: 'percent' },
  { id: 'before', label: 'misses before', unit: 'percent', better: 'less' },
  { id: 'meanwhile', label: 'misses meanwhile', unit: 'percent', better: 'less' },
] as const;

export const FAR_READS = { id: 'far-reads', roundTripMs: 20, connections: 30, writesPerSecond: 1000 } as const;

/** With three replicas, each of four nodes is in three groups. */
export const IDLE_ROWS = [
  { id: 'idle-1', title: 'in one group', nodes: 3 },
  { id: 'idle-3', title: 'in three groups', nodes: 4 },
] as const;

/** The name under which a row is measured. Its metrics are this, a slash, and `per-second` or `cpu`. */
export const caseOf = (mode: Mode, { workload }: Row): string => `${mode}/${workload.name}`;

export const workloadsOf = (mode: Mode, rows: readonly Row[]): Workload[] =>
  rows.map((row) => ({ ...row.workload, name: caseOf(mode, row) }));

/** The rows of bench:requests, besides memory. */
export const CASES: readonly string[] = [
  ...workloadsOf('plain', ONE_NODE_ROWS),
  ...workloadsOf('log', [...REQUEST_ROWS, ...FULL_ROWS]),
  ...workloadsOf('cluster', CLUSTER_ROWS),
].map(({ name }) => name);

/** Memory is measured with these multiples of `--keys`. */
export const MEMORY_STEPS = [0, 1, 4] as const;

export const memoryIdOf = (mode: Mode, step: number): string => `memory/${mode}/${step}x`;

/** The rows and columns of the hits of `cached()`. */
export const HIT_CALLERS = [1, 50] as const;
export const HIT_PLACES = ['remote', 'local'] as const;

/** The memory limits of the curve of misses, as shares of `--resident`. */
export const CURVE_SHARES = [1 / 32, 1 / 16, 1 / 8, 1 / 4, 1 / 2, 3 / 4, 1] as const;
/** The curve's column for ringshard with values that it can compress. */
export const WITH_TEXT = 'ringshard-text';

/** The command line of bench:scripts, and the state that its parts share. */
import type { Metrics } from '../support/metrics.js';
import { commandLine, type OptionsOf } from '../support/options.js';
import type { ServerCommand } from '../support/servers.js';
import { LOGGED_REQUESTS, PLAIN_LUA, REQUESTS } from '../support/workloads.js';

export const PARTS = ['requests', 'lua', 'bullmq', 'first', 'long'] as const;
const ROWS = [...new Set([...LOGGED_REQUESTS, ...REQUESTS, ...PLAIN_LUA].map(({ name }) => name)), 'BullMQ'];

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:scripts',
    about:
      'Scripts and transactions against Redis, Valkey and their targets: EVALSHA and MULTI, plain Lua, BullMQ, the first EVAL of a process, and other clients beside a long script.',
    example: '--log --rows SET,EVALSHA --rounds 3 --requests 60000',
  },
  {
    only: { kind: 'names', help: 'parts', of: PARTS },
    rows: { kind: 'parts', help: 'only the rows whose names contain these', of: ROWS },
    rounds: { kind: 'whole', help: 'rounds', default: 5, smoke: 1 },
    requests: { kind: 'whole', help: 'requests per run; fewer of the slow ones', default: 200_000, smoke: 1000 },
    jobs: { kind: 'whole', help: 'BullMQ jobs per run', default: 20_000, smoke: 100 },
    shards: { kind: 'whole', help: 'shards; the part long has at least 2', default: 1 },
    log: { kind: 'flag', help: 'all servers keep a log and sync it once a second; this has its own rows and targets' },
    redis: { kind: 'unless', help: 'do not measure Redis and Valkey' },
  },
);

export interface Context {
  readonly options: OptionsOf<typeof COMMAND_LINE>;
  readonly metrics: Metrics;
  /** Redis and Valkey, if they are measured, and this build. */
  readonly contestants: readonly ServerCommand[];
}

/** What a measurement on running servers needs. bench:cluster has the same options. */
export interface Sizes {
  readonly options: Pick<Context['options'], 'rounds' | 'requests' | 'jobs'>;
  readonly metrics: Metrics;
}

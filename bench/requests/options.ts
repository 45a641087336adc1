/** The command line of bench:requests. */

import { PAGE_ROWS } from '../figures/pages.js';
import { CASES } from '../figures/rows.js';
import type { Metrics } from '../support/metrics.js';
import { commandLine, type OptionsOf } from '../support/options.js';
import { LUA_WORKLOADS } from './lua.js';

/** The published parts select rows by `plain`, `log`, `cluster`, `sites` and `memory`, so these names must contain none of those. */
const UNPUBLISHED = [...LUA_WORKLOADS.map(({ name }) => name), 'scripts/BullMQ', 'scripts/everysec-BullMQ', 'start'];

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:requests',
    about:
      'Single commands, pages, scripts, BullMQ, memory and start-up, against Redis and Valkey. A smoke run leaves out the cluster.',
    example: '--rows log/SET-p1,16k --baseline ../ringshard-before',
  },
  {
    rows: {
      kind: 'parts',
      help: 'rows, or parts of their names',
      of: [...CASES, ...PAGE_ROWS.map(({ id }) => id), 'memory', ...UNPUBLISHED],
    },
    rounds: { kind: 'whole', help: 'rounds; memory has one', default: 3, smoke: 1 },
    requests: { kind: 'whole', help: 'requests per run; fewer of the slow ones', default: 120_000, smoke: 200 },
    keys: {
      kind: 'whole',
      help: 'keys for the figures of memory, which also have four times as many',
      default: 1_000_000,
      smoke: 1000,
    },
    jobs: { kind: 'whole', help: 'BullMQ jobs per run', default: 20_000, smoke: 100 },
    shards: { kind: 'whole', help: 'shards, except in the cluster', default: 1 },
    redis: { kind: 'unless', help: 'skip Redis and Valkey' },
    baseline: { kind: 'text', value: '<directory>', help: 'another built checkout, as a further column' },
  },
);

export interface Run {
  readonly options: OptionsOf<typeof COMMAND_LINE>;
  readonly metrics: Metrics;
}

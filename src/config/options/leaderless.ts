/** Options for the leaderless database (docs/guide/leaderless.md). */

import { DATABASES_MAX } from '../../engine/layout/placement.js';
import { integer, memory } from '../types/number.js';
import { fileName } from '../types/text.js';
import { effective } from './option.js';

const MIB = 1024 ** 2;

/** The value of `leaderless-database` on a server without one. */
export const NO_DATABASE = -1;

export const LEADERLESS = {
  'leaderless-database': effective(integer(NO_DATABASE, DATABASES_MAX - 1), {
    default: NO_DATABASE,
    defaultText: 'none',
    summary: 'database whose keys are replicated by Paxos and never wait for an election; not 0, the same on all nodes',
  }),
  'leaderless-maxmemory': effective(memory(16 * MIB, 2048 * MIB), {
    default: 256 * MIB,
    summary: "memory for the leaderless database's keys, in addition to maxmemory",
  }),
  'leaderless-dirname': effective(fileName("leaderless-dirname can't be a path, just a dirname"), {
    default: 'leaderlessdir',
    summary: "directory of the leaderless database's files, in `dir`",
  }),
};

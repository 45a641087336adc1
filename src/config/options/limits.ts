/** Options that limit request sizes and per-client buffers. */

import { INT_MAX, integer, LONG_MAX, memory } from '../types/number.js';
import { type OutputLimits, outputLimits } from '../types/output-limits.js';
import { effective } from './option.js';

const MIB = 1024 ** 2;

/** Lower bound of `proto-max-args`: the server's own requests have up to this many arguments. */
const MIN_ARGS = 16;

/** Redis's defaults, except that normal clients are limited too. */
const OUTPUT_LIMITS: OutputLimits = {
  normal: { hardBytes: 1024 * MIB, softBytes: 256 * MIB, softSeconds: 60 },
  replica: { hardBytes: 256 * MIB, softBytes: 64 * MIB, softSeconds: 60 },
  pubsub: { hardBytes: 32 * MIB, softBytes: 8 * MIB, softSeconds: 60 },
};

export const LIMITS = {
  'proto-max-bulk-len': effective(memory(MIB), {
    default: 512 * MIB,
    summary: 'maximum size of a command argument',
    live: true,
  }),
  'proto-max-args': effective(integer(MIN_ARGS, INT_MAX), {
    default: INT_MAX,
    summary: 'maximum number of arguments of a command',
    unit: 'n',
  }),
  'client-query-buffer-limit': effective(memory(MIB), {
    default: 1024 * MIB,
    summary: 'maximum unprocessed input per client',
    live: true,
  }),
  'client-query-buffer-total': effective(memory(0), {
    default: 0,
    defaultText: '0, which means half of the memory that a full server leaves, from 8mb to 2gb',
    summary:
      'maximum unprocessed input of all clients that send without reading their replies, or behind a blocking command',
    live: true,
  }),
  'tracking-table-max-keys': effective(integer(0, LONG_MAX), {
    default: 1_000_000,
    summary: 'maximum keys remembered for CLIENT TRACKING; 0: the largest, 16 million',
    unit: 'n',
    live: true,
  }),
  'client-output-pause': effective(memory(1024), {
    default: MIB,
    summary: "size of unread replies at which a client's further requests wait; all clients share 8 times that",
  }),
  'client-output-buffer-limit': effective(outputLimits(), {
    default: OUTPUT_LIMITS,
    summary:
      'class, hard size, soft size, seconds: close a client whose unread replies exceed hard, or exceed soft for that long',
    live: true,
  }),
};

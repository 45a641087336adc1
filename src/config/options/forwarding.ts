/** Options for what a node of a partitioned cluster does with its clients' requests for other groups. */

import { boolean, oneOf } from '../types/text.js';
import { effective } from './option.js';

/** A client whose name begins with this gets an error, and never a miss, from a group that is down. */
export const STRICT_READS = 'strict-reads';

export const FORWARDING = {
  'cluster-cross-slot': effective(oneOf('refuse', 'split'), {
    default: 'refuse',
    summary: "split: a plain client's command, transaction or script over several slots runs step by step, under locks",
    live: true,
  }),
  'cluster-miss-when-down': effective(boolean(), {
    default: false,
    summary: "a plain client's read of keys whose group cannot be reached is a miss, not an error",
    live: true,
  }),
};

/** Options for what a node of a partitioned cluster does with its clients' requests for other groups. */

import { boolean, oneOf } from '../types/text.js';
import { effective } from './option.js';

/** A client whose name begins with this is exempt from `cluster-miss-when-down`. */
export const STRICT_READS = 'strict-reads';

export const FORWARDING = {
  'cluster-cross-slot': effective(oneOf('refuse', 'split'), {
    default: 'refuse',
    summary: "split: a plain client's transaction or script over several slots runs command by command, under locks",
    live: true,
  }),
  'cluster-cross-slot-strict': effective(boolean(), {
    default: false,
    summary: 'a split transaction or script that cannot be isolated gets an error',
    live: true,
  }),
  'cluster-keyspace-events': effective(oneOf('group', 'all'), {
    default: 'group',
    summary: "whose keyspace notifications a plain client gets: those of its node's group, or of all groups",
    live: true,
  }),
  'cluster-miss-when-down': effective(boolean(), {
    default: false,
    summary: "a plain client's read of keys whose group cannot be reached is a miss, not an error",
    live: true,
  }),
};

/** Redis's RDB and AOF options that have no counterpart here: accepted, without effect. */

import { INT_MAX, INT_MIN, integer, memory } from '../../types/number.js';
import { boolean, fileName, oneOf } from '../../types/text.js';
import { accepted } from '../option.js';

const MIB = 1024 ** 2;

export const PERSISTENCE = {
  rdbcompression: accepted(boolean(), true),
  rdbchecksum: accepted(boolean(), true, { fixed: true }),
  'rdb-del-sync-files': accepted(boolean(), false),
  'rdb-save-incremental-fsync': accepted(boolean(), true),
  'rdb-key-save-delay': accepted(integer(INT_MIN, INT_MAX), 0, { hidden: true }),
  'key-load-delay': accepted(integer(INT_MIN, INT_MAX), 0, { hidden: true }),
  'loading-process-events-interval-bytes': accepted(memory(1024, INT_MAX), 2 * MIB, { hidden: true }),
  'sanitize-dump-payload': accepted(oneOf('no', 'yes', 'clients'), 'no'),
  appendfilename: accepted(fileName("appendfilename can't be a path, just a filename"), 'appendonly.aof', {
    fixed: true,
  }),
  'no-appendfsync-on-rewrite': accepted(boolean(), false),
  'aof-load-truncated': accepted(boolean(), true),
  'aof-use-rdb-preamble': accepted(boolean(), true),
  'aof-timestamp-enabled': accepted(boolean(), false),
  'aof-rewrite-incremental-fsync': accepted(boolean(), true),
  'aof-disable-auto-gc': accepted(boolean(), false, { hidden: true }),
};

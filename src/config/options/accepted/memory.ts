/** Redis's encoding, lazy-free, defragmentation and eviction tuning options: accepted, without effect. */

import { INT_MAX, integer, LONG_MAX, type MemoryOrPercent, memory, memoryOrPercent } from '../../types/number.js';
import { boolean } from '../../types/text.js';
import { accepted, onlyDefault } from '../option.js';

const MIB = 1024 ** 2;
const NO_LIMIT: MemoryOrPercent = { bytes: 0 };

export const ENCODING = {
  'list-compress-depth': accepted(integer(0, INT_MAX), 0),
  'stream-node-max-bytes': accepted(memory(0), 4096),
  'maxmemory-samples': accepted(integer(1, INT_MAX), 5),
  'maxmemory-eviction-tenacity': accepted(integer(0, 100), 10),
  'maxmemory-clients': onlyDefault(
    memoryOrPercent(),
    NO_LIMIT,
    'limit the memory of clients with client-query-buffer-total and client-output-buffer-limit',
  ),
  'lfu-log-factor': accepted(integer(0, INT_MAX), 10),
  'lfu-decay-time': accepted(integer(0, INT_MAX), 1),
  'lazyfree-lazy-eviction': accepted(boolean(), false),
  'lazyfree-lazy-expire': accepted(boolean(), false),
  'lazyfree-lazy-server-del': accepted(boolean(), false),
  'lazyfree-lazy-user-del': accepted(boolean(), false),
  'lazyfree-lazy-user-flush': accepted(boolean(), false),
  'active-expire-effort': accepted(integer(1, 10), 1),
  activerehashing: accepted(boolean(), true),
  activedefrag: accepted(boolean(), false, {
    // Ignored at startup. CONFIG SET fails, as it does in a Redis built without defragmentation.
    refuse: (on, when) =>
      on && when === 'live' ? 'Active defragmentation cannot be enabled: there is none in this server' : undefined,
  }),
  'active-defrag-ignore-bytes': accepted(memory(1), 100 * MIB),
  'active-defrag-threshold-lower': accepted(integer(0, 1000), 10),
  'active-defrag-threshold-upper': accepted(integer(0, 1000), 100),
  'active-defrag-cycle-min': accepted(integer(1, 99), 1),
  'active-defrag-cycle-max': accepted(integer(1, 99), 25),
  'active-defrag-max-scan-fields': accepted(integer(1, LONG_MAX), 1000),
  'jemalloc-bg-thread': accepted(boolean(), true),
};

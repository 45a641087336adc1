/**
 * INFO memory. `used_memory` is the size of the data in all shards; Node's own memory counts as RSS overhead. The
 * `allocator_` fields describe the engine's allocator: allocated bytes, the pages that contain them, and resident
 * pages.
 */

import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import { memoryStats } from '../../../acceptor/stats/memory-stats.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import { sumOfShards } from '../../../acceptor/stats/sum-of-shards.js';
import { humanBytes } from '../../../base/human-bytes.js';
import { policyOf } from '../../../config/index.js';
import type { FunctionParts } from '../../transactions/functions/libraries.js';
import type { ScriptParts } from '../../transactions/scripts/scripts.js';
import type { Fields, Section } from './section.js';
import { percentage, ratio } from './units.js';

type Parts = Environment & RequestParts & StatsParts & ScriptParts & FunctionParts;

/** Job queues check `maxmemory_policy`, so it is that of their database. */
function fields(server: Parts, _asker?: unknown, _role?: unknown, database?: number): Fields {
  const { config, counters, scripts, libraries } = server;
  const { used, peak, resident, clients, pages: active, touched } = memoryStats(server);
  const sources = scripts.cache.bytes + libraries.bytes;
  const saved = sumOfShards(server, (exports) => exports.savedBytes());
  const { system } = server.sampler.memory;
  const { maxmemory, maxmemoryPolicy } = config.current;
  return {
    used_memory: used,
    used_memory_human: humanBytes(used),
    used_memory_rss: resident,
    used_memory_rss_human: humanBytes(resident),
    used_memory_peak: peak,
    used_memory_peak_human: humanBytes(peak),
    used_memory_peak_perc: percentage(used, peak),
    used_memory_overhead: clients,
    used_memory_startup: 0,
    used_memory_dataset: used,
    used_memory_dataset_perc: percentage(used, used),
    total_system_memory: system,
    total_system_memory_human: humanBytes(system),
    used_memory_lua: 0,
    used_memory_vm_eval: 0,
    used_memory_lua_human: humanBytes(0),
    used_memory_scripts_eval: scripts.cache.bytes,
    number_of_cached_scripts: scripts.cache.size,
    number_of_functions: libraries.functionCount,
    number_of_libraries: libraries.count,
    used_memory_vm_functions: 0,
    used_memory_vm_total: 0,
    used_memory_vm_total_human: humanBytes(0),
    used_memory_functions: libraries.bytes,
    used_memory_scripts: sources,
    used_memory_scripts_human: humanBytes(sources),
    maxmemory,
    maxmemory_human: humanBytes(maxmemory),
    maxmemory_policy: database === undefined ? maxmemoryPolicy : policyOf(config.current, database),
    allocator_allocated: used,
    allocator_active: active,
    allocator_resident: touched,
    allocator_frag_ratio: ratio(active, used),
    allocator_frag_bytes: active - used,
    allocator_rss_ratio: ratio(touched, active),
    allocator_rss_bytes: touched - active,
    rss_overhead_ratio: ratio(resident, touched),
    rss_overhead_bytes: resident - touched,
    mem_fragmentation_ratio: ratio(resident, used),
    mem_fragmentation_bytes: resident - used,
    mem_not_counted_for_evict: 0,
    mem_replication_backlog: 0,
    mem_total_replication_buffers: 0,
    mem_clients_slaves: 0,
    mem_clients_normal: clients,
    mem_cluster_links: 0,
    mem_aof_buffer: 0,
    mem_tags: sumOfShards(server, (exports) => exports.tagBytes()),
    mem_search_indexes: sumOfShards(server, (exports) => exports.indexBytes()),
    mem_plain_copies: sumOfShards(server, (exports) => exports.plainCopyBytes()),
    compressed_values: sumOfShards(server, (exports) => exports.compressedValues()),
    compression_saved_bytes: saved,
    compression_saved_human: humanBytes(saved),
    mem_allocator: 'ringshard',
    active_defrag_running: 0,
    lazyfree_pending_objects: sumOfShards(server, (exports) => exports.garbageKeys()),
    lazyfreed_objects: counters.totals().lazyFreed,
  };
}

export const MEMORY: Section<Parts> = { names: ['memory'], title: 'Memory', isDefault: true, fields };

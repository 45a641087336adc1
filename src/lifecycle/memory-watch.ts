/** Warnings about a full memory. Each function returns a check to call periodically. */
import { NO_MORE_MEMORY } from '../base/system/growing-memory.js';
import { databasesWithRules, formatMemory, shardCapacity } from '../config/index.js';
import { PAGE } from '../engine/layout/memory.js';
import type { ServerParts } from './wiring/index.js';

function remedyForCache(policy: string): string {
  if (policy.startsWith('allkeys')) return '';
  const first = policy === 'noeviction' ? "start with 'ringshard cache'" : 'give the keys an expiry';
  return `for a cache, ${first} or set maxmemory-policy allkeys-lru; otherwise `;
}

/** Names the remedy in the server log after the first refusal for memory, which cache libraries tend to swallow. */
export function watchRefusals({ config, log, stats }: ServerParts): () => void {
  let hasWarned = false;
  return () => {
    if (hasWarned || !stats.hasRefusedForMemory) return;
    hasWarned = true;
    const { maxmemory, maxmemoryPolicy } = config.current;
    const orOwn = databasesWithRules(config.current).length === 0 ? '' : ', except as INFO databases shows';
    log.warning(
      `A request was refused for lack of memory: maxmemory is ${formatMemory(maxmemory)}, and maxmemory-policy ` +
        `${maxmemoryPolicy}${orOwn}. Further refusals are not logged`,
      { action: `${remedyForCache(maxmemoryPolicy)}raise the limit, or store less` },
    );
  };
}

/** Explains in the server log why keys are evicted or writes refused when a memory could not grow. */
export function watchGrowth({ acceptor, log, ports }: ServerParts): () => void {
  let hasWarned = false;
  return () => {
    if (hasWarned || ![acceptor, ...ports].some(({ engine }) => engine.exports.refusedGrowths() !== 0)) return;
    hasWarned = true;
    log.warning(`Keys are evicted or writes refused whatever maxmemory says, because ${NO_MORE_MEMORY}`, {
      action: 'raise that limit (ulimit -d, vm.overcommit_ratio, the paging file of Windows), or lower maxmemory',
    });
  };
}

/** Parts of a shard's capacity: the warning comes above the first, and again only after a fall below the second. */
const FULL = 0.95;
const RELIEVED = 0.8;

/** Explains in the server log why a shard evicts or refuses writes although `maxmemory` is not reached. */
export function watchFullShards({ config, log, ports }: ServerParts): () => void {
  const warned = new Set<number>();
  return () => {
    const capacity = shardCapacity(config.current);
    if (ports.length === 1 || config.current.maxmemory <= capacity) return;
    for (const { shard, engine } of ports) {
      const part = ((engine.exports.usedPages() >>> 0) * PAGE) / capacity;
      if (part < RELIEVED) warned.delete(shard);
      if (part < FULL || warned.has(shard)) continue;
      warned.add(shard);
      log.warning(
        `Shard ${shard} is nearly full: beyond ${formatMemory(capacity)} in one shard, keys are evicted or writes ` +
          'refused, whatever maxmemory says. All keys with the same hash tag lie in one shard',
        { action: 'start with more --shards, or spread the keys over more hash tags' },
      );
    }
  };
}

/** Explains in the server log why a shard evicts or refuses writes although `maxmemory` is not reached. */
import type { Environment } from '../acceptor/environment.js';
import type { RequestParts } from '../acceptor/internal/parts.js';
import { formatMemory, shardCapacity } from '../config/index.js';
import { PAGE } from '../engine/layout/memory.js';

/** Parts of a shard's capacity: the warning comes above the first, and again only after a fall below the second. */
const FULL = 0.95;
const RELIEVED = 0.8;

/** Returns a check to call periodically. */
export function watchFullShards({ config, log, ports }: Environment & RequestParts): () => void {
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

/** Periodic checks of a server whose memory is full. Each function returns the check to call. */
import { performance } from 'node:perf_hooks';
import { formatMemory, shardCapacity } from '../config/index.js';
import { PAGE } from '../engine/layout/memory.js';
import { STAT_DIRTY, STAT_HITS, STAT_MISSES } from '../engine/layout/stats.js';
import type { ServerParts } from './wiring/index.js';

/** With fewer lookups since the last check, the server is not behind. */
const LOOKUPS_MIN = 500;
/** The main thread is saturated if it was this busy. It is then behind, from when WAITING_MIN requests wait at once. */
const BUSY = 0.9;
const WAITING_MIN = 32;
/** With so many, it is behind in any case: it waits for the shards' threads or for the log. */
const WAITING_MAX = 2048;
/** The size of a typical lookup. */
const REQUEST_BYTES = 64;

/** The requests that have been read but not answered, except those of clients that do not take their replies. */
function waitingRequests({ connections }: ServerParts['acceptor']): number {
  let requests = 0;
  for (const connection of connections) {
    if (connection?.output.isDrained !== true || connection.isAsleep) continue;
    requests += connection.dueReplies + (connection.input?.length ?? 0) / REQUEST_BYTES;
  }
  return requests;
}

/**
 * Tells the shards when readers wait, so that they compress less (engine/compression/serving.ts). A bulk load saturates
 * the server too, but wants all its keys kept.
 */
export function watchBacklog({ ports, counters, acceptor }: ServerParts): () => void {
  let last = { loop: performance.eventLoopUtilization(), lookups: 0, writes: 0 };
  /** The checks in a row that have found a backlog. One alone may follow a stall of the machine. */
  let backlogs = 0;
  const countLookups = (): number => counters.sum(STAT_HITS) + counters.sum(STAT_MISSES);
  const note = (hasBacklog: boolean): void => {
    backlogs = hasBacklog ? backlogs + 1 : 0;
    for (const { engine } of ports) engine.exports.setBehind(backlogs > 1);
  };
  // One iteration of the event loop reads all that was waiting in the kernel when it began.
  const afterIteration = (isSaturated: boolean): void => {
    const waiting = countLookups() - last.lookups + waitingRequests(acceptor);
    note(isSaturated ? backlogs > 1 || waiting >= WAITING_MIN : waiting >= WAITING_MAX);
  };
  return () => {
    const now = { loop: performance.eventLoopUtilization(), lookups: countLookups(), writes: counters.sum(STAT_DIRTY) };
    const writes = now.writes - last.writes;
    const isSaturated = performance.eventLoopUtilization(now.loop, last.loop).utilization >= BUSY;
    const hasReaders = now.lookups - last.lookups > (backlogs > 1 ? 0 : Math.max(LOOKUPS_MIN, writes));
    const isCompressing = ports.some(({ engine }) => engine.exports.isCompressing() !== 0);
    if (hasReaders && isCompressing) setImmediate(() => afterIteration(isSaturated));
    else note(false);
    last = now;
  };
}

/** Names the remedy in the server log after the first refusal for memory, which cache libraries tend to swallow. */
export function watchRefusals({ config, log, stats }: ServerParts): () => void {
  let hasWarned = false;
  return () => {
    if (hasWarned || !stats.hasRefusedForMemory) return;
    hasWarned = true;
    const { maxmemory, maxmemoryPolicy, databaseMaxmemory } = config.current;
    const limits = Object.keys(databaseMaxmemory).length === 0 ? 'maxmemory' : 'maxmemory or database-maxmemory';
    const forCache = maxmemoryPolicy.startsWith('allkeys')
      ? ''
      : "for a cache, start with 'ringshard cache' or set maxmemory-policy allkeys-lru; otherwise ";
    log.warning(
      `A request was refused for lack of memory: maxmemory is ${formatMemory(maxmemory)}, and maxmemory-policy ` +
        `${maxmemoryPolicy}. Further refusals are only counted, in INFO errorstats`,
      { action: `${forCache}raise ${limits}, or store less` },
    );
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

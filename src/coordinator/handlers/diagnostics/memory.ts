/** The MEMORY subcommands, except MEMORY USAGE, which the engine runs. */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { Lifecycle } from '../../../acceptor/lifecycle.js';
import { memoryStats } from '../../../acceptor/stats/memory-stats.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import { shardStats } from '../../../acceptor/stats/shard-stats.js';
import { PAGE } from '../../../engine/layout/memory.js';
import { Double, OK, type Value, Verbatim } from '../../../rings/messages/value.js';
import type { FunctionParts } from '../../transactions/functions/libraries.js';
import type { ScriptParts } from '../../transactions/scripts/scripts.js';

type Parts = Environment & Lifecycle & RequestParts & StatsParts & ScriptParts & FunctionParts;

function ratio(part: number, whole: number): number {
  return whole === 0 ? 0 : part / whole;
}

function rounded(value: number): Double {
  return new Double(Number(value.toFixed(4)));
}

/** Returns those of Redis's fields that have an equivalent here. */
function stats({ server }: CommandContext<Parts>): Answer {
  const { used, pages, touched, peak, resident, clients } = memoryStats(server);
  const keys = server.ports.reduce((sum, port) => sum + shardStats(port, server.config.current.databases).keys, 0);
  return new Map<Value, Value>([
    ['peak.allocated', peak],
    ['total.allocated', used],
    ['startup.allocated', 0],
    ['replication.backlog', 0],
    ['clients.slaves', 0],
    ['clients.normal', clients],
    ['cluster.links', 0],
    ['aof.buffer', 0],
    ['lua.caches', server.scripts.cache.bytes],
    ['functions.caches', server.libraries.bytes],
    ['overhead.total', clients],
    ['keys.count', keys],
    ['keys.bytes-per-key', Math.floor(ratio(used, keys))],
    ['dataset.bytes', used],
    ['dataset.percentage', rounded(used === 0 ? 0 : 100)],
    ['peak.percentage', rounded(ratio(used, peak) * 100)],
    ['allocator.allocated', used],
    ['allocator.active', pages],
    ['allocator.resident', touched],
    ['allocator-fragmentation.ratio', rounded(ratio(pages, used))],
    ['allocator-fragmentation.bytes', pages - used],
    ['allocator-rss.ratio', rounded(ratio(touched, pages))],
    ['allocator-rss.bytes', touched - pages],
    ['rss-overhead.ratio', rounded(ratio(resident, touched))],
    ['rss-overhead.bytes', resident - touched],
    ['fragmentation', rounded(ratio(resident, used))],
    ['fragmentation.bytes', resident - used],
  ]);
}

/** A line for each shard. */
function mallocStats({ server }: CommandContext<Parts>): Answer {
  const lines = server.ports.map(({ shard, residentPages, engine: { exports } }) => {
    const used = exports.usedBytes();
    const pages = exports.usedPages() >>> 0;
    return `shard ${shard}: ${used} bytes in use, in ${pages} pages of ${PAGE} bytes; ${residentPages} pages resident\n`;
  });
  return new Verbatim(lines.join(''));
}

/** MEMORY DOCTOR's thresholds in bytes: the least data (SMALL) and the least waste (MUCH) worth reporting on. */
const SMALL = 5 * 1024 * 1024;
const MUCH = 10 * 1024 * 1024;

function doctor({ server }: CommandContext<Parts>): Answer {
  const { used, pages, touched } = memoryStats(server);
  const spare = touched - pages;
  if (used < SMALL && spare < MUCH)
    return new Verbatim('There is next to no data in this server, so there is nothing to say.\n');
  const remarks: string[] = [];
  if (spare > used * 0.5 && spare > MUCH) {
    remarks.push(
      `The process keeps ${spare} bytes that had data once. New data goes there first. MEMORY PURGE gives them back where at least ` +
        'three quarters of what a shard has are free, and 64 MB.',
    );
  }
  if (pages > used * 1.4 && pages - used > MUCH) {
    remarks.push(
      `Pages are filled to ${Math.floor(ratio(used, pages) * 100)} percent. Shards move blocks together when they are ` +
        'idle: look again after a while.',
    );
  }
  if (remarks.length === 0) return new Verbatim('Nothing seems wrong with memory.\n');
  return new Verbatim(remarks.map((remark) => `* ${remark}\n`).join(''));
}

export const MEMORY_HANDLERS: Handlers<Parts> = {
  'memory|doctor': doctor,
  'memory|malloc-stats': mallocStats,
  'memory|purge': ({ server }) => server.purge().then(() => OK),
  'memory|stats': stats,
};

/** The first screen of docs/performance.md. It quotes the ratios of the sections, so the two cannot disagree. */
import { EXTSTORE } from '../disk/rows.js';
import { OURS } from '../support/contestants.js';
import { figureOf, type Stored } from './measured.js';
import type { PartName } from './parts.js';
import { ratioCell } from './tables.js';

const MISSING = '<missing>';

/** A point is left out unless all its figures are stored. */
export function summaryOf(stored: Stored): string {
  const x = (part: PartName, id: string, peer?: string): string =>
    ratioCell(figureOf(stored[part], id, OURS, peer)) || MISSING;
  return [
    `**[A full cache misses less.](#a-real-cache)** In the same memory, it has ${x('real-text', 'misses')} the misses of Redis or Valkey with values that
  compress, and ${x('real', 'misses')} with values that do not. It evicts large values first, so in that case it misses ${x('real', 'missed-bytes')} the bytes.`,
    `**[That costs CPU time and latency.](#a-real-cache)** Those two caches take ${x('real-text', 'cpu')} and ${x('real', 'cpu')} the CPU time, and their p99 is ${x('real-text', 'p99')}
  and ${x('real', 'p99')}. [A page of WordPress](#a-page-of-a-site) takes ${x('sites', 'sites/page')} the CPU time.`,
    `**[Pipelines keep up, and single requests are slower.](#one-node)** GET has ${x('requests', 'plain/GET-p16/per-second')} the throughput in pipelines of 16, and ${x('requests', 'plain/GET-p1/per-second')}
  without them.`,
    `**[A small server is large](#memory)**, because it includes Node.js. It takes ${x('memory', 'memory/plain/0x')} the memory when it is empty, and ${x('memory', 'memory/plain/4x')}
  with millions of small keys.`,
    `**[A disk cache](#the-disk-cache) extends the memory.** Against memcached with extstore, it has ${x('disk', 'random/misses', EXTSTORE)} the misses, for ${x('disk', 'random/cpu', EXTSTORE)} the
  CPU time and ${x('disk', 'random/resident', EXTSTORE)} the resident memory. With values that compress, it has ${x('disk', 'real/misses', EXTSTORE)} the misses.`,
    `**[Durable writes are slower.](#a-cache-on-three-nodes)** Three nodes that sync each write to a majority have ${x('storage', 'disk-3/SET-p1/per-second')} the SET throughput
  of Redis with asynchronous replicas, and ${x('storage', 'disk-3/SET-c1/per-second')} for a single client.`,
  ]
    .filter((point) => !point.includes(MISSING))
    .map((point) => `- ${point}`)
    .join('\n');
}

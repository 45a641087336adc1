/** What memory is used for, as INFO memory and MEMORY tell it. */

import { PAGE } from '../../engine/layout/memory.js';
import type { EngineExports } from '../../wasm/engine.js';
import type { RequestParts } from '../internal/parts.js';
import type { StatsParts } from './parts.js';

/** Bytes of all shards together. */
export interface MemoryStats {
  /** Blocks that are in use, the pages that these lie in, and those that the system does not have back. */
  readonly used: number;
  readonly pages: number;
  readonly touched: number;
  /** The most that was ever in use. */
  readonly peak: number;
  /** Of the process. */
  readonly resident: number;
  /** What clients' requests and replies take. */
  readonly clients: number;
}

export function memoryStats(server: RequestParts & StatsParts): MemoryStats {
  return {
    used: server.counters.usedBytes,
    pages: sumOfShards(server, (exports) => exports.usedPages()) * PAGE,
    touched: server.ports.reduce((total, { residentPages }) => total + residentPages, 0) * PAGE,
    peak: server.sampler.peakBytes,
    resident: process.memoryUsage.rss(),
    clients: server.clientMemory.current.total,
  };
}

/** A figure of all shards together. Engines give theirs as 32-bit words. */
export function sumOfShards({ ports }: RequestParts, of: (exports: EngineExports) => number): number {
  return ports.reduce((total, { engine }) => total + (of(engine.exports) >>> 0), 0);
}

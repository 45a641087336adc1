/** Memory statistics for INFO memory and the MEMORY command. */

import { PAGE } from '../../engine/layout/memory.js';
import type { RequestParts } from '../internal/parts.js';
import type { StatsParts } from './parts.js';
import { sumOfShards } from './sum-of-shards.js';

/** All values are bytes, for the whole node. Guests count with the size of their data. */
export interface MemoryStats {
  /** Allocated blocks, the pages that contain them, and the pages not returned to the OS. */
  readonly used: number;
  readonly pages: number;
  readonly touched: number;
  /** The peak of `used`. */
  readonly peak: number;
  /** The process's RSS. */
  readonly resident: number;
  /** Clients' request and reply buffers. */
  readonly clients: number;
}

export function memoryStats(server: RequestParts & StatsParts): MemoryStats {
  const { nodeBytes, guestBytes } = server.counters;
  return {
    used: nodeBytes,
    pages: sumOfShards(server, (exports) => exports.usedPages()) * PAGE + guestBytes,
    touched: server.ports.reduce((total, { residentPages }) => total + residentPages, 0) * PAGE + guestBytes,
    peak: server.sampler.peakBytes,
    resident: server.sampler.memory.resident,
    clients: server.clientMemory.current.total,
  };
}

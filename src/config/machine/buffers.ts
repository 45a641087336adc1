/** The sizes of buffers outside `maxmemory`. docs/reference/memory.md adds them up. */
import type { Machine } from './machine.js';

const MIB = 1024 ** 2;

/** The size of each of the log's buffers: its cache, its writes in flight, and what waits for other nodes. */
export function logBufferBytes(maxmemory: number): number {
  return Math.min(Math.max(Math.floor(maxmemory / 16 / MIB), 4), 64) * MIB;
}

/** Memory for the partly received requests of all clients together. */
export function requestBufferBytes({ memoryBytes }: Machine): number {
  return Math.max(Math.floor(memoryBytes / 32), 4 * MIB);
}

/** What `client-query-buffer-total 0` means, if a full server leaves `spareBytes` of the machine's memory. */
export function inputTotalBytes(spareBytes: number): number {
  return Math.min(Math.max(Math.floor(spareBytes / 2), 8 * MIB), 2048 * MIB);
}

/**
 * Asks a shard's thread to lend its memory to the acceptor. The request is a remote batch without a frame: the engine
 * stops before it, and the thread answers it with an empty reply record.
 */
import { BATCH_HEADER } from '../../engine/layout/batch.js';
import { writeRemoteBatch } from './frames.js';

export function writeLockRequest(exchange: number): Uint8Array {
  return writeRemoteBatch({ connection: 0, exchange, flags: 0, database: 0, protocol: 0 }, 0, 0, 0);
}

/** `batch` is the byte offset of a remote batch. */
export function isLockRequest(words: Uint32Array, batch: number): boolean {
  return words[(batch + BATCH_HEADER + 4) >> 2] === 0;
}

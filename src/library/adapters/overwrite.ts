/**
 * Replaces a value in two steps, so that the key is never missing, and a write that runs late is void: CACHE.LEASE WRITE
 * takes a turn, and CACHE.SET uses it. engine/type/cache/turns.ts has the server's side.
 */
import { performance } from 'node:perf_hooks';
import { storingWords, type Write } from '../embed/cache-backend.js';
import { isMistake, isRefusal } from '../embed/cache-errors.js';
import type { Send } from '../embed/cache-reads.js';
import type { Later } from './write-queue.js';

type Turn = [turn: number, ttlMs: number, token: string];

/** Resolves to false if a later change of the key has voided the write. `leaseMs` is how long a missing key waits for it. */
export async function overwrite(write: Write, leaseMs: number, later: Later, send: Send): Promise<boolean> {
  if (!isVoid(later)) {
    try {
      return await writeInTurn(write, leaseMs, later, send);
    } catch (error) {
      // The server gives no turn below feature level 11, for another type, or if the tags leave no room for its own.
      if (!isMistake(error)) throw error;
    }
    // A write that starts afresh would overtake the changes that were called after it.
    if (later.hasWrittenKey) return false;
    if (!isVoid(later)) return send(storingWords(write)).then(() => true);
  }
  // The old value may lack the tag that has been invalidated.
  if (!later.hasRemovedKey) await send(['UNLINK', write.key]);
  return false;
}

async function writeInTurn(write: Write, leaseMs: number, later: Later, send: Send): Promise<boolean> {
  const { key, tags } = write;
  for (;;) {
    const began = performance.now();
    const [turn, ttlMs, token] = (await send(['CACHE.LEASE', key, 'WRITE', `${leaseMs}`, ...tags])) as Turn;
    try {
      if ((await send(storingWords(write, ['LEASE', token, 'TURN', `${turn}`]))) !== null) return true;
    } catch (error) {
      // Readers of a missing key would wait for the end of its lease.
      if (isRefusal(error)) await send(['CACHE.RELEASE', key, token]).catch(() => {});
      throw error;
    }
    // The old value may have expired between the steps, and the turn with it. The server rounds its time.
    const hasExpired = ttlMs >= 0 && performance.now() - began + 1 >= ttlMs;
    if (!hasExpired || later.hasWrittenKey || isVoid(later)) return false;
  }
}

const isVoid = ({ hasRemovedKey, hasInvalidatedTag }: Later): boolean => hasRemovedKey || hasInvalidatedTag;

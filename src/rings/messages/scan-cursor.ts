/** Reads and writes the cursors of the engine's SCAN (engine/layout/cursor.ts). */
import { CURSOR_DEPTH_SHIFT, CURSOR_PREFIX_SHIFT, CURSOR_SHORT } from '../../engine/layout/cursor.js';
import { SHARDS_MAX } from '../../engine/layout/placement.js';

const DEPTH_UNIT = 2 ** CURSOR_DEPTH_SHIFT;
const PREFIX_UNIT = 2 ** CURSOR_PREFIX_SHIFT;

/** The shard to scan next. */
export function shardOfCursor(cursor: bigint): number {
  return Number(cursor & BigInt(SHARDS_MAX - 1));
}

/** The cursor that begins with the segment of a 32-bit hash. */
export function cursorAtHash(hash: number, shard = 0): number {
  return hash * PREFIX_UNIT + shard;
}

/** Begins with the first segment of shard 0, like 0, but its page never goes beyond that shard. */
export const SHARD_0_CURSOR: number = PREFIX_UNIT + CURSOR_SHORT * DEPTH_UNIT;

/** Takes a cursor of either form. */
export function longCursor(cursor: number): number {
  if (Math.floor((cursor % PREFIX_UNIT) / DEPTH_UNIT) !== CURSOR_SHORT) return cursor;
  const segment = Math.floor(cursor / PREFIX_UNIT);
  const depth = 31 - Math.clz32(segment);
  return cursorAtHash((segment - 2 ** depth) * 2 ** (32 - depth)) + depth * DEPTH_UNIT + (cursor % DEPTH_UNIT);
}

/** The shard has returned all keys with lower hashes. */
export function hashReached(cursor: number): number {
  return Math.floor(longCursor(cursor) / PREFIX_UNIT);
}

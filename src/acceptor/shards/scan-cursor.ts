/** A cursor of SCAN, which the engine makes (engine/command/scan.ts): its low bits are the number of the shard to ask next. */
const SHARD_MASK = 0x3fn;

export function shardOfCursor(cursor: bigint): number {
  return Number(cursor & SHARD_MASK);
}

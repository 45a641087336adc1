/** Decodes a SCAN cursor (engine/command/scan.ts). Its low bits name the shard to scan next. */
const SHARD_MASK = 0x3fn;

export function shardOfCursor(cursor: bigint): number {
  return Number(cursor & SHARD_MASK);
}

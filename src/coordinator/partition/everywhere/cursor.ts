/**
 * The cursor of a SCAN over all groups. From the lowest digit up, it has the pass (passes.ts), the number of shards of
 * the scanned node, and that node's long cursor (engine/layout/cursor.ts) without its unused bits. It has at most the 14
 * digits that Lua prints up to 2^15 index segments a node, and it always fits 64 bits.
 */
import { SHARDS_MAX } from '../../../engine/layout/placement.js';

export const PASS_IDS = 2 ** 18;
/** All of these cursors are at least this, and all of a node's own are below it. */
export const FIRST_CURSOR = 2n ** 44n;
const BUCKETS = 64n;
const PREFIX_BITS = 32n;

export interface Cursor {
  readonly pass: number;
  readonly shards: number;
  /** The node's cursor. */
  readonly inner: bigint;
}

export function encodeCursor({ pass, shards, inner }: Cursor): bigint {
  const depth = (inner >> 12n) & 31n;
  // A leading 1 marks how many bits of the prefix count.
  const segment = (1n << depth) | ((inner >> 17n) >> (PREFIX_BITS - depth));
  const position = (segment * BUCKETS + ((inner >> 6n) & 63n)) * BigInt(shards) + (inner & 63n);
  return FIRST_CURSOR + (position * BigInt(SHARDS_MAX) + BigInt(shards - 1)) * BigInt(PASS_IDS) + BigInt(pass);
}

/** Undefined for 0, and for other numbers that `encodeCursor` does not return. */
export function decodeCursor(cursor: bigint): Cursor | undefined {
  let rest = cursor - FIRST_CURSOR;
  const digit = (base: number | bigint): bigint => {
    const value = rest % BigInt(base);
    rest /= BigInt(base);
    return value;
  };
  const pass = Number(digit(PASS_IDS));
  const shards = Number(digit(SHARDS_MAX)) + 1;
  const shard = digit(shards);
  const bucket = digit(BUCKETS);
  if (rest <= 0n) return undefined;
  const depth = BigInt(rest.toString(2).length - 1);
  const prefix = (rest - (1n << depth)) << (PREFIX_BITS - depth);
  return { pass, shards, inner: shard | (bucket << 6n) | (depth << 12n) | (prefix << 17n) };
}

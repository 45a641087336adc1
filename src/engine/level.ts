/**
 * The feature level (src/config/commands/levels.ts) in the engine. With a log, a shard's level changes between two
 * entries, so a command may depend on it: all replicas, and every replay, then get the same result.
 */
import { state } from "./state";

/** Adds idempotent producers, MAXCOUNT and MAXSIZE, polygons, module values, and the weighing of spared entries. */
export const LEVEL_8: u32 = 8;
export const LEVEL_9: u32 = 9;
export const LEVEL_10: u32 = 10;
export const LEVEL_11: u32 = 11;

export function setLevel(level: u32): void {
  state().level = level;
}

/** Whether the features of `level` may be used. */
@inline
export function hasLevel(level: u32): bool {
  return state().level == 0 || level <= state().level;
}

/** The level that RESTORE needs for a type, numbered as in rdb.h. 1 for types that it refuses at every level. */
export function levelOfRdbType(type: u32): u32 {
  switch (type) {
    // Sets.
    case 2: case 11: case 20: case 34: case 35: return 2;
    // Hashes.
    case 4: case 9: case 13: case 16: case 22: case 23: case 24: case 25: case 29: case 31: return 2;
    // Lists.
    case 1: case 10: case 14: case 18: return 3;
    // Sorted sets.
    case 3: case 5: case 12: case 17: return 3;
    // Streams.
    case 15: case 19: case 21: case 26: case 27: return 3;
    // Module values.
    case 7: return LEVEL_8;
    default: return 1;
  }
}

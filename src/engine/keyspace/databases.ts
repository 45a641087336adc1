/**
 * Maps the logical databases that clients select to physical ones, each with its own index. A flush maps in a fresh
 * physical database; the old one becomes garbage and is freed in steps (flush.ts). Until then its items stay indexed,
 * so that expiry and eviction can still remove them.
 *
 *   map        logical 0 1 2 ...  ->  physical
 *   root.use   USE_FREE | USE_LIVE | USE_GARBAGE | USE_JOURNALED
 */
import { Root } from "../index/table";
import { DATABASES_MAX } from "../layout/placement";
import { EMPTY_DATABASE } from "../layout/wait";
import { DATABASE_COUNT, DATABASE_ENTRY, DATABASE_MAP, DATABASES, state } from "../state";
import { databaseOf } from "./item";

export const USE_FREE: u32 = 0;
export const USE_LIVE: u32 = 1;
export const USE_GARBAGE: u32 = 2;
/** Flushed, but a rollback may bring it back (unit/journal.ts). */
export const USE_JOURNALED: u32 = 3;

@inline
export function rootOf(physical: u32): Root {
  return changetype<Root>(DATABASES + physical * DATABASE_ENTRY);
}

@inline
export function physicalOf(logical: u32): u32 {
  return load<u8>(DATABASE_MAP + logical);
}

@inline
export function databaseRoot(item: usize): Root {
  return rootOf(databaseOf(item));
}

export function initDatabases(count: u32): void {
  state().databases = count;
  memory.fill(DATABASES, 0, DATABASE_COUNT * DATABASE_ENTRY);
  for (let i: u32 = 0; i < DATABASES_MAX; i++) {
    store<u8>(DATABASE_MAP + i, i);
    rootOf(i).use = USE_LIVE;
  }
  store<u8>(DATABASE_MAP + EMPTY_DATABASE, EMPTY_DATABASE);
  rootOf(EMPTY_DATABASE).use = USE_LIVE;
}

export function swap(a: u32, b: u32): void {
  const physical = physicalOf(a);
  store<u8>(DATABASE_MAP + a, physicalOf(b));
  store<u8>(DATABASE_MAP + b, physical);
}

/** Updates the garbage count after a key was removed from `root`. */
@inline
export function noteRemoved(root: Root): void {
  if (root.use == USE_GARBAGE) state().garbageKeys--;
}

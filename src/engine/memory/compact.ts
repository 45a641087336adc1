/**
 * Compaction: empties a size class's sparsest slab by moving its items to other slabs of the class, so that its pages
 * can be reused. Without it, memory would stay stuck in unused size classes when value sizes change.
 */
import { moveEntry } from "../eviction/queues";
import { relink } from "../expiry/wheel";
import { hashOf } from "../index/hash";
import { slotOf } from "../index/table";
import { databaseRoot } from "../keyspace/databases";
import { flagsOf, keyLength, keyOf, VOLATILE } from "../keyspace/item";
import { STAT_MOVED } from "../layout/stats";
import { CLASS_COUNT } from "../state";
import { count } from "../stats";
import { freshOf } from "./blocks";
import { addressOf, entryOf } from "./pages";
import { allocateBlock, freeBlock, ITEMS, setAside, SizeClass, sizeClass } from "./slab";

/** Slabs examined to find a sparse one. */
const SLABS_EXAMINED: u32 = 32;

/** Frees one slab. Returns false if no class has enough free blocks to absorb a slab's items. */
export function compactOne(): bool {
  let best: u32 = 0;
  let bestFree: u32 = 0;
  for (let i: u32 = 1; i < CLASS_COUNT; i++) {
    const k = sizeClass(ITEMS + i);
    if (k.partial == 0 || k.size == 0) continue;
    const freeBytes = k.free * k.size;
    // The other slabs have enough space if the class has more free blocks than one slab holds.
    if (k.free > k.capacity && freeBytes > bestFree) {
      best = i;
      bestFree = freeBytes;
    }
  }
  if (best == 0) return false;
  return empty(sizeClass(ITEMS + best), ITEMS + best);
}

function empty(k: SizeClass, c: u32): bool {
  const page = sparsest(k);
  if (page == 0) return false;
  const entry = entryOf(page);
  const used = load<u32>(entry) >> 16;
  const elsewhere = k.free - (k.capacity - used);
  if (elsewhere < used) return false;
  setAside(k, page);
  const start = addressOf(page);
  const end: usize = freshOf(page);
  for (let item = start; item < end; item += k.size) {
    if ((load<u32>(item) & 7) != 0) move(item, c, k.size);
  }
  return true;
}

function sparsest(k: SizeClass): u32 {
  let best: u32 = 0;
  let bestUsed: u32 = 0xffffffff;
  let page = k.partial;
  for (let i: u32 = 0; i < SLABS_EXAMINED && page != 0; i++) {
    const used = load<u32>(entryOf(page)) >> 16;
    if (used < bestUsed) {
      best = page;
      bestUsed = used;
    }
    page = load<u32>(entryOf(page), 12);
  }
  return best;
}

function move(item: usize, c: u32, size: u32): void {
  const to = allocateBlock(c, 0);
  assert(to != 0);
  const hash = hashOf(keyOf(item), keyLength(item));
  const slot = slotOf(databaseRoot(item), item, hash);
  memory.copy(to, item, size);
  store<u32>(slot, <u32>to);
  if ((flagsOf(to) & VOLATILE) != 0) relink(to);
  moveEntry(to);
  freeBlock(item);
  count(STAT_MOVED);
}

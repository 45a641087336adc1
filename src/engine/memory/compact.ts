/**
 * Compaction: empties a size class's sparsest slab by moving its blocks to other slabs of the class, so that its pages
 * can be reused. Without it, memory would stay stuck in unused size classes when value sizes change.
 */
import { moveBytes } from "../base/bytes";
import { noteMoved } from "../compression/candidates";
import { moveEntry } from "../eviction/queues";
import { keyWheel, relink } from "../expiry/wheel";
import { hashOf } from "../index/hash";
import { slotOf } from "../index/table";
import { databaseRoot } from "../keyspace/databases";
import { flagsOf, keyLength, keyOf, VOLATILE } from "../keyspace/item";
import { PAGE } from "../layout/memory";
import { STAT_MOVED } from "../layout/stats";
import { CLASS_COUNT, state } from "../state";
import { count } from "../stats";
import { nodeMoved } from "../value/nodes";
import { valueMoved } from "../value/value";
import { freshOf } from "./blocks";
import { isMovable } from "./node";
import { addressOf, entryOf } from "./pages";
import { allocateBlock, freeBlock, ITEMS, NODES, setAside, sizeClass, SizeClass } from "./slab";

/** Slabs examined to find a sparse one. */
const SLABS_EXAMINED: u32 = 32;

/** Whether over 1/`share` of the pages in use are free blocks. */
export function hasGaps(share: u32): bool {
  const s = state();
  return s.usedBytes / PAGE + s.lentPages < s.usedPages - s.usedPages / share;
}

/** Frees one slab. Returns false if no class has enough free blocks to absorb a slab's items. */
export function compactOne(): bool {
  return compactItems() || compactNodes(0);
}

/** Frees one slab of a class of nodes that has more than `spareSlabs` slabs' worth of unneeded blocks. */
export function compactNodes(spareSlabs: u32): bool {
  for (let c = NODES + CLASS_COUNT - 1; c > NODES; c--) {
    const k = sizeClass(c);
    if (k.free > k.capacity * (1 + spareSlabs) && empty(k, c)) return true;
  }
  return false;
}

function compactItems(): bool {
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
  const page = sparsest(k, c);
  if (page == 0) return false;
  const entry = entryOf(page);
  const used = load<u32>(entry) >> 16;
  const elsewhere = k.free - (k.capacity - used);
  if (elsewhere < used) return false;
  setAside(k, page);
  const start = addressOf(page);
  const end: usize = freshOf(page);
  for (let block = start; block < end; block += k.size) {
    if (!isInUse(block)) continue;
    const to = allocateBlock(c);
    assert(to != 0);
    moveBytes(to, block, k.size);
    if (c < NODES) itemMoved(block, to);
    else nodeMoved(block, to);
    freeBlock(block);
    count(STAT_MOVED);
  }
  return true;
}

function sparsest(k: SizeClass, c: u32): u32 {
  let best: u32 = 0;
  let bestUsed: u32 = 0xffffffff;
  let page = k.partial;
  for (let i: u32 = 0; i < SLABS_EXAMINED && page != 0; i++) {
    const used = load<u32>(entryOf(page)) >> 16;
    if (used < bestUsed && (c < NODES || areMovable(page, k.size))) {
      best = page;
      bestUsed = used;
    }
    page = load<u32>(entryOf(page), 12);
  }
  return best;
}

@inline
function isInUse(block: usize): bool {
  return (load<u32>(block) & 7) != 0;
}

function areMovable(page: u32, size: u32): bool {
  for (let node = addressOf(page); node < <usize>freshOf(page); node += size) {
    if (isInUse(node) && !isMovable(node)) return false;
  }
  return true;
}

function itemMoved(from: usize, to: usize): void {
  store<u32>(slotOf(databaseRoot(to), from, hashOf(keyOf(to), keyLength(to))), <u32>to);
  if ((flagsOf(to) & VOLATILE) != 0) relink(keyWheel(), to);
  valueMoved(to);
  moveEntry(to);
  noteMoved(to);
}

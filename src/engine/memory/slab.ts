/**
 * Blocks of up to 16 KiB, in slabs: up to eight pages that hold blocks of one size class. Three heaps share the pages:
 * ITEMS and NODES (memory/node.ts), whose blocks can be moved (memory/compact.ts), and WORK for everything else.
 *
 *   size classes   to 256 bytes in steps of 8; to 512 in steps of 16; 8 a doubling to 4 KiB; then DIVISIONS
 *
 *   page entry of a slab (memory/pages.ts)
 *     word 0   bits 0-3 KIND_SLAB, 4-11 class, 12-15 index of the page in its slab, 16-31 blocks in use (first page)
 *     first page    word 1 = list of free blocks   word 2, 3 = previous, next slab of the class with a free block
 *     second page   word 1 = first byte never handed out
 *
 *   free block     word 0 = 0 (never so in an item or node)   word 1 = next free block
 */
import { PAGE_SHIFT } from "../layout/memory";
import { CLASS_COUNT, CLASS_ENTRY, CLASSES, state } from "../state";
import { FOR_WORK } from "./margin";
import { addressOf, allocatePages, entryOf, freePages, hasPages, KIND_RUN, KIND_SLAB, pageOf } from "./pages";

export const SLAB_PAGES: u32 = 8;
export const SLAB_SIZE: u32 = SLAB_PAGES << PAGE_SHIFT;
export const SLAB_BLOCK_MAX: u32 = SLAB_SIZE / 2;
const FINE_MAX: u32 = 256;
const MEDIUM_MAX: u32 = 512;
const STEP_MAX: u32 = 4096;
const LAST_FINE: u32 = FINE_MAX / 8;
const FIRST_STEPPED: u32 = LAST_FINE + (MEDIUM_MAX - FINE_MAX) / 16 + 1;
const FIRST_DIVIDED: u32 = FIRST_STEPPED + 24;
/**
 * The classes above STEP_MAX, each as two hexadecimal digits: the pages of a slab, and its blocks. Eight pages alone
 * would leave steps of up to a half. No slab is longer, because compaction yields runs of only that length.
 */
const DIVISIONS: usize = memory.data<u8>([0x87, 0x86, 0x85, 0x74, 0x84, 0x73, 0x83, 0x62, 0x72, 0x82]);

/** In place of a list link: the slab is being emptied (memory/compact.ts). */
const ASIDE: u32 = 0xffffffff;

/** Added to a class number: the heap it belongs to. */
export const ITEMS: u32 = 0;
export const WORK: u32 = CLASS_COUNT;
export const NODES: u32 = 2 * CLASS_COUNT;

@unmanaged
export class SizeClass {
  size: u32;
  capacity: u32;
  /** First page of the slab that allocations use, or 0. */
  current: u32;
  /** Page of the first slab, other than the current one, that has a free block. */
  partial: u32;
  /** Free blocks in all slabs of the class. */
  free: u32;
  /** Pages of a slab. */
  pages: u32;
}

@inline
export function sizeClass(index: u32): SizeClass {
  return changetype<SizeClass>(CLASSES + index * CLASS_ENTRY);
}

export function initSlabs(): void {
  assert(sizeOfClass(CLASS_COUNT - 1) == SLAB_BLOCK_MAX);
  for (let heap: u32 = 0; heap <= NODES; heap += CLASS_COUNT) {
    for (let i: u32 = 1; i < CLASS_COUNT; i++) {
      const c = sizeClass(heap + i);
      c.pages = pagesOfClass(i);
      c.size = sizeOfClass(i);
      c.capacity = (c.pages << PAGE_SHIFT) / c.size;
      c.current = 0;
      c.partial = 0;
      c.free = 0;
    }
  }
}

function divisionOf(index: u32): u32 {
  return load<u8>(DIVISIONS + index - FIRST_DIVIDED);
}

function pagesOfClass(index: u32): u32 {
  return index < FIRST_DIVIDED ? SLAB_PAGES : divisionOf(index) >> 4;
}

function sizeOfClass(index: u32): u32 {
  if (index <= LAST_FINE) return index * 8;
  if (index < FIRST_STEPPED) return FINE_MAX + (index - LAST_FINE) * 16;
  if (index < FIRST_DIVIDED) {
    const step = index - FIRST_STEPPED;
    const base = MEDIUM_MAX << (step >> 3);
    return base + (base >> 3) * ((step & 7) + 1);
  }
  return ((pagesOfClass(index) << PAGE_SHIFT) / (divisionOf(index) & 15)) & ~7;
}

/** Class of a block of `size` bytes, 0 < size <= SLAB_BLOCK_MAX. */
@inline
export function classOf(size: u32): u32 {
  if (size <= FINE_MAX) return size <= 16 ? 2 : (size + 7) >> 3;
  return largeClassOf(size);
}

function largeClassOf(size: u32): u32 {
  if (size <= MEDIUM_MAX) return LAST_FINE + ((size - FINE_MAX + 15) >> 4);
  if (size <= STEP_MAX) {
    const log = 31 - clz<u32>(size - 1);
    return FIRST_STEPPED + (log - 9) * 8 + (((size - 1) >> (log - 3)) & 7);
  }
  let c = FIRST_DIVIDED;
  while (sizeClass(c).size < size) c++;
  return c;
}

/** Whether a block of this class can be allocated with usage staying within the limit. */
@inline
export function available(c: u32): bool {
  const s = state();
  // Without headroom (commit.ts), only a spare slab ensures that a block of another class can be allocated too.
  return (sizeClass(c).free != 0 && s.usedPages <= s.limitPages && !s.lacksHeadroom) || hasPages(sizeClass(c).pages);
}

/** A new slab may use the reserve and the margin. */
export function allocateBlock(c: u32): usize {
  const k = sizeClass(c);
  let page = k.current;
  if (page != 0) {
    const entry = entryOf(page);
    const head = load<u32>(entry, 4);
    if (head != 0) {
      store<u32>(entry, load<u32>(head, 4), 4);
      return taken(k, entry, head);
    }
    const fresh = load<u32>(entry, PAGE_ENTRY_NEXT + 4);
    if (fresh + k.size <= addressOf(page + k.pages)) {
      store<u32>(entry, fresh + k.size, PAGE_ENTRY_NEXT + 4);
      return taken(k, entry, fresh);
    }
  }
  page = k.partial;
  if (page != 0) {
    leaveList(k, page);
  } else {
    page = newSlab(c);
    if (page == 0) return 0;
  }
  k.current = page;
  return allocateBlock(c);
}

@inline
function taken(k: SizeClass, entry: usize, block: usize): usize {
  store<u32>(entry, load<u32>(entry) + 0x10000);
  k.free--;
  state().usedBytes += k.size;
  return block;
}

export function freeBlock(block: usize): void {
  let page = pageOf(block);
  const word = load<u32>(entryOf(page));
  page -= (word >> 12) & 15;
  const c = (word >> 4) & 255;
  const k = sizeClass(c);
  const entry = entryOf(page);
  store<u32>(block, 0);
  store<u32>(block, load<u32>(entry, 4), 4);
  store<u32>(entry, block, 4);
  const first = load<u32>(entry) - 0x10000;
  store<u32>(entry, first);
  state().usedBytes -= k.size;
  const used = first >> 16;
  if (load<u32>(entry, 8) == ASIDE) {
    if (used == 0) {
      k.free += k.capacity;
      release(k, page);
    }
    return;
  }
  k.free++;
  if (page == k.current) {
    // Keep an empty current slab for reuse, unless usage is over the limit, where writes are refused.
    if (used == 0 && state().usedPages > state().limitPages) releaseCurrent(k);
    return;
  }
  if (used == 0) {
    leaveList(k, page);
    release(k, page);
  } else if (used == k.capacity - 1) {
    joinList(k, page);
  }
}

/** Excludes a slab from allocation. Its free blocks no longer count. */
export function setAside(k: SizeClass, page: u32): void {
  leaveList(k, page);
  const used = load<u32>(entryOf(page)) >> 16;
  k.free -= k.capacity - used;
  store<u32>(entryOf(page), ASIDE, 8);
}

/** Allocated size of a slab block. */
@inline
export function blockSize(block: usize): u32 {
  return sizeClass((load<u32>(entryOf(pageOf(block))) >> 4) & 255).size;
}

function newSlab(c: u32): u32 {
  const k = sizeClass(c);
  const start = allocatePages(k.pages, FOR_WORK);
  if (start == 0) return 0;
  const page = pageOf(start);
  for (let i: u32 = 0; i < k.pages; i++) store<u32>(entryOf(page + i), KIND_SLAB | (c << 4) | (i << 12));
  const entry = entryOf(page);
  store<u32>(entry, 0, 4);
  store<u32>(entry, 0, 8);
  store<u32>(entry, start, PAGE_ENTRY_NEXT + 4);
  k.free += k.capacity;
  return page;
}

function release(k: SizeClass, page: u32): void {
  k.free -= k.capacity;
  for (let i: u32 = 1; i < k.pages; i++) store<u32>(entryOf(page + i), 0);
  store<u32>(entryOf(page), KIND_RUN | (k.pages << 4));
  freePages(addressOf(page));
}

function releaseCurrent(k: SizeClass): void {
  const page = k.current;
  k.current = 0;
  release(k, page);
}

/** Frees current slabs that are empty. Returns false if there were none. */
export function releaseIdle(): bool {
  let released = false;
  for (let heap: u32 = 0; heap <= NODES; heap += CLASS_COUNT) {
    for (let i: u32 = 1; i < CLASS_COUNT; i++) {
      const k = sizeClass(heap + i);
      if (k.current == 0 || load<u32>(entryOf(k.current)) >> 16 != 0) continue;
      releaseCurrent(k);
      released = true;
    }
  }
  return released;
}

function joinList(k: SizeClass, page: u32): void {
  const entry = entryOf(page);
  store<u32>(entry, 0, 8);
  store<u32>(entry, k.partial, 12);
  if (k.partial != 0) store<u32>(entryOf(k.partial), page, 8);
  k.partial = page;
}

function leaveList(k: SizeClass, page: u32): void {
  const entry = entryOf(page);
  const previous = load<u32>(entry, 8);
  const next = load<u32>(entry, 12);
  if (next != 0) store<u32>(entryOf(next), previous, 8);
  if (previous != 0) store<u32>(entryOf(previous), next, 12);
  else k.partial = next;
}

const PAGE_ENTRY_NEXT: usize = 16;

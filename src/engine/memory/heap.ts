/** The allocator: blocks up to 16 KiB come from slabs, larger ones are page runs. */
import { PAGE, PAGE_SHIFT } from "../layout/memory";
import { state } from "../state";
import { FOR_WORK } from "./margin";
import { ITEM_RUN } from "./blocks";
import { commitHeap, FIRST_PAGE } from "./commit";
import { mostPages } from "./grant";
import { noteRunSize } from "./largest";
import {
  allocatePages, entryOf, extendPages, freePages, hasPages, KIND_MASK, KIND_RUN, kindOf, numberOf, pageOf,
} from "./pages";
import {
  allocateBlock, available, blockSize, classOf, freeBlock, ITEMS, SLAB_BLOCK_MAX, WORK,
} from "./slab";

@inline
function pagesFor(size: u32): u32 {
  return (size >> PAGE_SHIFT) + <u32>((size & (PAGE - 1)) != 0);
}

/**
 * Allocates an item; 0 if even the reserve and the margin are spent. `makeSpace` (eviction/reclaim.ts) enforces the limit.
 * The item may be of another size class than the one for which that has found a block, or follow some steps later.
 */
@inline
export function allocateItem(size: u32): usize {
  return size <= SLAB_BLOCK_MAX ? allocateBlock(ITEMS + classOf(size)) : allocateItemRun(size);
}

/** A block for work in progress, which may use the reserve; 0 when even that is spent. */
@inline
export function allocateWork(size: u32): usize {
  return size <= SLAB_BLOCK_MAX ? allocateBlock(WORK + classOf(size)) : allocateRun(size, FOR_WORK);
}

export function allocateRun(size: u32, extra: u32): usize {
  const pages = pagesFor(size);
  const address = allocatePages(pages, extra);
  if (address == 0) return 0;
  state().usedBytes += pages << PAGE_SHIFT;
  noteRunSize(size);
  return address;
}

function allocateItemRun(size: u32): usize {
  const address = allocateRun(size, FOR_WORK);
  if (address != 0) store<u32>(entryOf(pageOf(address)), ITEM_RUN, 4);
  return address;
}

export function free(block: usize): void {
  const word = load<u32>(entryOf(pageOf(block)));
  if ((word & KIND_MASK) == KIND_RUN) {
    state().usedBytes -= (word >> 4) << PAGE_SHIFT;
    // Clear ITEM_RUN: the next run at this page may be no item.
    store<u32>(entryOf(pageOf(block)), 0, 4);
    freePages(block);
  } else {
    freeBlock(block);
  }
}

/** A block's actual size. */
export function sizeOf(block: usize): u32 {
  const word = load<u32>(entryOf(pageOf(block)));
  return (word & KIND_MASK) == KIND_RUN ? (word >> 4) << PAGE_SHIFT : blockSize(block);
}

/** Grows a block in place; false if it is part of a slab or the following pages are taken. */
export function extend(block: usize, size: u32): bool {
  if (kindOf(pageOf(block)) != KIND_RUN) return false;
  const pages = pagesFor(size);
  const more = pages - numberOf(pageOf(block));
  if (!extendPages(block, pages)) return false;
  state().usedBytes += more << PAGE_SHIFT;
  return true;
}

/** Whether a block of this size would fit into an empty heap. */
export function canEverAllocate(size: u32): bool {
  return pagesFor(size) <= mostPages() && commitHeap(FIRST_PAGE + pagesFor(size));
}

/** Whether an item of this size can be allocated now. */
@inline
export function canAllocate(size: u32): bool {
  if (size <= SLAB_BLOCK_MAX) return available(ITEMS + classOf(size));
  return hasPages(pagesFor(size));
}

/**
 * A FIFO queue of items, in linked pages. Freeing an item leaves a stale entry. An entry is valid only if it points to
 * a live item with the same 3-bit tag. A freed block is soon used again, and a false match would evict its new item early.
 * So the tag changes only six times along the queue, and entries with the same tag are close to each other.
 * Only in a queue that has just grown severalfold do the oldest entries repeat the tags of newer ones.
 *
 *   entry   bits 3-31 address of the item (blocks are aligned to 8), bits 0-2 tag
 *   page    u32 next page | u16 first entry | u16 end of entries | entries
 */
import { PAGE } from "../layout/memory";
import { allocateRun, free } from "../memory/heap";
import { FOR_WORK } from "../memory/margin";

const ENTRIES: u32 = 8;
const ENTRIES_MAX: u32 = (PAGE - 8) / 4;
const TAGS_IN_USE: u32 = 6;
const TAG_OF_PHASE: u32 = 29;

@unmanaged
export class Fifo {
  head: u32;
  tail: u32;
  /** Entries, including stale ones. */
  length: u32;
  /** The top three bits are the tag of new entries. */
  phase: u32;
  /** Live items, and their bytes. */
  live: u32;
  bytes: u64;
}

/** The tag for an entry that is about to be added. */
@inline
export function nextTag(queue: Fifo): u32 {
  queue.phase += (TAGS_IN_USE << TAG_OF_PHASE) / max(queue.length, TAGS_IN_USE);
  return queue.phase >> TAG_OF_PHASE;
}

/** Adds an entry; false when there is no page for it. */
export function push(queue: Fifo, entry: u32): bool {
  let page: usize = queue.tail;
  if (page == 0 || load<u16>(page, 6) == ENTRIES_MAX) {
    const fresh = allocateRun(PAGE, FOR_WORK);
    if (fresh == 0) return false;
    store<u32>(fresh, 0);
    store<u32>(fresh, 0, 4);
    if (page == 0) queue.head = fresh;
    else store<u32>(page, fresh);
    queue.tail = fresh;
    page = fresh;
  }
  const end: u32 = load<u16>(page, 6);
  store<u32>(page + ENTRIES + (end << 2), entry);
  store<u16>(page, end + 1, 6);
  queue.length++;
  return true;
}

/** Takes the oldest entry, 0 when the queue is empty. */
export function pop(queue: Fifo): u32 {
  const page: usize = queue.head;
  if (page == 0) return 0;
  const first: u32 = load<u16>(page, 4);
  if (first == load<u16>(page, 6)) return 0;
  const entry = load<u32>(page + ENTRIES + (first << 2));
  queue.length--;
  if (first + 1 == ENTRIES_MAX) {
    queue.head = load<u32>(page);
    if (queue.head == 0) queue.tail = 0;
    free(page);
  } else {
    store<u16>(page, first + 1, 4);
  }
  return entry;
}

export function clearFifo(queue: Fifo): void {
  let page: usize = queue.head;
  while (page != 0) {
    const next = load<u32>(page);
    free(page);
    page = next;
  }
  queue.head = 0;
  queue.tail = 0;
  queue.length = 0;
  queue.live = 0;
  queue.bytes = 0;
}

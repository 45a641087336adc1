/**
 * Grows the memory as the heap needs it, because the system may charge every page of a memory, touched or not. The
 * memory reaches beyond the heap by a *headroom*. If the system refuses to extend that, the shard counts as full, and
 * work in progress can still end.
 */
import { COMPRESS_MAX } from "../layout/compression";
import { HEAP, MIB, PAGE, PAGE_SHIFT } from "../layout/memory";
import { state } from "../state";

/** Grows the memory to at least `pages` of 4 KiB. Returns false if the system refuses. */
@external("env", "commitPages")
declare function commitPages(pages: u32, isShard: bool): bool;

/** The most pages of 4 KiB that the memory can have. */
@external("env", "addressPages")
declare const addressPages: u32;

export const FIRST_PAGE: u32 = HEAP >> PAGE_SHIFT;
export const LONG_AREA_PAGES: u32 = COMPRESS_MAX / PAGE;
/** A write of the log cannot be refused. So its shard has this much more for those in flight, and a share of its size. */
const LOG_HEADROOM_PAGES: u32 = 32 * MIB / PAGE;
const LOG_HEADROOM_SHARE: u32 = 4;

/** The end of the heap in the memory as it is now. One more page follows, so that reading past a block stays in bounds. */
@inline
export function lastPage(): u32 {
  return (<u32>memory.size() << (16 - PAGE_SHIFT)) - 1;
}

/** The same in a memory that has grown to its full size. */
export function lastPossiblePage(): u32 {
  return addressPages - 1;
}

/**
 * While a shard has long compressed values, its heap does not grow beyond this page. The rest is where one is expanded if
 * there is no memory for its copy. A fixed area would cost every shard those addresses.
 */
@inline
export function longAreaPage(): u32 {
  return lastPage() - LONG_AREA_PAGES;
}

/** Whether a heap that ends at the page `top` has the headroom of a shard without a log. */
@inline
export function hasHeadroom(top: u32): bool {
  return top + state().reservePages <= longAreaPage();
}

function headroomAbove(top: u32): u32 {
  const s = state();
  return LONG_AREA_PAGES + s.reservePages + (s.replicated != 0 ? LOG_HEADROOM_PAGES + top / LOG_HEADROOM_SHARE : 0);
}

/** Grows the memory for a heap that ends at the page `top`. Returns false if the headroom is missing. */
export function commitHeap(top: u32): bool {
  const s = state();
  const wanted = min(top + headroomAbove(top), lastPossiblePage());
  if (wanted <= lastPage()) return true;
  // The long area moves with the memory's end, so the heap could then overwrite the value in it.
  if (s.usesLongArea) return false;
  if (commitPages(wanted + 1, s.databases != 0)) return true;
  s.refusedGrowths++;
  return false;
}

/** Whether the heap may grow up to the page `top`. Only work in progress and writes of the log may use the headroom. */
export function mayExtendTo(top: u32, isWork: bool): bool {
  const s = state();
  if (commitHeap(top)) return top <= highestTop();
  if (!(isWork || s.replicated != 0) || top > highestTop()) return false;
  s.lacksHeadroom = true;
  return true;
}

function highestTop(): u32 {
  return state().longValues == 0 ? lastPage() : max(longAreaPage(), state().topPage);
}

/** For housekeeping: the system may have memory again. */
export function regainHeadroom(): void {
  const s = state();
  s.usesLongArea = false;
  if (s.lacksHeadroom) s.lacksHeadroom = !commitHeap(s.topPage);
}

/**
 * The bytes of data that a shard with a log may keep while it lacks its headroom, or else Infinity. This and the next
 * may be read without the shard's lock.
 */
export function committedCapacity(): f64 {
  if (!state().lacksHeadroom) return Infinity;
  // The highest top that has its headroom.
  const top = (lastPage() - min(lastPage(), headroomAbove(0))) / (LOG_HEADROOM_SHARE + 1) * LOG_HEADROOM_SHARE;
  return <f64>(top - min(top, FIRST_PAGE)) * PAGE;
}

export function refusedGrowths(): u32 {
  return state().refusedGrowths;
}

/**
 * With a log, a write that finds no memory halts the node, and a read only fails. So reads, whose results and work
 * memory can be gigabytes together, leave the last pages of a shard to writes.
 */
import { MIB, PAGE } from "../layout/memory";
import { state } from "../state";

const KEPT_PAGES: u32 = 512 * (MIB / PAGE);

/** The acceptor calls this at any time, with what it has admitted. Reads leave that too. */
export function keepAdmitted(pages: u32): void {
  state().admittedPages = pages;
}

/** Lowers the limit if `isRead`, and returns by how much. Nothing else runs on the shard during a unit. */
export function keepForWrites(isRead: bool): u32 {
  const s = state();
  if (!isRead || s.unitPages != 0) return 0;
  const pages = min(min(KEPT_PAGES, s.limitPages >> 2) + s.admittedPages, s.limitPages);
  s.limitPages -= pages;
  return pages;
}

export function restoreLimit(pages: u32): void {
  state().limitPages += pages;
}

/**
 * How much memory a JSON command needs shows only while it runs, and then nothing may be evicted. So it runs under a
 * raised limit. Its buffers, draft and reply cost no key; only what it adds to a document must fit the real limit.
 */
import { argc, argData, firstArg, frame, isExternal, isFrozen, nextArg } from "../../command/context";
import { makeSpace } from "../../eviction/reclaim";
import { OUT_OF_MEMORY } from "../../generated/texts";
import { BLOB_HEADER } from "../../keyspace/blob";
import { FRAME_EXTERNALS, FRAME_JOIN } from "../../layout/batch";
import { LOAN_MAX_PAGES } from "../../layout/budget";
import { JSON_MEMORY_MAX } from "../../layout/growth-kinds";
import { MIB, PAGE } from "../../layout/memory";
import { isGranted } from "../../memory/grant";
import { canEverAllocate } from "../../memory/heap";
import { lendRun } from "../../memory/lent";
import { keepForWrites, restoreLimit } from "../../memory/reads";
import { SLAB_SIZE } from "../../memory/slab";
import { raiseLimits } from "../../snapshot/allowance";
import { state } from "../../state";
import { BLOCKS_PER_STEP, freeNodes } from "../../value/nodes";
import { endSpill, references, referredBlob } from "../../wire/reply";
import { fail, hasFailed } from "./work";

/** A loan is 1/LOAN_SHARE of `maxmemory`, from LOAN_MIN_PAGES to LOAN_MAX_PAGES. */
const LOAN_SHARE: u32 = 4;
const LOAN_MIN_PAGES: u32 = 64 * (MIB / PAGE);

let raisedPages: u32 = 0;
let keptPages: u32 = 0;
let pagesBefore: u32 = 0;
/** The growth that `checkGrowth` has refused. */
let missingPages: u32 = 0;

/** It includes the replies of earlier commands that are still being sent, and a unit's overdraft. */
@inline
function mostLent(): u32 {
  return min(max((state().targetPages - state().snapshotPages) / LOAN_SHARE, LOAN_MIN_PAGES), LOAN_MAX_PAGES);
}

@inline
export function hasLoan(): bool {
  return state().bytesBeforeLoan != 0;
}

/** Call `endLoan` before the engine returns. */
@inline
export function beginLoan(): void {
  const s = state();
  pagesBefore = s.usedPages;
  assert(!hasLoan());
  s.bytesBeforeLoan = max(<u32>s.usedBytes, 1);
  missingPages = 0;
  // With a log, the limit is the shard's capacity already.
  raisedPages = s.replicated != 0 ? 0 : mostLent() - min(s.lentPages + s.unitPages, mostLent());
  keptPages = isFrozen ? keepForWrites(true) : 0;
  inline.always(raiseLimits(raisedPages));
}

@inline
export function endLoan(): void {
  const s = state();
  inline.always(raiseLimits(-raisedPages));
  if (keptPages != 0) restoreLimit(keptPages);
  // A draft leaves the nodes that it replaces as garbage, which would pile up in a shard that is never idle.
  while (s.usedBytes > s.bytesBeforeLoan && freeNodes(BLOCKS_PER_STEP));
  s.bytesBeforeLoan = 0;
}

/** Long arguments are freed after the command, so the space that was made for them can serve what it stores. */
export function lendArguments(): void {
  if ((load<u32>(frame, FRAME_JOIN) & FRAME_EXTERNALS) == 0) return;
  for (let left = argc, arg = firstArg; left != 0; left--, arg = nextArg(arg)) {
    if (isExternal(arg)) lendRun(argData(arg) - BLOB_HEADER, mostLent());
  }
}

/** Lets the blobs of a finished reply, from this reference on, stay beyond the limit until they are sent. */
@inline
export function lendReply(first: u32): void {
  endSpill();
  for (let i = first; i < references; i++) lendRun(referredBlob(i), mostLent());
}

/** Fails unless the real limit allows a document to grow between these sizes. The reserve covers a slab's worth. */
export function checkGrowth(before: u32, after: u32): void {
  if (after <= before + SLAB_SIZE || state().replicated != 0 || hasFailed()) return;
  const pages = (after - before) / PAGE;
  const needed = pagesBefore + pages;
  raiseLimits(-raisedPages);
  if (!isGranted(needed - min(needed, state().reservePages / 2), pages)) {
    fail(OUT_OF_MEMORY);
    if (canEverAllocate(after)) missingPages = pages;
  }
  raiseLimits(raisedPages);
}

/** After a command has run out of memory and its loan has ended: returns whether another attempt may succeed. */
export function makeMissingSpace(): bool {
  // This evicts nothing: it frees garbage, and compacts.
  if (state().replicated != 0) return !isFrozen && makeSpace(JSON_MEMORY_MAX);
  return missingPages != 0 && makePages(missingPages);
}

/** `makeSpace` for many small blocks. Asking for one large block would evict until the free pages are contiguous. */
export function makePages(pages: u32): bool {
  state().usedPages += pages;
  const hasSpace = makeSpace(SLAB_SIZE);
  state().usedPages -= pages;
  return hasSpace;
}

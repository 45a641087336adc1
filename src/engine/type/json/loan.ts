/**
 * How much memory a JSON command needs shows only while it runs, and then nothing may be evicted. So it runs under a
 * raised limit. Its buffers, draft and reply cost no key; only what it adds to a document must fit the real limit.
 * Between the steps of a job, the limit stays raised by what it has borrowed.
 */
import { argc, argData, firstArg, frame, isExternal, isFrozen, nextArg } from "../../command/context";
import { canEvict } from "../../eviction/policy";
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
import { IS_STEPPED } from "./mode";
import { pause } from "./steps/stack";
import { fail, fitsSlice, hasFailed } from "./work";

/** A loan is 1/LOAN_SHARE of `maxmemory`, from LOAN_MIN_PAGES to LOAN_MAX_PAGES. */
const LOAN_SHARE: u32 = 4;
const LOAN_MIN_PAGES: u32 = 64 * (MIB / PAGE);

/** A job evicts for this many pages in a step. */
const PAGES_PER_STEP: u32 = 8;

let raisedPages: u32 = 0;
let keptPages: u32 = 0;
let pagesBefore: u32 = 0;
/** The growth that `checkGrowth` has refused. */
let missingPages: u32 = 0;
/** What a paused job has borrowed. */
let parkedPages: u32 = 0;
let parkedBytes: u32 = 0;

/** It includes the replies of earlier commands that are still being sent, and a unit's overdraft. */
@inline
export function mostLent(): u32 {
  return min(max((state().targetPages - state().snapshotPages) / LOAN_SHARE, LOAN_MIN_PAGES), LOAN_MAX_PAGES);
}

@inline
export function hasLoan(): bool {
  return state().bytesBeforeLoan != 0;
}

/**
 * Call `endLoan` or `parkLoan` before the engine returns. Without `raises`, the limit stays as it is, and the loan only
 * measures the memory that `parkLoan` exempts.
 */
@inline
export function beginLoan(raises: bool = true): void {
  const s = state();
  pagesBefore = s.usedPages;
  assert(!hasLoan());
  s.bytesBeforeLoan = max(<u32>s.usedBytes, 1);
  missingPages = 0;
  // With a log, the limit is the shard's capacity already.
  raisedPages = s.replicated != 0 || !raises ? 0 : mostLent() - min(s.lentPages + s.unitPages, mostLent());
  // For a job, whoever runs the step has called `keepForWrites`.
  keptPages = !IS_STEPPED && isFrozen ? keepForWrites(true) : 0;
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

/** Keeps memory of a job from causing evictions and refusals. Negative numbers end that. */
export function exempt(pages: i32, bytes: i32): void {
  state().exemptBytes += bytes;
  raiseLimits(pages);
}

@inline
function borrowedPages(): u32 {
  return state().usedPages - min(state().usedPages, pagesBefore);
}

/** Lowers the limit while a job pauses, except for the pages that it has borrowed. Returns their number. */
export function parkLoan(): u32 {
  const s = state();
  parkedPages = borrowedPages();
  parkedBytes = <u32>s.usedBytes - min(<u32>s.usedBytes, s.bytesBeforeLoan);
  exempt(parkedPages, parkedBytes);
  raiseLimits(-raisedPages);
  s.bytesBeforeLoan = 0;
  return parkedPages;
}

export function resumeLoan(): void {
  const s = state();
  assert(!hasLoan());
  pagesBefore = s.usedPages - min(s.usedPages, parkedPages);
  s.bytesBeforeLoan = max(<u32>s.usedBytes - min(<u32>s.usedBytes, parkedBytes), 1);
  raiseLimits(raisedPages);
  exempt(-parkedPages, -parkedBytes);
}

export function lendBlob(blob: usize): void {
  lendRun(blob, mostLent());
}

/** Long arguments are freed after the command, so the space that was made for them can serve what it stores. */
export function lendArguments(): void {
  if ((load<u32>(frame, FRAME_JOIN) & FRAME_EXTERNALS) == 0) return;
  for (let left = argc, arg = firstArg; left != 0; left--, arg = nextArg(arg)) {
    if (isExternal(arg)) lendBlob(argData(arg) - BLOB_HEADER);
  }
}

/** Lets the blobs of a finished reply, from this reference on, stay beyond the limit until they are sent. */
@inline
export function lendReply(first: u32): void {
  endSpill();
  for (let i = first; i < references; i++) lendBlob(referredBlob(i));
}

/** Fails unless the real limit allows a document to grow between these sizes. The reserve covers a slab's worth. */
export function checkGrowth(before: u32, after: u32): void {
  if (after <= before + SLAB_SIZE || state().replicated != 0 || hasFailed()) return;
  const pages = (after - before) / PAGE;
  if (fitsRealLimit(pages)) return;
  if (IS_STEPPED) {
    if (!canEverFit(after) || !payFor(pages)) fail(OUT_OF_MEMORY);
  } else if (fitsSlice(after - before)) {
    fail(OUT_OF_MEMORY);
    if (canEverFit(after)) missingPages = pages;
  }
}

function canEverFit(bytes: u32): bool {
  raiseLimits(-raisedPages);
  const fits = canEverAllocate(bytes);
  raiseLimits(raisedPages);
  return fits;
}

function fitsRealLimit(pages: u32): bool {
  const needed = pagesBefore + pages;
  raiseLimits(-raisedPages);
  const fits = isGranted(needed - min(needed, state().reservePages / 2), pages);
  raiseLimits(raisedPages);
  return fits;
}

/**
 * A job has no key open, so it can evict. It takes the pages out of its loan as it goes, or other clients would fill
 * them. Returns false if memory is full.
 */
function payFor(pages: u32): bool {
  while (pages != 0 && !fitsRealLimit(pages)) {
    // Where nothing can be evicted, a part would only make the writes of others fail.
    const part = canEvict() ? min(pages, PAGES_PER_STEP) : pages;
    pagesBefore += part;
    parkLoan();
    const hasSpace = makeSpace(SLAB_SIZE);
    resumeLoan();
    if (!hasSpace) return false;
    pages -= part;
    pause();
  }
  return true;
}

/** For a job that keeps all it has borrowed, in a document of this size. */
export function payForLoan(bytes: u32): void {
  if (borrowedPages() > PAGES_PER_STEP && state().replicated == 0 && canEverFit(bytes)) payFor(borrowedPages());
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

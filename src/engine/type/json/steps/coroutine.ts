/**
 * A coroutine is JSON work that goes on over several steps. Between them all its state is in its block, so any thread
 * can run the next. Its globals start as zeros. Its reply collects in an area of its own, since an error may replace it.
 *
 *   Coroutine | ParkedArea | globals | the start of JSON_WORK | small buffers | reply area | locals of the paused calls
 */
import { copyBytes } from "../../../base/bytes";
import { JSON_WORK, KIB, MIB, PAGE } from "../../../layout/memory";
import { allocateWork, free } from "../../../memory/heap";
import { nodeAt } from "../../../memory/node";
import { state } from "../../../state";
import { setTreeFailed } from "../../../tree/change";
import { TreeValue } from "../../../tree/header";
import { releaseSubtree } from "../../../tree/nodes";
import { releaseTrees } from "../../../tree/version";
import { appendArea, formatArea, ParkedArea, rewind, swapArea } from "../../../wire/reply";
import { workPerStep } from "../budgets";
import { freeDrafts } from "../commands/drafts";
import { records } from "../document/records";
import { endLoan, exempt, hasLoan, parkLoan, resumeLoan } from "../loan";
import {
  beginSlice, endWork, SMALL_BUFFERS_BYTES, UNSLICED, useSmallBuffers, wantedBytes, WORK_DRAFT, WORK_STATE_BYTES,
} from "../work";
import { Body, GLOBALS_BYTES, loadGlobals, runUntilPause, SavedCalls, saveGlobals } from "./stack";

@unmanaged
export class Coroutine extends SavedCalls {
  hasLoan: bool;
  /** What it has borrowed, and is about to. */
  neededPages: u32;
  /** A reference to the root of its document, which keeps compaction from moving the text that its locals point to. */
  pinnedRoot: usize;
}

const PARKED_AREA: u32 = 64;
const GLOBALS: u32 = 128;
const WORK_STATE: u32 = GLOBALS + GLOBALS_BYTES;
const SMALL_BUFFERS: u32 = WORK_STATE + WORK_STATE_BYTES;
const REPLY_AREA: u32 = SMALL_BUFFERS + SMALL_BUFFERS_BYTES;
const LOCALS: u32 = REPLY_AREA + 16 * KIB;
/** JSON_CALLS_MAX and JSON_DEPTH_MAX bound the paused calls to about 1000, most with under 128 bytes. */
const PAGES: u32 = (LOCALS + 160 * KIB) / PAGE + 1;
const SMALL_LOAN_PAGES: u32 = 4 * MIB / PAGE;

/** Null if out of memory. */
export function newCoroutine(): Coroutine | null {
  exempt(PAGES, PAGES * PAGE);
  const block = allocateWork(PAGES * PAGE);
  if (block == 0) {
    exempt(-PAGES, -PAGES * PAGE);
    return null;
  }
  memory.fill(block, 0, SMALL_BUFFERS);
  const coroutine = changetype<Coroutine>(block);
  coroutine.top = block + LOCALS;
  coroutine.end = block + PAGES * PAGE;
  formatArea(areaOf(coroutine), block + REPLY_AREA, block + LOCALS);
  return coroutine;
}

@inline
function areaOf(coroutine: Coroutine): ParkedArea {
  return changetype<ParkedArea>(changetype<usize>(coroutine) + PARKED_AREA);
}

function enter(coroutine: Coroutine, units: i64): void {
  const block = changetype<usize>(coroutine);
  loadGlobals(block + GLOBALS);
  copyBytes(JSON_WORK, block + WORK_STATE, WORK_STATE_BYTES);
  useSmallBuffers(block + SMALL_BUFFERS);
  swapArea(areaOf(coroutine));
  if (coroutine.hasLoan) resumeLoan();
  if (coroutine.pinnedRoot != 0) releaseSubtree(coroutine.pinnedRoot, 0);
  beginSlice(units);
}

/** Runs one step of `body`. Returns true if that has returned; the next step may then begin another. */
export function stepCoroutine(coroutine: Coroutine, body: Body, a: usize, b: usize = 0, c: usize = 0): bool {
  const block = changetype<usize>(coroutine);
  enter(coroutine, workPerStep());
  setTreeFailed(false);
  runUntilPause(coroutine, body, a, b, c);
  coroutine.pinnedRoot = coroutine.isPaused && changetype<usize>(records) != 0 ? records.root : 0;
  if (coroutine.pinnedRoot != 0) nodeAt(coroutine.pinnedRoot).references++;
  coroutine.hasLoan = hasLoan();
  coroutine.neededPages = coroutine.hasLoan ? parkLoan() + wantedBytes / PAGE : 0;
  swapArea(areaOf(coroutine));
  copyBytes(block + WORK_STATE, JSON_WORK, WORK_STATE_BYTES);
  saveGlobals(block + GLOBALS);
  return !coroutine.isPaused;
}

/** Coroutines that need much memory take turns, so that their loans do not add up. */
export function waitsForLoan(coroutine: Coroutine): bool {
  if (coroutine.neededPages <= SMALL_LOAN_PAGES) return false;
  if (state().largeBorrower == 0) state().largeBorrower = changetype<usize>(coroutine);
  return state().largeBorrower != changetype<usize>(coroutine);
}

export function sendReply(coroutine: Coroutine): void {
  appendArea(areaOf(coroutine));
}

/** The coroutine may be paused. Accepts 0. */
export function freeCoroutine(block: usize): void {
  if (block == 0) return;
  const coroutine = changetype<Coroutine>(block);
  enter(coroutine, UNSLICED);
  endWork();
  releaseTrees(changetype<TreeValue>(WORK_DRAFT));
  freeDrafts();
  rewind(block + REPLY_AREA, 0);
  swapArea(areaOf(coroutine));
  if (coroutine.hasLoan) endLoan();
  if (state().largeBorrower == block) state().largeBorrower = 0;
  free(block);
  exempt(-PAGES, -PAGES * PAGE);
}

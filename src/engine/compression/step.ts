/** Takes the next candidate (candidates.ts), and compresses it, defers it or drops it. */
import { hash } from "../command/context";
import { clearFifo, Fifo, pop, push } from "../eviction/fifo";
import { poolAt } from "../eviction/pools";
import { hashOf } from "../index/hash";
import { visitSegment } from "../index/visit";
import { isKeyHeld } from "../job/filter";
import { blobCapacity, blobLength, isShared } from "../keyspace/blob";
import { rootOf, USE_LIVE } from "../keyspace/databases";
import { blobOfItem, flagsOf, keyLength, keyOf, RAW, SEPARATE, setFlags } from "../keyspace/item";
import { PAGE } from "../layout/memory";
import { isLiveItem } from "../memory/blocks";
import { pagesBeyondLimits } from "../memory/pages";
import { raiseLimits } from "../snapshot/allowance";
import { DATABASE_COUNT, state } from "../state";
import { addCandidate, allowsCompression, compressesAll, deferred, hasTask, isCandidate, pending } from "./candidates";
import { beginTask, endTask, stepTask } from "./task";

/** Between two looks at the deferred strings. One that is edited more often than this stays plain. */
const DEFERRAL_MS: i64 = 2000;
/** The work of visiting a segment of the index, and of dropping an entry, in bytes of input that take as long. */
const SEGMENT_WORK: u32 = 8 * 1024;
const ENTRY_WORK: u32 = 64;

/** An empty queue keeps no page. */
function take(queue: Fifo): usize {
  const item = pop(queue);
  if (queue.length == 0) clearFifo(queue);
  return item;
}

export function forgetCandidates(): void {
  endTask();
  clearFifo(pending());
  clearFifo(deferred());
  state().deferredLeft = 0;
}

/**
 * One step of compression. Returns its work in bytes of input, or 0 if there is none left. With `isInCommand`, the
 * running command's first key stays as it is, because the command may be about to edit it.
 */
export function compressStep(isInCommand: bool): u32 {
  // A step needs a block before it frees one, also far above the limit, as after a transaction or CONFIG SET.
  const pages: u32 = state().replicated != 0 ? 0 : pagesBeyondLimits();
  raiseLimits(pages);
  const work = takeStep(isInCommand);
  raiseLimits(-pages);
  return work;
}

function takeStep(isInCommand: bool): u32 {
  const s = state();
  if (hasTask()) {
    if (!isInCommand || !isLiveItem(s.taskItem) || !isFirstKey(s.taskItem)) return stepTask();
    push(deferred(), <u32>s.taskItem);
    return endTask(ENTRY_WORK);
  }
  if (pending().length != 0) {
    const item: usize = take(pending());
    if (!isLiveItem(item) || !isCandidate(item)) return ENTRY_WORK;
    if (!isInUse(item) && !(isInCommand && isFirstKey(item))) return beginTask(item);
    push(deferred(), <u32>item);
    return ENTRY_WORK;
  }
  while (s.sweepDatabase < DATABASE_COUNT) {
    const root = rootOf(s.sweepDatabase);
    const isSwept = root.use == USE_LIVE && root.keys != 0 && allowsCompression(poolAt(root.pool));
    s.sweepPrefix = isSwept ? visitSegment(root, s.sweepPrefix, addCandidate) : 0;
    if (s.sweepPrefix == 0) s.sweepDatabase++;
    if (isSwept) return SEGMENT_WORK;
  }
  return 0;
}

function isFirstKey(item: usize): bool {
  return hashOf(keyOf(item), keyLength(item)) == hash;
}

/** A job may be editing a held key in place. */
function isHeldItem(item: usize): bool {
  return state().heldKeys != 0 && isKeyHeld(hashOf(keyOf(item), keyLength(item)));
}

/** Whether a job may need the string, or it is arriving in parts, or compressing it would not free its blob. */
function isInUse(item: usize): bool {
  if (isHeldItem(item)) return true;
  if (compressesAll()) return false;
  if ((flagsOf(item) & SEPARATE) == 0) return false;
  const blob = blobOfItem(item);
  return isShared(blob) || ((flagsOf(item) & RAW) == 0 && blobCapacity(blob) - blobLength(blob) >= PAGE);
}

/** For housekeeping: looks at one deferred string, if they are due. Returns false if none is. */
export function retryDeferred(): bool {
  const s = state();
  if (s.deferredLeft == 0) {
    if (deferred().length == 0 || s.tickMs < s.deferredDueMs) return false;
    s.deferredLeft = deferred().length;
    s.deferredDueMs = s.tickMs + DEFERRAL_MS;
  }
  s.deferredLeft--;
  const item: usize = take(deferred());
  if (!isLiveItem(item) || !isCandidate(item)) return true;
  if (isHeldItem(item)) {
    push(deferred(), <u32>item);
  } else if ((flagsOf(item) & RAW) != 0 && !compressesAll()) {
    // It was edited since the last look (see candidates.ts).
    setFlags(item, flagsOf(item) & ~RAW);
    push(deferred(), <u32>item);
  } else if ((flagsOf(item) & SEPARATE) == 0 || !isSharedByKeys(blobOfItem(item))) {
    beginTask(item);
  }
  return true;
}

/** Replies and snapshots share a blob briefly. After a deferral, it is COPY that has shared it. */
@inline
function isSharedByKeys(blob: usize): bool {
  return isShared(blob) && !compressesAll();
}

/** PFADD. A short request changes a dense string in place. All others work on a sketch, in steps if need be. */
import { addMurmurWords, beginMurmur, endMurmur } from "../../base/murmur";
import { argc, argData, argLength, firstArg, frame, nextArg, noTouch } from "../../command/context";
import { error } from "../../command/errors";
import { findKey } from "../../command/key";
import { HLL_CORRUPT } from "../../generated/texts";
import { hasExtension } from "../../keyspace/extension";
import { noteChanges, touch } from "../../keyspace/keys";
import { FRAME_EXTERNALS, FRAME_JOIN, FRAME_SIZE } from "../../layout/batch";
import { NOTE_PFADD } from "../../layout/note";
import { boolean } from "../../wire/resp";
import { denseRegister, raiseDense } from "./dense";
import { murmur, registerIndex, registerValue, SEED } from "./element";
import { beginInPlace, Hll, HLL_DENSE, hllOf, markStale } from "./format";
import {
  beginWithSketch, commitSketch, HLL_STEP, HllJob, mustStartAgain, passArgument, raiseCost, startHllJob,
} from "./job";
import { raiseRegister, Sketch, SKETCH_CORRUPT } from "./sketch";

/** Bytes of a short request. */
const IN_PLACE_MAX: u32 = 32 * 1024;
/** Bytes of a long element that are hashed at a time. */
const PIECE: u32 = 32 * 1024;

@unmanaged
class PfaddJob extends HllJob {
  changes: u32;
  /** Bytes of the current element that have gone into `partialHash`. */
  bytesDone: u32;
  partialHash: u64;
}

export function pfadd(): void {
  const item = findKey();
  if (item != 0) {
    const hll = hllOf(item);
    if (hll == null) return;
    if (!noTouch) touch(item);
    if (hll.encoding == HLL_DENSE && isShortRequest() && addInPlace(item, hll)) return;
  }
  const job = startHllJob<PfaddJob>(stepPfadd, false);
  if (job == null) return;
  job.changes = <u32>(item == 0);
  passArgument(job);
  beginWithSketch(job, item);
}

function isShortRequest(): bool {
  return load<u32>(frame, FRAME_SIZE) <= IN_PLACE_MAX && (load<u32>(frame, FRAME_JOIN) & FRAME_EXTERNALS) == 0;
}

/**
 * Returns false if the string must be replaced instead; nothing has happened then. Replacing drops memcached's flags,
 * and a logged write must have the same effect either way, so an item with flags is always replaced.
 */
function addInPlace(item: usize, hll: Hll): bool {
  let changes: u32 = 0;
  for (let left = argc - 1, arg = nextArg(firstArg); left != 0; left--, arg = nextArg(arg)) {
    const h = murmur(argData(arg), argLength(arg));
    if (denseRegister(hll, registerIndex(h)) >= registerValue(h)) continue;
    if (changes++ == 0 && (hasExtension(item) || !beginInPlace(item))) return false;
    raiseDense(hll, registerIndex(h), registerValue(h));
    markStale(hll);
  }
  noteChanges(NOTE_PFADD, changes);
  boolean(changes != 0);
  return true;
}

function stepPfadd(job: PfaddJob): bool {
  if (mustStartAgain(job)) {
    pfadd();
    return true;
  }
  const sketch = changetype<Sketch>(job.sketch);
  for (let budget = HLL_STEP; job.argIndex < argc;) {
    if (budget <= 0) return false;
    const arg = firstArg + job.argOffset;
    const data = argData(arg) + job.bytesDone;
    const left = argLength(arg) - job.bytesDone;
    if (job.bytesDone == 0) job.partialHash = beginMurmur(SEED, left);
    budget -= raiseCost(sketch) + <i32>min(left, PIECE) / 2;
    if (left > PIECE) {
      job.partialHash = addMurmurWords(job.partialHash, data, PIECE);
      job.bytesDone += PIECE;
      continue;
    }
    const h = endMurmur(job.partialHash, data, left);
    const outcome = raiseRegister(sketch, registerIndex(h), registerValue(h));
    if (outcome == SKETCH_CORRUPT) {
      error(HLL_CORRUPT);
      return true;
    }
    job.changes += outcome;
    job.bytesDone = 0;
    passArgument(job);
  }
  if (job.changes == 0 || commitSketch(sketch, job.changes)) boolean(job.changes != 0);
  return true;
}

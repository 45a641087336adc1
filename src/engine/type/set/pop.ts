/**
 * SPOP. The log stores the request, not its result, so every replica and every replay must choose the same members.
 * The choice depends only on the command's position in the log, the hash key and the members (dict/order.ts).
 */
import { scaleBelow } from "../../base/shuffle";
import { Span, spanLength } from "../../base/span";
import { isInteger, lastInteger } from "../../command/arguments";
import { argc, argSpan, firstArg, hash, nextArg, noTouch } from "../../command/context";
import { error, outOfMemory, syntaxError, wrongType } from "../../command/errors";
import { findKey } from "../../command/key";
import { removeFromDict } from "../../dict/dict";
import { entryName } from "../../dict/entry";
import { Dict, isTrie, REMOVED } from "../../dict/header";
import { entryOfRank } from "../../dict/order";
import { freeDict, pinDict } from "../../dict/version";
import { NOT_POSITIVE } from "../../generated/texts";
import { cancelStartedJob, startSteps } from "../../job/job";
import { TYPE_SET, typeOf } from "../../keyspace/item";
import { noteChanges, touch } from "../../keyspace/keys";
import { expiryOrNone } from "../../keyspace/link";
import { SCRATCH_TEXT } from "../../layout/memory";
import { NOTE_DEL, NOTE_SPOP } from "../../layout/note";
import { noteKey } from "../../notify";
import { BYTES_AT_ONCE, closeWrite, edited, openForWrite, removeElement, WRITE_FAILED } from "../../value/edit";
import { REPLY_BUDGET, replySpan } from "../../value/read";
import { distinctRank, indexForDraws, newSeed, PICK_COST } from "../../value/sample";
import { beginDraft, DraftJob, makeSpaceForElements, storeDraft } from "../../value/store";
import { dictOf } from "../../value/value";
import { failed, failReply, hasSlack } from "../../wire/reply";
import { nil, setHeader } from "../../wire/resp";

/** A pop with more members than this is a job. */
const POPS_AT_ONCE: u32 = 64;
/** Cost of finding a member by rank and removing it, in the unit of REPLY_BUDGET. */
const POP_COST: i32 = 1536;

export function spop(): void {
  if (argc == 1) popOne();
  else if (argc > 2) syntaxError();
  else if (!isInteger(nextArg(firstArg)) || lastInteger() < 0) error(NOT_POSITIVE);
  else popMany(<u32>min<i64>(lastInteger(), u32.MAX_VALUE));
}

function popOne(): void {
  if (!openForWrite(firstArg, hash, TYPE_SET, 1, false)) return;
  const size = edited.count;
  if (size == 0) {
    nil();
  } else {
    indexForDraws(edited);
    const name = entryName(entryOfRank(edited, scaleBelow(newSeed(), size)));
    // One member always fits the reply area.
    replySpan(name);
    removeElement(name);
  }
  const outcome = closeWrite();
  if (size != 0 && outcome != WRITE_FAILED) notePopped(1, size);
}

function notePopped(popped: u32, size: u32): void {
  noteChanges(NOTE_SPOP, popped);
  if (popped == size) noteKey(NOTE_DEL);
}

function popMany(wanted: u32): void {
  const item = findKey();
  if (item != 0 && typeOf(item) != TYPE_SET) {
    wrongType();
  } else if (item == 0 || wanted == 0) {
    setHeader(0);
  } else {
    const dict = dictOf(item);
    const pops = min(wanted, dict.count);
    if (pops > POPS_AT_ONCE || dict.bytes / dict.count > BYTES_AT_ONCE / pops) startPop(item, pops);
    else popAtOnce(pops);
  }
}

/** Writes the whole reply before it removes anything. */
function popAtOnce(pops: u32): void {
  openForWrite(firstArg, hash, TYPE_SET, pops, false);
  const size = edited.count;
  const seed = newSeed();
  indexForDraws(edited);
  setHeader(pops);
  for (let i: u32 = 0; i < pops; i++) {
    const rank = distinctRank(seed, size, pops, i);
    const entry = entryOfRank(edited, rank);
    replySpan(entryName(entry));
    insertPlace(i, isTrie(edited) ? rank : <u32>entry);
  }
  for (let i: u32 = 0; i < pops && !failed; i++) {
    removeElement(entryName(isTrie(edited) ? entryOfRank(edited, placeAt(i)) : placeAt(i)));
  }
  if (closeWrite() != WRITE_FAILED && !failed) notePopped(pops, size);
}

/** The places to remove are ranks in a trie, or addresses of packed entries. They descend, so that none shifts. */
@inline
function placeAt(i: u32): u32 {
  return load<u32>(SCRATCH_TEXT + (i << 2));
}

function insertPlace(i: u32, place: u32): void {
  for (; i != 0 && placeAt(i - 1) < place; i--) store<u32>(SCRATCH_TEXT + (i << 2), placeAt(i - 1));
  store<u32>(SCRATCH_TEXT + (i << 2), place);
}

/** Removes the members from a draft and stores that. Then it replies from the old version, which needs no memory. */
@unmanaged
class PopJob extends DraftJob {
  seed: u64;
  keyExpiry: i64;
  before: Dict | null;
  pops: u32;
  replied: u32;
}

function startPop(item: usize, pops: u32): void {
  const dict = dictOf(item);
  const job = startSteps<PopJob>(stepPop, releasePop);
  if (job != null) job.before = pinDict(dict);
  if (job == null || job.before == null || !beginDraft(job, TYPE_SET, pops == dict.count ? null : dict)) {
    cancelStartedJob();
    outOfMemory();
    return;
  }
  if (!noTouch) touch(item);
  job.seed = newSeed();
  job.keyExpiry = expiryOrNone(item);
  job.pops = pops;
}

function releasePop(job: PopJob): void {
  freeDict(job.before);
  freeDict(job.draft);
}

function stepPop(job: PopJob): bool {
  const before = changetype<Dict>(job.before);
  if (job.draft != null) {
    if (!removeSome(job, before, changetype<Dict>(job.draft))) failReply();
    return failed;
  }
  indexForDraws(before);
  for (let budget = REPLY_BUDGET; job.replied < job.pops && budget > 0 && hasSlack(); job.replied++) {
    budget -= PICK_COST + replySpan(chosen(job, before, job.replied));
  }
  return job.replied == job.pops;
}

function chosen(job: PopJob, before: Dict, i: u32): Span {
  return entryName(entryOfRank(before, distinctRank(job.seed, before.count, job.pops, i)));
}

/** After the last removal, stores the draft and begins the reply. Returns false if out of memory. */
function removeSome(job: PopJob, before: Dict, draft: Dict): bool {
  makeSpaceForElements(POPS_AT_ONCE);
  indexForDraws(before);
  for (let budget = REPLY_BUDGET; before.count - draft.count < job.pops; ) {
    if (budget <= 0) return true;
    const name = chosen(job, before, before.count - draft.count);
    if (removeFromDict(draft, name) != REMOVED) return false;
    budget -= POP_COST + spanLength(name);
  }
  if (!storeDraft(job, argSpan(firstArg), hash, job.keyExpiry)) return false;
  freeDict(draft);
  job.draft = null;
  notePopped(job.pops, before.count);
  setHeader(job.pops);
  return true;
}

/** Applies additions and removals to a hash or set as one write, for HTTP. It takes effect whole or not at all. */
import { span } from "../base/span";
import { lastInteger, readInteger } from "../command/arguments";
import { argData, argLength, firstArg, nextArg } from "../command/context";
import { outOfMemory, wrongType } from "../command/errors";
import { findKey } from "../command/key";
import { NEVER } from "../dict/entry";
import { Dict } from "../dict/header";
import { TEXT_NODE_MAX } from "../dict/text";
import { freeDict } from "../dict/version";
import { makeSpace } from "../eviction/reclaim";
import { tryAtOnce } from "../job/at-once";
import { cancelStartedJob, startSteps } from "../job/job";
import { TYPE_HASH, typeOf } from "../keyspace/item";
import { noteChanges } from "../keyspace/keys";
import { expiryOrNone } from "../keyspace/link";
import { EDIT_HEADER, EDIT_NAME_BYTES, EDIT_REMOVES, EDIT_VALUE_BYTES } from "../layout/edits";
import { NOTE_DEL, NOTE_EXPIRE, NOTE_HDEL, NOTE_HSET, NOTE_SADD, NOTE_SREM } from "../layout/note";
import { SLAB_SIZE } from "../memory/slab";
import { noteKey } from "../notify";
import { ok } from "../wire/resp";
import {
  BYTES_AT_ONCE, editDraft, edited, ELEMENTS_AT_ONCE, hasEditFailed, putElement, removeElement, WRITE_EMPTIED,
  WRITE_FAILED,
} from "./edit";
import { beginRewrite, endRewrite, RewriteJob } from "./elements";
import { makeSpaceForElements } from "./store";

@unmanaged
class EditListJob extends RewriteJob {
  /** Offset of the next edit in the list. */
  offset: u32;
  written: u32;
  removed: u32;
  setsExpiry: bool;
}

/**
 * `_edit key edits type replaces expiry`; see layout/edits.ts. With `replaces` 1, the edits apply to an empty value
 * that replaces the key's. The expiry is in Unix milliseconds, 0 for none, or -1 to keep it.
 */
export function editCommand(): void {
  const typeArg = nextArg(nextArg(firstArg));
  if (!readInteger(typeArg)) return;
  const type = <u32>lastInteger();
  if (!readInteger(nextArg(typeArg))) return;
  const replaces = lastInteger() != 0;
  if (!readInteger(nextArg(nextArg(typeArg)))) return;
  const expiry = lastInteger();
  const item = findKey();
  if (!replaces && (item == 0 || typeOf(item) != type)) {
    // The caller saw the key. If it has expired or been evicted since, the edits are gone with it.
    if (item == 0) ok();
    else wrongType();
    return;
  }
  const keyExpiry = expiry >= 0 ? expiry : item == 0 ? 0 : expiryOrNone(item);
  const job = startSteps<EditListJob>(stepEdits, (done: EditListJob): void => freeDict(done.draft));
  if (job == null || !beginRewrite(job, type, replaces ? 0 : item)) {
    cancelStartedJob();
    outOfMemory();
    return;
  }
  job.keyExpiry = keyExpiry;
  job.setsExpiry = expiry > 0;
  tryAtOnce(job);
}

function stepEdits(job: EditListJob): bool {
  if (!applyEdits(job)) {
    outOfMemory();
    return true;
  }
  if (job.offset < argLength(nextArg(firstArg))) return false;
  const isHash = <u32>edited.type == TYPE_HASH;
  const outcome = endRewrite(job);
  if (outcome == WRITE_FAILED) return true;
  noteChanges(isHash ? NOTE_HDEL : NOTE_SREM, job.removed);
  noteChanges(isHash ? NOTE_HSET : NOTE_SADD, job.written);
  if (job.setsExpiry) noteKey(NOTE_EXPIRE);
  if (outcome == WRITE_EMPTIED) noteKey(NOTE_DEL);
  ok();
  return true;
}

/** Applies one step's edits to the draft. Returns false if out of memory. */
function applyEdits(job: EditListJob): bool {
  const hasSpace = makeSpaceForElements(ELEMENTS_AT_ONCE);
  editDraft(changetype<Dict>(job.draft));
  const list = nextArg(firstArg);
  const end = min(argLength(list), job.offset + BYTES_AT_ONCE);
  for (let left = ELEMENTS_AT_ONCE / 2; left != 0 && job.offset < end && !hasEditFailed; left--) {
    const edit = argData(list) + job.offset;
    const nameBytes = load<u32>(edit, EDIT_NAME_BYTES);
    const valueBytes = load<u32>(edit, EDIT_VALUE_BYTES);
    const name = span(edit + EDIT_HEADER, nameBytes);
    job.offset += EDIT_HEADER + nameBytes;
    if (valueBytes == EDIT_REMOVES) {
      job.removed += <u32>removeElement(name);
      continue;
    }
    const bytes = nameBytes + valueBytes;
    if (!hasSpace || (bytes > TEXT_NODE_MAX && !makeSpace(bytes + SLAB_SIZE))) return false;
    const isNew = putElement(name, span(edit + EDIT_HEADER + nameBytes, valueBytes), NEVER);
    if (isNew || <u32>edited.type == TYPE_HASH) job.written++;
    job.offset += valueBytes;
  }
  return !hasEditFailed;
}

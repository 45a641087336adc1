/** `_edit` for lists, sorted sets and streams. Replies OK, or the ID of the last entry that it has added. */
import { firstOf, secondOf } from "../../base/pair";
import { clampRanks } from "../../base/rank-range";
import { EMPTY_SPAN, equalSpans, Span, span, spanData, spanLength } from "../../base/span";
import { ahead, argData, argLength, argSpan, firstArg, hash, nextArg, now } from "../../command/context";
import { TEXT_NODE_MAX } from "../../dict/text";
import { makeSpace } from "../../eviction/reclaim";
import { INDEX_OUT_OF_RANGE, XADD_EXHAUSTED, XADD_OLD_ID } from "../../generated/texts";
import { tryAtOnce } from "../../job/at-once";
import { cancelStartedJob, startSteps } from "../../job/job";
import { TYPE_LIST, TYPE_STREAM, TYPE_ZSET } from "../../keyspace/item";
import {
  EDIT_HEADER, EDIT_LPUSH, EDIT_LREM, EDIT_LSET, EDIT_LTRIM, EDIT_NAME_BYTES, EDIT_RPUSH, EDIT_STRING, EDIT_VALUE_BYTES,
  EDIT_XADD, EDIT_XDEL, EDIT_XTRIM, EDIT_ZADD, EDIT_ZREM,
} from "../../layout/edits";
import {
  NOTE_DEL, NOTE_EXPIRE, NOTE_LPUSH, NOTE_LREM, NOTE_LSET, NOTE_LTRIM, NOTE_RPUSH, NOTE_XADD, NOTE_XDEL, NOTE_XTRIM,
  NOTE_ZADD, NOTE_ZREM,
} from "../../layout/note";
import { STAT_DIRTY } from "../../layout/stats";
import { free } from "../../memory/heap";
import { SLAB_SIZE } from "../../memory/slab";
import { noteKey } from "../../notify";
import { countMany } from "../../stats";
import { hasTreeFailed, insertRecord, removeRecords, replaceRecord, setTreeFailed } from "../../tree/change";
import { isEmptyValue, TreeValue } from "../../tree/header";
import { ELEMENTS_AT_ONCE, WRITE_EMPTIED, WRITE_FAILED } from "../../value/edit";
import { REPLY_BUDGET } from "../../value/read";
import { makeSpaceForElements } from "../../value/store";
import { beginTreeDraft, endTreeWrite, releaseTreeJob, TreeJob } from "../../value/tree-jobs";
import { failReply } from "../../wire/reply";
import { ok } from "../../wire/resp";
import { dropFromEnd, elementAt, elementsOf, listFormat, rankOfIndex } from "../list/list";
import { addString, beginEntry, newStreamBuilder, StreamBuilder } from "../stream/store/build";
import { findStreamEntry, NO_RANK, removeStreamEntries } from "../stream/store/entries";
import { idAfter, isOlder, isSameId, makeId, maxId, msOf, zeroId } from "../stream/store/id";
import { metaOf, streamFormat, streamLength } from "../stream/store/stream";
import { replyId } from "../stream/task/output";
import { reject } from "../stream/task/parse";
import { DRAFT_CHANGE_COST, putMember, removeMember } from "../zset/change";
import { zsetFormat } from "../zset/record";
import { findScore } from "../zset/search";

/** Cost of comparing a list element, beside its bytes, in the unit of REPLY_BUDGET. */
const COMPARISON_COST: u32 = 256;

@unmanaged
class TreeEditJob extends TreeJob {
  /** Wall-clock milliseconds, for automatic IDs. */
  time: i64;
  builder: StreamBuilder | null;
  /** Offset of the current edit in the list. */
  offset: u32;
  /** The next rank that the current EDIT_LREM examines. */
  rank: u32;
  prepended: u32;
  changes: u32;
  /** A bit for each operation that has changed something. */
  effective: u32;
  setsExpiry: bool;
}

export function startTreeEdits(type: u32, item: usize, keyExpiry: i64, setsExpiry: bool): void {
  const format = type == TYPE_LIST ? listFormat() : type == TYPE_ZSET ? zsetFormat() : streamFormat();
  const job = startSteps<TreeEditJob>(stepTreeEdits, releaseTreeEdits);
  if (job == null) return failReply();
  if (beginTreeDraft(job, item, format) && type == TYPE_STREAM) job.builder = newStreamBuilder(draftOf(job));
  if (job.draft == null || (type == TYPE_STREAM && job.builder == null)) {
    cancelStartedJob();
    return failReply();
  }
  job.time = now - ahead;
  job.keyExpiry = keyExpiry;
  job.setsExpiry = setsExpiry;
  tryAtOnce(job);
}

function draftOf(job: TreeEditJob): TreeValue {
  return changetype<TreeValue>(job.draft);
}

function releaseTreeEdits(job: TreeEditJob): void {
  releaseTreeJob(job);
  if (job.builder != null) free(changetype<usize>(job.builder));
}

function stepTreeEdits(job: TreeEditJob): bool {
  const hasSpace = makeSpaceForElements(ELEMENTS_AT_ONCE);
  const list = nextArg(firstArg);
  setTreeFailed(false);
  for (let budget = REPLY_BUDGET; job.offset < argLength(list) && !hasTreeFailed; ) {
    if (budget <= 0) return false;
    const edit = argData(list) + job.offset;
    const operation: u32 = load<u8>(edit, EDIT_HEADER);
    const bytes = load<u32>(edit, EDIT_VALUE_BYTES);
    const value = span(edit + EDIT_HEADER + load<u32>(edit, EDIT_NAME_BYTES), bytes);
    if (operation == EDIT_LREM && job.rank < elementsOf(job.draft).count) {
      budget -= removeIfEqual(job, value);
      continue;
    }
    if (grows(operation) && (!hasSpace || (bytes > TEXT_NODE_MAX && !makeSpace(bytes + SLAB_SIZE)))) {
      setTreeFailed(true);
    } else if (!applyEdit(job, operation, edit + EDIT_HEADER + 1, value)) {
      return true;
    }
    job.offset = <u32>(spanData(value) - argData(list)) + bytes;
    budget -= DRAFT_CHANGE_COST + bytes;
  }
  commitEdits(job);
  return true;
}

function grows(operation: u32): bool {
  const removals: u32 = (1 << EDIT_LREM) | (1 << EDIT_LTRIM) | (1 << EDIT_ZREM) | (1 << EDIT_XDEL) | (1 << EDIT_XTRIM);
  return (removals & (1 << operation)) == 0;
}

function countEdit(job: TreeEditJob, operation: u32, changes: u32): void {
  job.changes += changes;
  if (changes != 0) job.effective |= 1 << operation;
}

/** Returns the cost. */
function removeIfEqual(job: TreeEditJob, value: Span): u32 {
  const elements = elementsOf(job.draft);
  const element = elementAt(elements, job.rank);
  const cost = COMPARISON_COST + min(spanLength(element), spanLength(value));
  if (!equalSpans(element, value)) {
    job.rank++;
    return cost;
  }
  removeRecords(elements, job.rank, 1);
  countEdit(job, EDIT_LREM, 1);
  return cost + DRAFT_CHANGE_COST;
}

/** This and the next two return false after an error reply. */
function applyEdit(job: TreeEditJob, operation: u32, operands: usize, value: Span): bool {
  const draft = draftOf(job);
  if (<u32>draft.type == TYPE_LIST) return editList(job, operation, operands, value);
  if (<u32>draft.type == TYPE_STREAM) return editStream(job, operation, operands, value);
  if (operation == EDIT_ZREM) {
    countEdit(job, operation, <u32>removeMember(draft, value));
  } else if (findScore(draft, value) != load<f64>(operands)) {
    putMember(draft, value, load<f64>(operands));
    countEdit(job, operation, 1);
  }
  return true;
}

function editList(job: TreeEditJob, operation: u32, operands: usize, value: Span): bool {
  const elements = elementsOf(job.draft);
  const size = elements.count;
  if (operation == EDIT_LREM) {
    job.rank = 0;
  } else if (operation == EDIT_LTRIM) {
    const kept = clampRanks(load<i64>(operands), load<i64>(operands, 8), size);
    if (dropFromEnd(elements, false, firstOf(kept))) dropFromEnd(elements, true, elements.count - secondOf(kept));
    countEdit(job, operation, size - secondOf(kept));
  } else if (operation == EDIT_LSET) {
    const rank = rankOfIndex(elements, load<i64>(operands));
    if (rank >= size) return reject(INDEX_OUT_OF_RANGE);
    replaceRecord(elements, rank, EMPTY_SPAN, value);
    countEdit(job, operation, 1);
  } else {
    insertRecord(elements, operation == EDIT_LPUSH ? job.prepended++ : size, EMPTY_SPAN, value);
    countEdit(job, operation, 1);
  }
  return true;
}

function editStream(job: TreeEditJob, operation: u32, operands: usize, value: Span): bool {
  const stream = draftOf(job);
  const meta = metaOf(stream);
  const builder = changetype<StreamBuilder>(job.builder);
  if (operation == EDIT_STRING) {
    addString(builder, value);
  } else if (operation == EDIT_XTRIM) {
    const excess = <u32>max<i64>(<i64>streamLength(stream) - load<i64>(operands), 0);
    removeStreamEntries(stream, 0, excess);
    countEdit(job, operation, excess);
  } else if (operation == EDIT_XDEL) {
    const id = v128.load(operands);
    const rank = findStreamEntry(stream, id);
    if (rank == NO_RANK) return true;
    removeStreamEntries(stream, rank, 1);
    if (isOlder(meta.maxDeletedId, id)) meta.maxDeletedId = id;
    countEdit(job, operation, 1);
  } else {
    if (isSameId(meta.lastId, maxId())) return reject(XADD_EXHAUSTED);
    let id = v128.load(operands);
    if (isSameId(id, zeroId())) id = msOf(meta.lastId) < <u64>job.time ? makeId(job.time, 0) : idAfter(meta.lastId);
    if (!beginEntry(builder, id, load<u32>(operands, 16))) return reject(XADD_OLD_ID);
    countEdit(job, operation, 1);
  }
  return true;
}

function commitEdits(job: TreeEditJob): void {
  const outcome = endTreeWrite(job, argSpan(firstArg), hash);
  if (outcome == WRITE_FAILED) return;
  countMany(STAT_DIRTY, max<u32>(job.changes, 1));
  // Watchers must also hear of a key that becomes an empty stream.
  if (!job.existed && job.builder != null && job.effective == 0) noteKey(NOTE_XTRIM);
  for (let left = job.effective; left != 0; left &= left - 1) noteKey(eventOf(ctz(left)));
  if (job.setsExpiry && !isEmptyValue(draftOf(job))) noteKey(NOTE_EXPIRE);
  if (outcome == WRITE_EMPTIED) noteKey(NOTE_DEL);
  if ((job.effective & (1 << EDIT_XADD)) == 0) ok();
  else replyId(metaOf(draftOf(job)).lastId);
}

function eventOf(operation: u32): u32 {
  switch (operation) {
    case EDIT_LSET: return NOTE_LSET;
    case EDIT_LREM: return NOTE_LREM;
    case EDIT_LPUSH: return NOTE_LPUSH;
    case EDIT_RPUSH: return NOTE_RPUSH;
    case EDIT_LTRIM: return NOTE_LTRIM;
    case EDIT_ZREM: return NOTE_ZREM;
    case EDIT_ZADD: return NOTE_ZADD;
    case EDIT_XDEL: return NOTE_XDEL;
    case EDIT_XADD: return NOTE_XADD;
    default: return NOTE_XTRIM;
  }
}

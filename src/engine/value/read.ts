/**
 * Replies from the dict of a key. A long reply is written by a job from a pinned version, so it holds no key and shows
 * the elements as they were when the command began. Elements that had expired by then are left out.
 */
import { Span, spanData, spanLength } from "../base/span";
import { argSpan, frame, nextArg, now } from "../command/context";
import { wrongType } from "../command/errors";
import { readKey } from "../command/key";
import { plainCopy } from "../compression/copies";
import { plainLength } from "../compression/value";
import { advance, cursorEntry, END, seek } from "../dict/cursor";
import { compressedValue, entryValue } from "../dict/entry";
import { findLiveEntry, isLiveEntry } from "../dict/expiry";
import { Dict, expandedBytes } from "../dict/header";
import { LOOKUPS_MAX, prefetchNames } from "../dict/prefetch";
import { formatDraft } from "../dict/version";
import { purgeOnAccess } from "../expiry/fields";
import { BLOB_HEADER } from "../keyspace/blob";
import { typeOf } from "../keyspace/item";
import { SCRATCH_EMPTY } from "../layout/memory";
import { REFERENCE_COPY } from "../layout/reply";
import { COPY_MAX, failReply, hasSlack } from "../wire/reply";
import { array, bulk, bulkOfBlob } from "../wire/resp";
import { PinJob, startPinJob } from "./pin-job";
import { dictOf } from "./value";

/** A step of a reply ends at this cost: the bytes written, plus a fixed cost for each element. */
export const REPLY_BUDGET: i32 = 128 * 1024;
const ELEMENT_COST: i32 = 96;
const LOOKUP_COST: i32 = 384;

/** The dict of the frame's first key; an empty one if the key is missing. Null after a WRONGTYPE reply. */
export function readDict(type: u32): Dict | null {
  const item = readKey();
  if (item == 0) return formatDraft(SCRATCH_EMPTY, type);
  purgeOnAccess(item);
  if (typeOf(item) == type) return dictOf(item);
  wrongType();
  return null;
}

/** Replies with stored bytes, such as an entry's name. Returns its cost. */
@inline
export function replySpan(bytes: Span): u32 {
  const length = spanLength(bytes);
  if (length > COPY_MAX) bulkOfBlob(spanData(bytes) - BLOB_HEADER, length);
  else bulk(spanData(bytes), length);
  return min(length, COPY_MAX);
}

/** Replies with an entry's value. Returns its cost. */
@inline
export function replyEntryValue(entry: usize): u32 {
  const value = compressedValue(entry);
  return value == 0 || plainLength(value) <= COPY_MAX ? replySpan(entryValue(entry)) : referToCopy(value);
}

function referToCopy(value: usize): u32 {
  const blob = plainCopy(value);
  if (blob == 0) failReply();
  else bulkOfBlob(blob, plainLength(value), REFERENCE_COPY);
  return plainLength(value);
}

/** Writes the header of a reply with that many elements. */
type Header = (elements: u32) => void;
/** Replies for an entry, or for 0 if a named element is missing. Returns the cost. */
type Reply = (entry: usize) => u32;

@unmanaged
class ReplyJob extends PinJob {
  header: usize;
  reply: usize;
  /** Elements to visit, and those among them that have expired. */
  elements: u32;
  expired: u32;
  done: u32;
  /** Offset of the next name in the frame; 0 to reply with all elements. */
  argOffset: u32;
}

/** Replies with every live element. For a hash, `expired` comes from `withExpiredCount`. */
export function replyAll(dict: Dict, header: Header, reply: Reply, expired: u32 = 0): void {
  if (<u64>dict.count * ELEMENT_COST + expandedBytes(dict) > <u64>REPLY_BUDGET) {
    startReply(dict, header, reply, dict.count, expired, 0);
    return;
  }
  header(dict.count - expired);
  for (let rank: u32 = 0, cursor = seek(dict, 0); cursor != END; cursor = advance(dict, cursor, ++rank)) {
    if (isLiveEntry(cursorEntry(cursor), now)) reply(cursorEntry(cursor));
  }
}

/** Replies with an array: one element for each of the `names` arguments from `first` on. */
export function replyNamed(dict: Dict, first: usize, names: u32, reply: Reply): void {
  array(names);
  let budget = <i64>REPLY_BUDGET - <i64>names * LOOKUP_COST;
  let left = names;
  for (let arg = first; left != 0 && budget > 0; left--, arg = nextArg(arg)) {
    if ((names - left) % LOOKUPS_MAX == 0) prefetchNames(dict, arg, left, 1);
    budget -= reply(findLiveEntry(dict, argSpan(arg), now));
  }
  // Starting a job discards what has been written.
  if (left != 0) startReply(dict, array, reply, names, 0, <u32>(first - frame));
}

function startReply(dict: Dict, header: Header, reply: Reply, elements: u32, expired: u32, argOffset: u32): void {
  const job = startPinJob<ReplyJob>(dict, stepReply);
  if (job == null) return;
  job.header = changetype<usize>(header);
  job.reply = changetype<usize>(reply);
  job.elements = elements;
  job.expired = expired;
  job.argOffset = argOffset;
}

function stepReply(job: ReplyJob): bool {
  const reply = changetype<Reply>(job.reply);
  if (job.steps == 1) changetype<Header>(job.header)(job.elements - job.expired);
  let cursor = job.argOffset == 0 ? seek(job.dict, job.done) : END;
  // Stay within the reply area: more memory might not be available, and part of the reply has been sent.
  for (let budget = REPLY_BUDGET; job.done < job.elements && budget > 0 && hasSlack(); ) {
    job.done++;
    if (job.argOffset == 0) {
      const entry = cursorEntry(cursor);
      budget -= ELEMENT_COST + (isLiveEntry(entry, now) ? reply(entry) : 0);
      cursor = advance(job.dict, cursor, job.done);
    } else {
      const arg = frame + job.argOffset;
      budget -= LOOKUP_COST + reply(findLiveEntry(job.dict, argSpan(arg), now));
      job.argOffset = <u32>(nextArg(arg) - frame);
    }
  }
  return job.done == job.elements;
}

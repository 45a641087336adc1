/**
 * `_digest key`, for DEBUG DIGEST. Replies nil, or the type, whether the key expires, and bytes that stand for the
 * value: a string itself, or the hash of the elements. That hash is also the HTTP ETag, and logged conditional writes
 * depend on it, so it must never change.
 */
import { findKey } from "../command/key";
import { tryAtOnce } from "../job/at-once";
import { TYPE_STRING, typeOf } from "../keyspace/item";
import { expiryOrNone, NO_EXPIRY } from "../keyspace/link";
import { stringLength } from "../keyspace/string-bytes";
import { SCRATCH_TEXT } from "../layout/memory";
import { replyRange } from "../type/string/get";
import { array, boolean, bulk, integer, nil } from "../wire/resp";
import { measureSome, startWriterJob, WriterJob } from "./writer-job";

export function digestCommand(): void {
  const item = findKey();
  if (item == 0) {
    nil();
    return;
  }
  const expires = expiryOrNone(item) != NO_EXPIRY;
  if (typeOf(item) == TYPE_STRING) {
    beginDigest(typeOf(item), expires);
    replyRange(item, 0, stringLength(item));
    return;
  }
  const job = startWriterJob(item, stepDigest);
  if (job == null) return;
  job.expires = expires;
  job.writer.ignoresTimes = true;
  tryAtOnce(job);
}

function stepDigest(job: WriterJob): bool {
  if (!measureSome(job)) return false;
  beginDigest(job.writer.type, job.expires);
  store<u64>(SCRATCH_TEXT, job.writer.sum);
  bulk(SCRATCH_TEXT, 8);
  return true;
}

function beginDigest(type: u32, expires: bool): void {
  array(3);
  integer(type);
  boolean(expires);
}

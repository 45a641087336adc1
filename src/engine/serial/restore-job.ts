/** The state of a RESTORE, and the steps that turn the elements of its payload into a draft. */
import { now, toEngineTime } from "../command/context";
import { outOfMemory } from "../command/errors";
import { ADDED, EXISTED } from "../dict/header";
import { makeSpace } from "../eviction/reclaim";
import { startSteps, SteppedJob } from "../job/job";
import { blobData } from "../keyspace/blob";
import { TYPE_STREAM } from "../keyspace/item";
import { SCRATCH_LIST } from "../layout/memory";
import { hasLevel, LEVEL_8 } from "../level";
import { allocateWork, free } from "../memory/heap";
import { SLAB_BLOCK_MAX } from "../memory/slab";
import { addToDraft, Builder, endBuild, freeBuilder, PARTLY_ADDED } from "../snapshot/build";
import { openContainer } from "../snapshot/rdb/container";
import { inputIsCorrupt, isStopped, readPosition } from "../snapshot/rdb/read";
import {
  READ_BODY, READ_ELEMENT, READ_END, READ_OTHER, storedBody, storedName, storedValue, VALUE_READER_SIZE, ValueReader,
} from "../snapshot/rdb/reader";
import { StoredString } from "../snapshot/rdb/stored-string";
import { isAmongNodes, isAmongProducers, StreamReader } from "../snapshot/rdb/stream/stream-reader";
import { readNext } from "../snapshot/rdb/value-reader";
import {
  dropUnpacked, RESTORE_CORRUPT, RESTORE_DONE, RESTORE_MORE, RESTORE_NO_MEMORY, unpackedSpan, unpackIfLong, unpackSome,
} from "./unpack";

/** A step ends at this cost: the bytes of its elements, plus a fixed cost for each. */
const STEP_COST: i32 = 48 * 1024;
const ELEMENT_COST: i32 = 384;

@unmanaged
export class RestoreJob extends SteppedJob {
  /** Null for a string. */
  builder: Builder | null;
  /** A block of its own. A string is its `storedValue`. */
  reader: ValueReader;
  /** Checksum of the first `summed` bytes of the payload. */
  crc: u64;
  summed: u32;
  /** The first unread byte of the value; 0 until the checksum has been verified. */
  at: usize;
  /** What has been read but not dealt with: READ_BODY, READ_ELEMENT, or READ_OTHER for nothing. */
  pending: u32;
  /** The payload has an element, perhaps an expired one. */
  hasElements: bool;
  /** The key's expiry. */
  expiry: i64;
  /** The CAS id of a string that gets memcached flags, else 0. */
  cas: u64;
  /** The payload may end after any element, or any node of a stream, even if it has announced more. */
  mayEndEarly: bool;
}

/** Returns null after an error reply. */
export function startRestoreJob(step: (job: RestoreJob) => bool): RestoreJob | null {
  const reader = allocateWork(VALUE_READER_SIZE);
  const job: RestoreJob | null = reader == 0 ? null : startSteps<RestoreJob>(step, releaseRestore);
  if (job == null) {
    if (reader != 0) free(reader);
    outOfMemory();
    return null;
  }
  memory.fill(reader, 0, VALUE_READER_SIZE);
  job.reader = changetype<ValueReader>(reader);
  return job;
}

function releaseRestore(job: RestoreJob): void {
  resetRestore(job);
  free(changetype<usize>(job.reader));
}

/** Frees what the job has decoded, so that it starts over. */
export function resetRestore(job: RestoreJob): void {
  dropUnpacked(storedBody(job.reader));
  dropUnpacked(storedName(job.reader));
  dropUnpacked(storedValue(job.reader));
  freeBuilder(job.builder);
  job.builder = null;
  job.at = 0;
  job.pending = READ_OTHER;
}

/** Continues in the open chunk. Expired elements are left out. Returns RESTORE_... */
export function restoreElements(job: RestoreJob): u32 {
  const reader = job.reader;
  const body = storedBody(reader);
  const builder = changetype<Builder>(job.builder);
  for (let budget = STEP_COST; budget > 0; budget -= ELEMENT_COST) {
    if (job.pending == READ_OTHER) {
      job.pending = job.mayEndEarly && isAtEarlyEnd(reader) ? READ_END : readNext(reader);
      if (job.pending == READ_BODY) dropUnpacked(body);
    }
    if (isStopped()) return RESTORE_CORRUPT;
    if (job.pending == READ_END) {
      const isWhole = job.hasElements && readPosition() == reader.payloadEnd && endBuild(builder, reader.left != 0);
      return isWhole ? RESTORE_DONE : RESTORE_CORRUPT;
    }
    let outcome = RESTORE_DONE;
    if (job.pending == READ_BODY) {
      outcome = openBody(reader, body);
      budget -= body.length;
    } else if (job.pending == READ_ELEMENT) {
      const expiry = toEngineTime(reader.expiry);
      job.hasElements = true;
      if (expiry > now && !isAboveLevel(reader)) outcome = addElement(reader, builder, expiry);
      budget -= storedName(reader).length + storedValue(reader).length;
    }
    if (outcome != RESTORE_DONE) return outcome;
    job.pending = READ_OTHER;
  }
  return RESTORE_MORE;
}

/** Nodes of earlier levels drop idempotent producers. */
function isAboveLevel(reader: ValueReader): bool {
  return !hasLevel(LEVEL_8) && reader.type == TYPE_STREAM && isAmongProducers(changetype<StreamReader>(reader));
}

function isAtEarlyEnd(reader: ValueReader): bool {
  if (readPosition() != reader.payloadEnd || reader.isInContainer) return false;
  return reader.type != TYPE_STREAM || isAmongNodes(changetype<StreamReader>(reader));
}

function openBody(reader: ValueReader, body: StoredString): u32 {
  const outcome = body.compressed == 0 ? RESTORE_DONE : unpackSome(body);
  if (outcome != RESTORE_DONE) return outcome;
  openContainer(reader, body.blob == 0 ? body.data : blobData(body.blob), body.length);
  return inputIsCorrupt() ? RESTORE_CORRUPT : RESTORE_DONE;
}

function addElement(reader: ValueReader, builder: Builder, expiry: i64): u32 {
  let outcome = unpackIfLong(storedName(reader));
  if (outcome == RESTORE_DONE) outcome = unpackIfLong(storedValue(reader));
  if (outcome != RESTORE_DONE) return outcome;
  const name = unpackedSpan(storedName(reader), SCRATCH_LIST);
  const value = unpackedSpan(storedValue(reader), SCRATCH_LIST + SLAB_BLOCK_MAX);
  if (inputIsCorrupt()) return RESTORE_CORRUPT;
  const result = addToDraft(builder, name, value, expiry, (size: u32): bool => makeSpace(size));
  if (result == PARTLY_ADDED) return RESTORE_MORE;
  dropUnpacked(storedName(reader));
  dropUnpacked(storedValue(reader));
  return result == ADDED ? RESTORE_DONE : result == EXISTED ? RESTORE_CORRUPT : RESTORE_NO_MEMORY;
}

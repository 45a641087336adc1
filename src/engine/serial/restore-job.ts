/** The state of a RESTORE, and the steps that turn the elements of its payload into a draft. */
import { now, toEngineTime } from "../command/context";
import { ADDED, Dict, EXISTED } from "../dict/header";
import { freeDict } from "../dict/version";
import { makeSpace } from "../eviction/reclaim";
import { SteppedJob } from "../job/job";
import { blobData } from "../keyspace/blob";
import { SCRATCH_LIST } from "../layout/memory";
import { SLAB_BLOCK_MAX } from "../memory/slab";
import { NO_CONTAINER, openContainer } from "../snapshot/rdb/container";
import { inputIsCorrupt, isStopped, readPosition } from "../snapshot/rdb/read";
import { readElement, storedBody, storedName, storedValue, ValueReader } from "../snapshot/rdb/value-reader";
import { addToDraft } from "../value/build";
import {
  dropUnpacked, RESTORE_CORRUPT, RESTORE_DONE, RESTORE_MORE, RESTORE_NO_MEMORY, unpackedSpan, unpackIfLong, unpackSome,
} from "./unpack";

/** A step ends at this cost: the bytes of its elements, plus a fixed cost for each. */
const STEP_COST: i32 = 48 * 1024;
const ELEMENT_COST: i32 = 384;

@unmanaged
export class RestoreJob extends SteppedJob {
  /** Null for a string. */
  draft: Dict | null;
  /** A block of its own. A string is its `storedValue`. */
  reader: ValueReader;
  /** Checksum of the first `summed` bytes of the payload. */
  crc: u64;
  summed: u32;
  /** The unread bytes of the value; 0 until the checksum has been verified. */
  at: usize;
  end: usize;
  /** The container, if there is one, has been opened. An element has been read but not added. */
  isOpen: bool;
  hasElement: bool;
  /** The key's expiry. */
  expiry: i64;
}

/** Frees what the job has decoded, so that it starts over. */
export function resetRestore(job: RestoreJob): void {
  dropUnpacked(storedBody(job.reader));
  dropUnpacked(storedName(job.reader));
  dropUnpacked(storedValue(job.reader));
  freeDict(job.draft);
  job.draft = null;
  job.at = 0;
  job.isOpen = false;
  job.hasElement = false;
}

/** Continues in the open chunk. Expired elements are left out. Returns RESTORE_... */
export function restoreElements(job: RestoreJob): u32 {
  const reader = job.reader;
  if (!job.isOpen && reader.kind != NO_CONTAINER) {
    const body = storedBody(reader);
    const outcome = body.compressed == 0 ? RESTORE_DONE : unpackSome(body);
    if (outcome != RESTORE_DONE) return outcome;
    openContainer(reader, body.blob == 0 ? body.data : blobData(body.blob), body.length);
    job.isOpen = true;
  }
  for (let budget = STEP_COST; budget > 0; ) {
    if (isStopped()) return RESTORE_CORRUPT;
    if (!job.hasElement && !readElement(reader)) {
      return isStopped() || readPosition() != job.end ? RESTORE_CORRUPT : RESTORE_DONE;
    }
    const expiry = toEngineTime(reader.expiry);
    const outcome = expiry > now ? addElement(reader, changetype<Dict>(job.draft), expiry) : RESTORE_DONE;
    job.hasElement = outcome != RESTORE_DONE;
    if (job.hasElement) return outcome;
    budget -= ELEMENT_COST + storedName(reader).length + storedValue(reader).length;
  }
  return RESTORE_MORE;
}

function addElement(reader: ValueReader, draft: Dict, expiry: i64): u32 {
  let outcome = unpackIfLong(storedName(reader));
  if (outcome == RESTORE_DONE) outcome = unpackIfLong(storedValue(reader));
  if (outcome != RESTORE_DONE) return outcome;
  const name = unpackedSpan(storedName(reader), SCRATCH_LIST);
  const value = unpackedSpan(storedValue(reader), SCRATCH_LIST + SLAB_BLOCK_MAX);
  if (inputIsCorrupt()) return RESTORE_CORRUPT;
  const result = addToDraft(draft, name, value, expiry, (size: u32): bool => makeSpace(size));
  dropUnpacked(storedName(reader));
  dropUnpacked(storedValue(reader));
  return result == ADDED ? RESTORE_DONE : result == EXISTED ? RESTORE_CORRUPT : RESTORE_NO_MEMORY;
}

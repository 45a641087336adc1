/**
 * DUMP: a value in RDB encoding, with a footer that RESTORE checks:
 *
 *   u8 type | string | u16 version of the format | u64 checksum of all before
 *
 * A value longer than a slice is copied in steps, uncompressed, because compression would take too long.
 */
import { outOfMemory } from "../../command/errors";
import { readKey } from "../../command/key";
import { Job, JOB_DUMP, SLICE, startJob } from "../../job/job";
import { BLOB_HEADER, blobData, blobLength, dropBlob, formatBlob, setBlobLength, shareBlob } from "../../keyspace/blob";
import { blobOfItem } from "../../keyspace/item";
import { RDB_STRING, RDB_STRING_HEAD, RDB_VERSION_WRITTEN } from "../../layout/rdb";
import { allocateWork } from "../../memory/heap";
import { crc64 } from "../../snapshot/rdb/crc64";
import { writeLength, writeString } from "../../snapshot/rdb/write";
import { bulkOfBlob, nil } from "../../wire/resp";
import { stringData, stringLength } from "./value";

/** Bytes of version and checksum. */
export const FOOTER: u32 = 10;

@unmanaged
export class DumpJob extends Job {
  /** Blob for the reply. */
  reply: u32;
  bytesWritten: u32;
  /** The value's blob, to which the job holds a reference. */
  value: u32;
  bytesCopied: u32;
  /** Checksum of the reply so far. */
  crc: u64;
}

export function dump(): void {
  const item = readKey();
  if (item == 0) {
    nil();
    return;
  }
  const length = stringLength(item);
  const answer = allocateWork(BLOB_HEADER + 1 + RDB_STRING_HEAD + length + FOOTER);
  if (answer == 0) {
    outOfMemory();
    return;
  }
  formatBlob(answer, 0);
  const start = blobData(answer);
  store<u8>(start, RDB_STRING);
  if (length <= SLICE) {
    const end = writeString(start + 1, stringData(item), length);
    finish(answer, <u32>(end - start), 0, 0);
    return;
  }
  const job = startJob<DumpJob>(JOB_DUMP);
  if (job == null) {
    dropBlob(answer);
    outOfMemory();
    return;
  }
  job.reply = <u32>answer;
  job.bytesWritten = <u32>(writeLength(start + 1, length) - start);
  job.crc = crc64(0, start, job.bytesWritten);
  // While the blob is shared, a write to the key changes a copy.
  job.value = <u32>blobOfItem(item);
  shareBlob(job.value);
}

/** One step of the job; true when it was the last. */
export function stepDump(job: DumpJob): bool {
  const left = blobLength(job.value) - job.bytesCopied;
  const count = min(left, SLICE);
  const to = blobData(job.reply) + job.bytesWritten;
  memory.copy(to, blobData(job.value) + job.bytesCopied, count);
  job.crc = crc64(job.crc, to, count);
  job.bytesWritten += count;
  job.bytesCopied += count;
  if (count < left) return false;
  dropBlob(job.value);
  finish(job.reply, job.bytesWritten, job.crc, job.bytesWritten);
  return true;
}

/** Appends the footer and replies. `crc` covers the first `summed` bytes. */
function finish(answer: usize, bytes: u32, crc: u64, summed: u32): void {
  const start = blobData(answer);
  store<u16>(start + bytes, RDB_VERSION_WRITTEN);
  store<u64>(start + bytes, crc64(crc, start + summed, bytes + 2 - summed), 2);
  setBlobLength(answer, bytes + FOOTER);
  bulkOfBlob(answer, 0, bytes + FOOTER);
  dropBlob(answer);
}

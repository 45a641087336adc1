/**
 * DUMP: a value as Redis writes it to files, with what RESTORE checks behind it:
 *
 *   u8 type | string | u16 version of the format | u64 checksum of all before
 *
 * Megabytes are copied in steps, as they are: compressing them would take long.
 *
 *   job   a = blob of the answer, b = bytes of it that are complete, c = the value's blob, d = bytes of it that are copied
 *         x = checksum of what is complete
 */
import { outOfMemory } from "../../command/errors";
import { readKey } from "../../command/key";
import { Job, JOB_DUMP, SLICE, startJob } from "../../job/job";
import { BLOB_HEADER, blobData, blobLength, dropBlob, formatBlob, setBlobLength, shareBlob } from "../../keyspace/blob";
import { blobOfItem } from "../../keyspace/item";
import { RDB_STRING, RDB_STRING_HEAD, RDB_VERSION_WRITTEN } from "../../layout/rdb";
import { takeWork } from "../../memory/heap";
import { crc64 } from "../../snapshot/rdb/crc64";
import { writeLength, writeString } from "../../snapshot/rdb/write";
import { bulkOfBlob, nil } from "../../wire/resp";
import { stringData, stringLength } from "./value";

/** Behind the value. */
export const FOOTER: u32 = 10;

export function dump(): void {
  const item = readKey();
  if (item == 0) {
    nil();
    return;
  }
  const length = stringLength(item);
  const answer = takeWork(BLOB_HEADER + 1 + RDB_STRING_HEAD + length + FOOTER);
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
  const job = startJob(JOB_DUMP);
  if (job == null) {
    dropBlob(answer);
    outOfMemory();
    return;
  }
  job.a = <u32>answer;
  job.b = <u32>(writeLength(start + 1, length) - start);
  job.x = crc64(0, start, job.b);
  // Whoever changes the key meanwhile changes another copy.
  job.c = <u32>blobOfItem(item);
  shareBlob(job.c);
}

/** One step of the job; true when it was the last. */
export function stepDump(job: Job): bool {
  const left = blobLength(job.c) - job.d;
  const count = min(left, SLICE);
  const to = blobData(job.a) + job.b;
  memory.copy(to, blobData(job.c) + job.d, count);
  job.x = crc64(job.x, to, count);
  job.b += count;
  job.d += count;
  if (count < left) return false;
  dropBlob(job.c);
  finish(job.a, job.b, job.x, job.b);
  return true;
}

/** Writes what comes behind the value, and sends it. `crc` is the checksum of the first `summed` bytes. */
function finish(answer: usize, bytes: u32, crc: u64, summed: u32): void {
  const start = blobData(answer);
  store<u16>(start + bytes, RDB_VERSION_WRITTEN);
  store<u64>(start + bytes, crc64(crc, start + summed, bytes + 2 - summed), 2);
  setBlobLength(answer, bytes + FOOTER);
  bulkOfBlob(answer, 0, bytes + FOOTER);
  dropBlob(answer);
}

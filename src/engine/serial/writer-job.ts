/** Jobs that run a ValueWriter over a pinned version of a key's value. */
import { ahead, now } from "../command/context";
import { keepTime, startSteps, SteppedJob } from "../job/job";
import { typeOf, valueField } from "../keyspace/item";
import { RDB_WRITER_SIZE, SCRATCH_LIST } from "../layout/memory";
import { allocateWork, free } from "../memory/heap";
import { beginWriter, surveySome, writeSome } from "../snapshot/rdb/value-writer";
import { ValueWriter } from "../snapshot/rdb/writer";
import { cloneVersion, freeVersion, versionSize } from "../value/any-version";
import { failReply } from "../wire/reply";

@unmanaged
export class WriterJob extends SteppedJob {
  /** A block of its own, and so is its `value`. */
  writer: ValueWriter;
  /** Bytes of the encoded value so far. */
  bytes: u64;
  /** For DUMP: whether its reply has begun, and the checksum so far. */
  isReplying: bool;
  crc: u64;
  /** For `_digest`: whether the key expires. */
  expires: bool;
}

/** Returns null after an error reply. */
export function startWriterJob(item: usize, step: (job: WriterJob) => bool): WriterJob | null {
  const pinned = allocateWork(versionSize(valueField(item)));
  const writer = allocateWork(RDB_WRITER_SIZE);
  const job: WriterJob | null = pinned == 0 || writer == 0 ? null : startSteps<WriterJob>(step, releaseWriter);
  if (job == null) {
    if (pinned != 0) free(pinned);
    if (writer != 0) free(writer);
    failReply();
    return null;
  }
  keepTime(job);
  job.pinsReads = true;
  job.writer = changetype<ValueWriter>(writer);
  cloneVersion(pinned, valueField(item));
  beginWriter(job.writer, typeOf(item), pinned, now, ahead);
  return job;
}

function releaseWriter(job: WriterJob): void {
  freeVersion(job.writer.value);
  free(changetype<usize>(job.writer));
}

/** One step of finding the value's size and digest. Returns true when they are known. */
export function measureSome(job: WriterJob): bool {
  const writer = job.writer;
  if (!writer.hasBegun && !surveySome(writer)) return false;
  job.bytes += writeSome(writer, SCRATCH_LIST) - SCRATCH_LIST;
  return writer.isDone;
}

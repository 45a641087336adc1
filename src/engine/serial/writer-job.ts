/** Jobs that run a DictWriter over a pinned version of a key's dict. */
import { now } from "../command/context";
import { Dict } from "../dict/header";
import { JOB_SIZE } from "../job/job";
import { SCRATCH_LIST } from "../layout/memory";
import { beginWriter, countSome, DictWriter, isWritten, writeSome } from "../snapshot/rdb/dict-writer";
import { PinJob, startPinJob } from "../value/pin-job";

@unmanaged
export class WriterJob extends PinJob {
  /** Bytes of the encoded elements so far. */
  bytes: u32;
  /** For DUMP: whether its reply has begun, and the checksum so far. */
  isReplying: bool;
  crc: u64;
  /** For `_digest`: whether the key expires. */
  expires: bool;
}

/** The writer follows the job's fields. */
const WRITER_OFFSET: u32 = 64;

@inline
export function writerOf(job: WriterJob): DictWriter {
  if (offsetof<WriterJob>() > WRITER_OFFSET || WRITER_OFFSET + offsetof<DictWriter>() > JOB_SIZE) ERROR("Too large.");
  return changetype<DictWriter>(changetype<usize>(job) + WRITER_OFFSET);
}

/** Returns null after an error reply. */
export function startWriterJob(dict: Dict, step: (job: WriterJob) => bool): WriterJob | null {
  const job = startPinJob<WriterJob>(dict, step);
  if (job != null) beginWriter(writerOf(job), job.dict, now, false);
  return job;
}

/** One step of finding the size and digest of the elements. Returns true when they are known. */
export function measureSome(job: WriterJob): bool {
  const writer = writerOf(job);
  if (!countSome(writer)) return false;
  job.bytes += <u32>(writeSome(writer, SCRATCH_LIST) - SCRATCH_LIST);
  return isWritten(writer);
}

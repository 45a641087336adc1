/** DIGEST: a string's XXH3 hash as 16 hexadecimal digits. A long string is hashed in steps. */
import { addXxh3Blocks, beginXxh3, endXxh3, xxh3, XXH3_STATE_SIZE } from "../../base/xxh3";
import { outOfMemory, wrongType } from "../../command/errors";
import { readKey } from "../../command/key";
import { BlobJob, startBlobJob } from "../../job/blob-job";
import { JOB_SIZE, SLICE } from "../../job/job";
import { blobData, blobLength } from "../../keyspace/blob";
import { stringData, stringLength } from "../../keyspace/string-bytes";
import { SCRATCH_TEXT } from "../../layout/memory";
import { bulk, nil } from "../../wire/resp";
import { isString } from "./value";

export const DIGEST_DIGITS: u32 = 16;

/** The hash's state is in the last bytes of the job's block. */
@unmanaged
export class HashingJob extends BlobJob {
  bytesDone: u32;
}

export function digestString(): void {
  const item = readKey();
  if (item == 0) nil();
  else if (!isString(item)) wrongType();
  else if (stringLength(item) <= SLICE) bulk(digestAtOnce(item), DIGEST_DIGITS);
  else if (startBlobJob<HashingJob>(item, stepDigest) == null) outOfMemory();
}

function stepDigest(job: HashingJob): bool {
  const digits = digestSome(job);
  if (digits != 0) bulk(digits, DIGEST_DIGITS);
  return digits != 0;
}

/** Returns the address of the digits, in scratch space. */
export function digestAtOnce(item: usize): usize {
  return toDigits(xxh3(stringData(item), stringLength(item)));
}

/** Hashes a slice of the job's blob. Returns the address of the digits after the last slice, and 0 before. */
export function digestSome<T extends HashingJob>(job: T): usize {
  if (offsetof<T>() > JOB_SIZE - XXH3_STATE_SIZE) ERROR("The job's fields overlap the hash's state.");
  const sums = changetype<usize>(job) + JOB_SIZE - XXH3_STATE_SIZE;
  const length = blobLength(job.blob);
  if (job.bytesDone == 0) beginXxh3(sums);
  if (length - job.bytesDone <= SLICE) return toDigits(endXxh3(sums, blobData(job.blob), job.bytesDone, length));
  addXxh3Blocks(sums, blobData(job.blob) + job.bytesDone, SLICE);
  job.bytesDone += SLICE;
  return 0;
}

function toDigits(bits: u64): usize {
  for (let i: u32 = 0; i < DIGEST_DIGITS; i++, bits <<= 4) {
    const digit = <u32>(bits >> 60);
    store<u8>(SCRATCH_TEXT + i, digit + (digit < 10 ? 0x30 : 0x57));
  }
  return SCRATCH_TEXT;
}

/**
 * Brings a value of any type from another shard. The result is a stand-in: a keyless item in scratch memory, which
 * `copyItem` copies like any other. An inline value arrives at once. A blob or nodes are pinned, and copied by a job.
 */
import { convertToTrie, putEntry } from "../dict/dict";
import { Dict, dictSize } from "../dict/header";
import { freeDict, newDraft } from "../dict/version";
import { COPY_SLICE } from "../job/job";
import { BLOB_HEADER, blobData, dropBlob, shareBlob } from "../keyspace/blob";
import {
  COMPRESSED, formatItem, HAS_EXPIRY_FIELDS, RAW, SEPARATE, setExpiryField, setInlineLength, TYPE_MASK, TYPE_STRING,
  valueField, VOLATILE,
} from "../keyspace/item";
import { SCRATCH_LIST } from "../layout/memory";
import { keepUntilEnd } from "../cross-shard/part";
import { copyFrom, onShard, thisShard } from "../cross-shard/remote";
import { bytesOfTrees, Tree, treeOf, TreeValue } from "../tree/header";
import { freeTrees, pinTrees } from "../tree/version";
import { failReply } from "../wire/reply";
import { Located } from "./located";
import { DictReader, fetchEntry, freeReader, newReader, pinRemoteDict, skipEntry } from "./remote-dict";
import { FETCH_DONE, FETCH_FAILED, FETCH_MORE, newBlobForCopy } from "./remote-text";
import { copyTrees, freeTreeReader, newTreeReader, pinRemoteTrees, TreeReader } from "./remote-tree";
import { makeSpaceForElements, StoreJob } from "./store";
import { isTreeType } from "./value";

/** A step of a trie's transfer ends after this many elements, or COPY_SLICE bytes of texts. */
const ELEMENTS_PER_STEP: u32 = 128;

@unmanaged
export class TransferJob extends StoreJob {
  expiry: i64;
  flags: u32;
  shard: u32;
  /** Bytes or elements in all. */
  length: u32;
  /** A string: its pinned bytes, the copy, and the bytes done. */
  data: usize;
  blob: usize;
  copied: u32;
  /** A hash or set. */
  reader: DictReader | null;
  draft: Dict | null;
  encoding: u8;
  /** A list, sorted set or stream. `data` is then its pinned version. */
  treeReader: TreeReader | null;
  trees: TreeValue | null;
}

/** Whether the value needs a job to get here. */
export function needsTransfer(value: Located): bool {
  return value.hasOutside && value.shard != thisShard();
}

/** The item or a stand-in, for a value that needs no job. */
export function itemHere(value: Located): usize {
  if (value.shard == thisShard()) return value.item;
  return standIn(value.flags, value.expiry, value.shard, value.data, value.storedLength);
}

function standIn(flags: u32, expiry: i64, shard: u32, data: usize, length: u32): usize {
  const item: usize = SCRATCH_LIST;
  const kept = TYPE_MASK | VOLATILE | ((flags & TYPE_MASK) == TYPE_STRING ? RAW | SEPARATE | COMPRESSED : 0);
  formatItem(item, (flags & kept) | HAS_EXPIRY_FIELDS, 0, 0, 0, 0);
  setExpiryField(item, expiry);
  setInlineLength(item, length);
  copyFrom(valueField(item), shard, data, length);
  return item;
}

/** Returns false if out of memory. The job must call `releaseTransfer` in any case. */
export function beginTransfer(job: TransferJob, value: Located): bool {
  job.pinsReads = true;
  job.expiry = value.expiry;
  job.flags = value.flags;
  job.shard = value.shard;
  job.data = value.data;
  job.length = value.storedLength;
  if (isTreeType(job.flags & TYPE_MASK)) return beginTrees(job);
  if ((job.flags & TYPE_MASK) != TYPE_STRING) return beginTrie(job);
  job.blob = newBlobForCopy(job.length);
  return job.blob != 0 && onShard(job.shard, pinBlob, job.data - BLOB_HEADER) != 0;
}

function pinBlob(blob: usize, _: usize, __: usize): i64 {
  shareBlob(blob);
  return <i64>keepUntilEnd(blob, dropBlob);
}

function beginTrie(job: TransferJob): bool {
  copyFrom(SCRATCH_LIST, job.shard, job.data, <u32>offsetof<Dict>());
  job.length = changetype<Dict>(SCRATCH_LIST).count;
  job.encoding = changetype<Dict>(SCRATCH_LIST).encoding;
  const pinned = pinRemoteDict(job.shard, job.data);
  job.reader = newReader(job.shard, pinned);
  const draft = newDraft(job.flags & TYPE_MASK, null);
  job.draft = draft;
  return pinned != 0 && job.reader != null && draft != null && convertToTrie(draft);
}

function beginTrees(job: TransferJob): bool {
  const empty = changetype<TreeValue>(SCRATCH_LIST);
  copyFrom(SCRATCH_LIST, job.shard, job.data, job.length);
  memory.fill(changetype<usize>(treeOf(empty, 0)), 0, offsetof<Tree>() * empty.trees);
  job.trees = pinTrees(empty);
  job.data = pinRemoteTrees(job.shard, job.data);
  job.treeReader = newTreeReader(job.shard, job.data, 0);
  return job.trees != null && job.data != 0 && job.treeReader != null;
}

/** One step. Returns the stand-in after the last, and 0 before. If out of memory, fails the reply. */
export function stepTransfer(job: TransferJob): usize {
  if (job.trees != null) return stepTrees(job, changetype<TreeValue>(job.trees));
  return job.blob != 0 ? stepBlob(job) : stepTrie(job, changetype<DictReader>(job.reader), changetype<Dict>(job.draft));
}

function stepBlob(job: TransferJob): usize {
  const bytes = min(job.length - job.copied, COPY_SLICE);
  copyFrom(blobData(job.blob) + job.copied, job.shard, job.data + job.copied, bytes);
  job.copied += bytes;
  if (job.copied < job.length) return 0;
  return standIn(job.flags, job.expiry, thisShard(), changetype<usize>(job) + offsetof<TransferJob>("blob"), 4);
}

function stepTrie(job: TransferJob, reader: DictReader, draft: Dict): usize {
  // A large value must not use up the reserve, which other commands need.
  let hasSpace = makeSpaceForElements(ELEMENTS_PER_STEP) || draft.bytes < COPY_SLICE;
  const end = min(job.length, reader.rank + ELEMENTS_PER_STEP);
  const most = draft.bytes + COPY_SLICE;
  while (hasSpace && reader.rank < end && draft.bytes < most) {
    const fetched = fetchEntry(reader);
    if (fetched == FETCH_MORE) return 0;
    hasSpace = fetched == FETCH_DONE && putEntry(draft, reader.entry) >= 0;
    if (hasSpace) skipEntry(reader);
  }
  if (!hasSpace) failReply();
  if (reader.rank < job.length) return 0;
  draft.encoding = job.encoding;
  return standIn(job.flags, job.expiry, thisShard(), changetype<usize>(draft), dictSize(draft));
}

function stepTrees(job: TransferJob, draft: TreeValue): usize {
  const hasSpace = makeSpaceForElements(ELEMENTS_PER_STEP) || bytesOfTrees(draft) < COPY_SLICE;
  const fetched = hasSpace ? copyTrees(changetype<TreeReader>(job.treeReader), job.data, draft) : FETCH_FAILED;
  if (fetched == FETCH_FAILED) failReply();
  return fetched == FETCH_DONE ? standIn(job.flags, job.expiry, thisShard(), changetype<usize>(draft), draft.size) : 0;
}

export function releaseTransfer(job: TransferJob): void {
  freeTreeReader(job.treeReader);
  freeTrees(job.trees);
  if (job.blob != 0) dropBlob(job.blob);
  freeReader(job.reader);
  freeDict(job.draft);
}

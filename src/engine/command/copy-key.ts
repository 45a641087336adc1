/**
 * The common work of RENAME, RENAMENX and COPY, on the target's shard. Within a shard the value is shared in constant
 * time. From another shard, a large one is transferred by a job, and stored in its last step.
 */
import { makeSpace } from "../eviction/reclaim";
import { COPY, RENAME } from "../generated/commands";
import { NO_SUCH_KEY } from "../generated/texts";
import { hashOf } from "../index/hash";
import { tryAtOnce } from "../job/at-once";
import { cancelStartedJob, startSteps } from "../job/job";
import { blobLength, dropBlob } from "../keyspace/blob";
import { rootOf } from "../keyspace/databases";
import { newCas, setExtension } from "../keyspace/extension";
import { blobOfItem, flagsOf, overhead, SEPARATE, typeOf } from "../keyspace/item";
import { countChange, find, lastSlot, noteChange, removeItem } from "../keyspace/keys";
import { copyItem, expiryOrNone, linkItem } from "../keyspace/link";
import { NOTE_COPY_TO, NOTE_MISS, NOTE_NEW, NOTE_RENAME_FROM, NOTE_RENAME_TO } from "../layout/note";
import { hasLevel, LEVEL_11 } from "../level";
import { onShardOf, thisShard } from "../cross-shard/remote";
import { noteSharedSize } from "../memory/largest";
import { noteBytes, noteKey, noteOverwrite, replacedType } from "../notify";
import { attachCopy, copyTagSet } from "../tags/copy";
import { releaseTagSet, TagSet } from "../tags/tag-set";
import { locate, Located } from "../value/located";
import { beginTransfer, itemHere, needsTransfer, releaseTransfer, stepTransfer, TransferJob } from "../value/transfer";
import { failed } from "../wire/reply";
import { boolean, ok } from "../wire/resp";
import { argData, argLength, command, firstArg, frameVersion, hash, nextArg, root } from "./context";
import { error, outOfMemory } from "./errors";
import { findKey } from "./key";

@unmanaged
class CopyJob extends TransferJob {
  cas: u64;
  clientFlags: u32;
  /** Physical. */
  targetDatabase: u32;
  hasTagSet: bool;
}

/** Gives the second key the value of the first, and replies. */
export function copyKey(targetDatabase: u32, replace: bool): void {
  const target = nextArg(firstArg);
  let source = locate(firstArg, false);
  if (source.item == 0) {
    replyMissing();
    return;
  }
  const inlineBytes = (source.flags & SEPARATE) != 0 ? 4 : source.storedLength;
  // COPY is refused when memory is full. RENAME is not, because it frees as much as it allocates.
  if (!makeSpace(overhead(argLength(target), source.expiry != 0) + inlineBytes) && command == COPY) {
    outOfMemory();
    return;
  }
  // Making space may have moved or evicted the source.
  if (source.shard == thisShard()) source = locate(firstArg, false);
  if (source.item == 0) {
    replyMissing();
  } else if (!replace && findTarget(targetDatabase, targetHash()) != 0) {
    boolean(false);
  } else if (needsTransfer(source)) {
    startCopy(source, targetDatabase);
  } else {
    storeCopy(itemHere(source), targetDatabase, source.hasTagSet ? source : null, source.clientFlags, source.cas);
  }
}

function replyMissing(): void {
  if (command != COPY) {
    error(NO_SUCH_KEY);
    return;
  }
  noteKey(NOTE_MISS);
  boolean(false);
}

function targetHash(): u64 {
  return hashOf(argData(nextArg(firstArg)), argLength(nextArg(firstArg)));
}

function findTarget(targetDatabase: u32, nameHash: u64): usize {
  return find(rootOf(targetDatabase), argData(nextArg(firstArg)), argLength(nextArg(firstArg)), nameHash);
}

function startCopy(source: Located, targetDatabase: u32): void {
  const job = startSteps<CopyJob>(stepCopy, (ended: CopyJob): void => releaseTransfer(ended));
  if (job == null || !beginTransfer(job, source)) {
    cancelStartedJob();
    outOfMemory();
    return;
  }
  job.targetDatabase = targetDatabase;
  job.hasTagSet = source.hasTagSet;
  job.clientFlags = source.clientFlags;
  job.cas = source.cas;
  // The tags are copied in the last step, so the source stays held.
  if (job.hasTagSet) job.pinsReads = false;
  tryAtOnce(job);
}

function stepCopy(job: CopyJob): bool {
  const item = stepTransfer(job);
  if (item == 0) return failed;
  const tagged: Located | null = job.hasTagSet ? locate(firstArg, false) : null;
  // A tag may have been invalidated meanwhile.
  if (tagged != null && !tagged.hasTagSet) replyMissing();
  else storeCopy(item, job.targetDatabase, tagged, job.clientFlags, job.cas);
  return true;
}

/** `tagged` is the source, if that has a tag set. `clientFlags` and `cas` are the source's. */
function storeCopy(item: usize, targetDatabase: u32, tagged: Located | null, clientFlags: u32, cas: u64): void {
  const keepsFlags = clientFlags != 0 && hasLevel(LEVEL_11);
  const target = nextArg(firstArg);
  const nameHash = targetHash();
  const tags: TagSet | null = tagged == null ? null : copyTagSet(tagged.shard, tagged.item, targetDatabase);
  const hasFailed = tagged != null && tags == null;
  const isExtended = tags != null || keepsFlags;
  const fresh = hasFailed ? 0 : copyItem(item, targetDatabase, argData(target), argLength(target), isExtended);
  // Without a log each shard counts by itself, so the target key may have had the source's id.
  if (fresh != 0 && keepsFlags) setExtension(fresh, frameVersion() == 0 ? newCas() : cas, clientFlags, 0);
  const old = findTarget(targetDatabase, nameHash);
  const oldType = replacedType(old);
  const type = typeOf(item);
  if (fresh == 0 || !linkItem(rootOf(targetDatabase), old, fresh, nameHash, expiryOrNone(item))) {
    // `linkItem` freed the copy, but not its reference to the blob.
    if (fresh != 0 && (flagsOf(item) & SEPARATE) != 0) dropBlob(blobOfItem(item));
    releaseTagSet(tags);
    outOfMemory();
    return;
  }
  if (tags != null) attachCopy(fresh, tags);
  if (command == COPY && (flagsOf(fresh) & SEPARATE) != 0) noteSharedSize(blobLength(blobOfItem(fresh)));
  // In Redis these commands delete the target first.
  if (old != 0) noteBytes(NOTE_NEW, targetDatabase, argData(target), argLength(target));
  if (command == COPY) countChange();
  else onShardOf(firstArg, removeSource);
  noteBytes(command == COPY ? NOTE_COPY_TO : NOTE_RENAME_TO, targetDatabase, argData(target), argLength(target));
  noteOverwrite(oldType, type, target, targetDatabase);
  if (command == RENAME) ok();
  else boolean(true);
}

/** The source may have expired or been evicted during a transfer. */
function removeSource(_: usize): i64 {
  const item = findKey();
  if (item != 0) removeItem(root, lastSlot(), hash, item);
  noteChange(NOTE_RENAME_FROM);
  return 0;
}

/**
 * JSON.MGET and JSON.MSET. Each key is served by a task on its own shard (cross-shard/remote.ts). A command's tasks
 * share one budget of work, so its outcome does not depend on where the keys are.
 */
import { EMPTY_SPAN, equalSpans } from "../../../base/span";
import { argc, argData, argLength, argSpan, firstArg, frame, nextArg, noTouch, root } from "../../../command/context";
import { copyFrom, onShard, ownerOf, Task, thisShard } from "../../../cross-shard/remote";
import { makeSpace } from "../../../eviction/reclaim";
import {
  JSON_NO_PATH, JSON_NOT_AT_ROOT, JSON_TOO_LARGE, JSON_WRONG_ARITY_MSET, OUT_OF_MEMORY,
} from "../../../generated/texts";
import { hashOf } from "../../../index/hash";
import { find, findToRead, noteChangeOf, touch } from "../../../keyspace/keys";
import { expiryOrNone, NO_EXPIRY } from "../../../keyspace/link";
import { JSON_REPLY_MAX, KEY_COST } from "../../../layout/json";
import { PAGE } from "../../../layout/memory";
import { MODULE_JSON } from "../../../layout/modules";
import { NOTE_JSON_MSET } from "../../../layout/note";
import { allocateWork, canEverAllocate, free } from "../../../memory/heap";
import { fitsWithReserve } from "../../../memory/pages";
import { SLAB_PAGES } from "../../../memory/slab";
import { moduleFormat, recordsOf } from "../../../module/value";
import { bytesOfTrees, TreeValue } from "../../../tree/header";
import { freeTrees, newTrees, pinTrees } from "../../../tree/version";
import { makeSpaceForElements, storeTrees } from "../../../value/store";
import { hasFormat, treesOf } from "../../../value/value";
import { ensureSpace, moveOut, out } from "../../../wire/reply";
import { array, bulkHeader, nil, ok } from "../../../wire/resp";
import { editDraft } from "../document/edits";
import { storeDocument } from "../document/pack";
import { records, useRecords } from "../document/records";
import { setLayout } from "../document/render";
import { beginLoan, endLoan, hasLoan, lendArguments, makePages } from "../loan";
import { compilePath, isRootPath } from "../path/compile";
import { parseJson } from "../text/parse";
import {
  beginWork, charge, endWork, fail, failure, failureOffset, forgetFailure, hasFailed, mayContinue, NO_FAILURE, output,
  WORK_SHARED, workDone,
} from "../work";
import { renderMatches } from "./get";
import { argument, hasLegacyPath, selectPath, useItem } from "./run";
import { planSet } from "./set";

/** Bytes of an item beside its key, rounded up generously. */
const ITEM_BYTES: u32 = 128;

/** Each shard has one. The home copies that of another shard to its own. */
@unmanaged
class Outcome {
  workDone: u64;
  failure: u32;
  failureOffset: u32;
  /** JSON.MGET: the text for a key, which stays until the shard's next task. Its length is 0 for null. */
  text: usize;
  length: u32;
}

/** JSON.MSET: a shard's drafts, in an open-addressed table by key. */
@unmanaged
class Drafts {
  table: usize;
  mask: u32;
  /** What their items will take. */
  itemBytes: u32;
}

@unmanaged
class Draft {
  expiry: i64;
  /** Where the key is in the frame; 0 for a free slot. */
  keyOffset: u32;
  value: TreeValue | null;
  isChanged: u32;
}

@inline
function outcome(): Outcome {
  return changetype<Outcome>(WORK_SHARED);
}

@inline
function drafts(): Drafts {
  return changetype<Drafts>(WORK_SHARED + offsetof<Outcome>());
}

/** Runs a task for a key, and takes over its work and its failure. The home's own buffers must be unused. */
function runTask(key: usize, task: Task, extra: usize): u32 {
  const shard = ownerOf(key);
  const before = workDone;
  onShard(shard, task, key - frame, <usize>before, extra);
  if (shard != thisShard()) {
    copyFrom(WORK_SHARED, shard, WORK_SHARED, <u32>offsetof<Outcome>());
    charge(outcome().workDone - before);
    if (outcome().failure != NO_FAILURE) fail(outcome().failure, outcome().failureOffset);
  }
  return shard;
}

function beginTask(workBefore: usize): void {
  beginWork();
  charge(workBefore + KEY_COST);
}

function endTask(): i64 {
  outcome().workDone = workDone;
  outcome().failure = failure;
  outcome().failureOffset = failureOffset;
  return 0;
}

function releaseBuffers(_: usize, __: usize, ___: usize): i64 {
  endWork();
  return 0;
}

export function mget(): void {
  const path = argument(argc - 1);
  let bytes: u32 = 0;
  compilePath(argSpan(path));
  endWork();
  array(argc - 1);
  for (let key = firstArg; key != path && mayContinue(0); key = nextArg(key)) {
    const shard = runTask(key, renderKey, path - frame);
    const length = outcome().length;
    bytes += length;
    if (bytes > JSON_REPLY_MAX) fail(JSON_TOO_LARGE);
    if (length == 0 || hasFailed()) {
      nil();
    } else {
      bulkHeader(length);
      if (ensureSpace(length + 2)) {
        copyFrom(out, shard, outcome().text, length);
        store<u16>(out + length, 0x0a0d);
        moveOut(out + length + 2);
      }
    }
    onShard(shard, releaseBuffers, 0);
  }
}

/** A key of another type gives null, and so does a legacy path that selects nothing. */
function renderKey(keyOffset: usize, workBefore: usize, pathOffset: usize): i64 {
  const key = frame + keyOffset;
  const item = findToRead(root, argData(key), argLength(key), hashOf(argData(key), argLength(key)));
  beginTask(workBefore);
  const isHome = hasLoan();
  if (!isHome) beginLoan();
  const isDocument = item != 0 && hasFormat(item, moduleFormat(MODULE_JSON));
  if (isDocument && useItem(item) && selectPath(argSpan(frame + pathOffset))) {
    setLayout(EMPTY_SPAN, EMPTY_SPAN, EMPTY_SPAN);
    renderMatches(hasLegacyPath, 0);
    if (failure == JSON_NO_PATH) forgetFailure();
  }
  if (!isHome) endLoan();
  outcome().text = output().data;
  outcome().length = output().length;
  return endTask();
}

/** Applies the triples in order to drafts, and stores those only if all have succeeded. */
export function mset(): void {
  if (argc % 3 != 0) fail(JSON_WRONG_ARITY_MSET);
  let shards: u64 = 0;
  // Each triple takes a loan of its own, and makes space under the real limit.
  endLoan();
  for (let left = argc / 3, key = firstArg; left != 0 && mayContinue(0); left--, key = nextKey(key)) {
    const shard = <u64>1 << ownerOf(key);
    runTask(key, changeDraft, <usize>((shards & shard) == 0));
    shards |= shard;
  }
  beginLoan();
  let isStored = !hasFailed();
  for (let left = argc / 3, key = firstArg; left != 0 && isStored; left--, key = nextKey(key)) {
    isStored = onShard(ownerOf(key), storeDraft, key - frame) != 0;
  }
  for (; shards != 0; shards &= shards - 1) onShard(<u32>ctz(shards), freeDrafts, 0);
  if (isStored) ok();
  else fail(OUT_OF_MEMORY);
}

@inline
function nextKey(key: usize): usize {
  return nextArg(nextArg(nextArg(key)));
}

function changeDraft(keyOffset: usize, workBefore: usize, isFirst: usize): i64 {
  const key = frame + keyOffset;
  const path = argSpan(nextArg(key));
  beginTask(workBefore);
  if (isFirst) createDrafts();
  if (drafts().table == 0 || !makeSpaceForElements(2)) fail(OUT_OF_MEMORY);
  if (hasFailed()) return endTask();
  beginLoan();
  const draft = draftOf(key);
  if (draft.keyOffset == 0) beginDraft(draft, key);
  if (!hasFailed()) {
    useRecords(recordsOf(draft.value));
    if (records.count == 0 && !isRootPath(path)) fail(JSON_NOT_AT_ROOT);
  }
  const text = parseJson(argSpan(nextArg(nextArg(key))));
  if (!hasFailed() && isRootPath(path)) {
    storeDocument(text);
    draft.isChanged = 1;
  } else if (!hasFailed()) {
    planSet(path, text, 0);
    if (editDraft()) draft.isChanged = 1;
  }
  endWork();
  endLoan();
  if (!hasFailed() && !makeSpaceToStore(changetype<TreeValue>(draft.value))) fail(OUT_OF_MEMORY);
  return endTask();
}

/** Storing the drafts must not run out of memory halfway. No key is open here, so others may be evicted for them. */
function makeSpaceToStore(latest: TreeValue): bool {
  const pages = drafts().itemBytes / PAGE + min<u32>(argc, 8) * SLAB_PAGES;
  return fitsWithReserve(pages) || (canEverAllocate(bytesOfTrees(latest)) && makePages(pages));
}

function createDrafts(): void {
  lendArguments();
  const mask = u32.MAX_VALUE >> clz(argc / 3 * 2);
  const bytes = (mask + 1) * <u32>offsetof<Draft>();
  makeSpace(bytes);
  drafts().table = allocateWork(bytes);
  drafts().mask = mask;
  drafts().itemBytes = 0;
  if (drafts().table != 0) memory.fill(drafts().table, 0, bytes);
}

@inline
function draftAt(slot: u32): Draft {
  return changetype<Draft>(drafts().table + (slot & drafts().mask) * offsetof<Draft>());
}

/** The key's slot, or a free one. */
function draftOf(key: usize): Draft {
  let slot = <u32>hashOf(argData(key), argLength(key));
  while (draftAt(slot).keyOffset != 0 && !equalSpans(argSpan(frame + draftAt(slot).keyOffset), argSpan(key))) slot++;
  return draftAt(slot);
}

function beginDraft(draft: Draft, key: usize): void {
  const item = find(root, argData(key), argLength(key), hashOf(argData(key), argLength(key)));
  const exists = useItem(item);
  if (hasFailed()) return;
  if (exists && !noTouch) touch(item);
  draft.keyOffset = <u32>(key - frame);
  draft.expiry = exists ? expiryOrNone(item) : NO_EXPIRY;
  draft.value = exists ? pinTrees(treesOf(item)) : newTrees(moduleFormat(MODULE_JSON));
  drafts().itemBytes += (argLength(key) + ITEM_BYTES) * 2;
  if (draft.value == null) fail(OUT_OF_MEMORY);
}

/** Returns 0 if out of memory. */
function storeDraft(keyOffset: usize, _: usize, __: usize): i64 {
  const key = frame + keyOffset;
  const draft = draftOf(key);
  if (draft.isChanged == 0) return 1;
  if (draft.keyOffset == keyOffset) {
    const keyHash = hashOf(argData(key), argLength(key));
    const old = find(root, argData(key), argLength(key), keyHash);
    if (!storeTrees(old, argSpan(key), keyHash, changetype<TreeValue>(draft.value), draft.expiry)) return 0;
  }
  noteChangeOf(NOTE_JSON_MSET, key);
  return 1;
}

function freeDrafts(_: usize, __: usize, ___: usize): i64 {
  if (drafts().table == 0) return 0;
  for (let slot: u32 = 0; slot <= drafts().mask; slot++) freeTrees(draftAt(slot).value);
  free(drafts().table);
  return 0;
}

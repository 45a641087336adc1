/** JSON.MGET and JSON.MSET, as tasks on the shards of their keys (tasks.ts). */
import { EMPTY_SPAN } from "../../../base/span";
import {
  argc, argData, argLength, argSpan, command, firstArg, frame, nextArg, noTouch, root,
} from "../../../command/context";
import { ownerOf, thisShard } from "../../../cross-shard/remote";
import { JSON_MGET } from "../../../generated/commands";
import {
  JSON_NO_PATH, JSON_NOT_AT_ROOT, JSON_TOO_LARGE, JSON_WRONG_ARITY_MSET, OUT_OF_MEMORY, WRONG_TYPE,
} from "../../../generated/texts";
import { hashOf } from "../../../index/hash";
import { find, findToRead, noteChangeOf, touch } from "../../../keyspace/keys";
import { JSON_REPLY_MAX, KEY_COST } from "../../../layout/json";
import { PAGE } from "../../../layout/memory";
import { MODULE_JSON } from "../../../layout/modules";
import { NOTE_JSON_MSET } from "../../../layout/note";
import { canEverAllocate } from "../../../memory/heap";
import { fitsWithReserve } from "../../../memory/pages";
import { SLAB_PAGES } from "../../../memory/slab";
import { moduleFormat, recordsOf } from "../../../module/value";
import { state } from "../../../state";
import { bytesOfTrees, TreeValue } from "../../../tree/header";
import { makeSpaceForElements, storeTrees } from "../../../value/store";
import { hasFormat, treesOf } from "../../../value/value";
import { array, nil, ok } from "../../../wire/resp";
import { editDraft } from "../document/edits";
import { storeDocument } from "../document/pack";
import { records, useRecords } from "../document/records";
import { setLayout } from "../document/render";
import { beginLoan, endLoan, hasLoan, lendArguments, lendBlob, makePages, payForLoan } from "../loan";
import { IS_STEPPED } from "../mode";
import { compilePath, isRootPath } from "../path/compile";
import { job } from "../steps/job";
import { parseJson } from "../text/parse";
import {
  beginWork, charge, endWork, fail, failure, fitsSlice, forgetFailure, hasFailed, mayContinue, output, paceJob,
  setWorkDone, workDone,
} from "../work";
import { createDrafts, Draft, draftOf, drafts, fillDraft, freeDrafts } from "./drafts";
import { renderMatches } from "./get";
import { replyCopy, replyFromShard } from "./replies";
import { argument, countKey, hasLegacyPath, selectPath } from "./run";
import { planSet } from "./set";
import { kindIn, outcome, runOnOther, serve, workIn } from "./tasks";

/** Bytes of an item beside its key, rounded up generously. */
const ITEM_BYTES: u32 = 128;
/** Pinning or storing a key. */
const KEY_EFFORT: u32 = 500;

// Kinds of tasks.
const PIN: u32 = 0;
const RENDER: u32 = 1;
const CHANGE: u32 = 2;
const STORE: u32 = 3;
const FREE_BUFFERS: u32 = 4;
const FREE_DRAFTS: u32 = 5;

@inline
function runTask(shard: u32, kind: u32, keyOffset: usize = 0, extra: usize = 0): void {
  if (shard == thisShard()) perform(kind, keyOffset, extra, <usize>workDone);
  else runOnOther(shard, serveHome, kind, keyOffset, extra, kind == RENDER || kind == CHANGE);
}

function serveHome(keyOffset: usize, extra: usize, order: usize): i64 {
  return serve((a: usize, b: usize, c: usize): void => perform(kindIn(c), a, b, workIn(c)), keyOffset, extra, order);
}

@inline
function perform(kind: u32, keyOffset: usize, extra: usize, workBefore: usize): void {
  if (kind == RENDER) renderKey(keyOffset, extra, workBefore);
  else if (kind == CHANGE) changeDraft(keyOffset, extra, workBefore);
  else if (kind == STORE) storeDraft(keyOffset);
  else if (kind == FREE_BUFFERS) endWork();
  else if (kind == FREE_DRAFTS) freeDrafts();
  else if (IS_STEPPED) pinKey(keyOffset, extra);
}

@inline
function beginKey(workBefore: usize): void {
  beginWork();
  setWorkDone(workBefore);
  charge(KEY_COST);
}

@inline
function findArgument(key: usize): usize {
  return find(root, argData(key), argLength(key), hashOf(argData(key), argLength(key)));
}

@inline
function readArgument(key: usize): usize {
  return findToRead(root, argData(key), argLength(key), hashOf(argData(key), argLength(key)));
}

/** A job first pins all documents, since they may expire while it runs. Returns their shards, as bits. */
function pinAll(keys: u32): u64 {
  let shards: u64 = 0;
  for (let i: u32 = 0, key = firstArg; i < keys && !hasFailed(); i++) {
    const shard = ownerOf(key);
    shards |= <u64>1 << shard;
    runTask(shard, PIN, key - frame, <usize>(i >= job.countedKeys));
    paceJob(KEY_EFFORT + argLength(key));
    key = command == JSON_MGET ? nextArg(key) : nextKey(key);
  }
  return shards;
}

function pinKey(keyOffset: usize, counts: usize): void {
  const key = frame + keyOffset;
  forgetFailure();
  if (command == JSON_MGET) {
    // The loan lasts as long as the coroutine.
    if (!hasLoan()) beginLoan();
    if (drafts().table == 0) createDrafts(argc - 1);
    const item = counts ? readArgument(key) : findArgument(key);
    if (!hasFailed() && draftOf(key).keyOffset == 0) fillDraft(draftOf(key), key, item);
  } else {
    if (drafts().table == 0) prepareShard();
    if (!hasFailed()) draftToChange(key, counts != 0);
    makeSpaceForElements(1);
  }
}

function freeAll(shards: u64): void {
  for (; shards != 0; shards &= shards - 1) runTask(<u32>ctz(shards), FREE_DRAFTS);
}

export function mget(): void {
  if (!fitsSlice(<u64>(argc - 1) * KEY_COST)) return;
  const path = argument(argc - 1);
  let bytes: u32 = 0;
  compilePath(argSpan(path));
  endWork();
  const shards: u64 = IS_STEPPED ? pinAll(argc - 1) : 0;
  if (IS_STEPPED) job.pinsReads = true;
  array(argc - 1);
  for (let key = firstArg; key != path && mayContinue(0); key = nextArg(key)) {
    const shard = ownerOf(key);
    countKey();
    runTask(shard, RENDER, key - frame, path - frame);
    const length = shard == thisShard() ? output().length : outcome().length;
    bytes += length;
    if (bytes > JSON_REPLY_MAX) fail(JSON_TOO_LARGE);
    if (length == 0 || hasFailed()) nil();
    else if (shard == thisShard()) replyCopy(output().data, length);
    else replyFromShard(shard, outcome().text, length);
    runTask(shard, FREE_BUFFERS);
  }
  if (IS_STEPPED) freeAll(shards);
}

/** Leaves no text for a key of another type, nor for a legacy path that selects nothing. */
function renderKey(keyOffset: usize, pathOffset: usize, workBefore: usize): void {
  const value = documentToRead(frame + keyOffset);
  beginKey(workBefore);
  if (value == null || recordsOf(value).count == 0) return;
  const hadLoan = hasLoan();
  if (!hadLoan) beginLoan();
  useRecords(recordsOf(value));
  if (selectPath(argSpan(frame + pathOffset))) {
    setLayout(EMPTY_SPAN, EMPTY_SPAN, EMPTY_SPAN);
    renderMatches(hasLegacyPath, 0);
    if (failure == JSON_NO_PATH) forgetFailure();
  }
  if (!hadLoan) endLoan();
}

function documentToRead(key: usize): TreeValue | null {
  if (IS_STEPPED) return draftOf(key).value;
  const item = readArgument(key);
  return item != 0 && hasFormat(item, moduleFormat(MODULE_JSON)) ? treesOf(item) : null;
}

/** Applies the triples in order to drafts, and stores those only if all have succeeded. */
export function mset(): void {
  if (argc % 3 != 0) return fail(JSON_WRONG_ARITY_MSET);
  if (!fitsSlice(<u64>(argc / 3) * KEY_COST)) return;
  // Each triple takes a loan of its own, and makes space under the real limit.
  endLoan();
  let shards: u64 = IS_STEPPED ? pinAll(argc / 3) : 0;
  for (let left = argc / 3, key = firstArg; left != 0 && mayContinue(0); left--, key = nextKey(key)) {
    const shard = ownerOf(key);
    countKey();
    runTask(shard, CHANGE, key - frame, <usize>(~shards >> shard) & 1);
    shards |= <u64>1 << shard;
  }
  beginLoan();
  // Only a table of held keys (job/held-tables.ts) keeps SCAN and snapshots from seeing some of them stored.
  const mayPause = IS_STEPPED && job.putsMany;
  for (let left = argc / 3, key = firstArg; left != 0 && !hasFailed(); left--, key = nextKey(key)) {
    runTask(ownerOf(key), STORE, key - frame);
    if (mayPause) paceJob(KEY_EFFORT + argLength(key));
  }
  // `freeAll` may pause. A job that must not pause leaves its drafts to `freeCoroutine`.
  if (!IS_STEPPED || mayPause || hasFailed()) freeAll(shards);
  ok();
}

@inline
function nextKey(key: usize): usize {
  return nextArg(nextArg(nextArg(key)));
}

function prepareShard(): void {
  lendArguments();
  if (!IS_STEPPED) {
    makeSpaceForElements(1);
    return createDrafts(argc / 3);
  }
  // Evicting for a large table would take long.
  if (!hasLoan()) beginLoan();
  createDrafts(argc / 3);
  if (!hasFailed()) lendBlob(drafts().table);
  endLoan();
}

function draftToChange(key: usize, counts: bool): Draft {
  const draft = draftOf(key);
  if (draft.keyOffset != 0) return draft;
  const item = findArgument(key);
  fillDraft(draft, key, item);
  if (item != 0 && draft.value != null && counts && !noTouch) touch(item);
  return draft;
}

function changeDraft(keyOffset: usize, isFirst: usize, workBefore: usize): void {
  const key = frame + keyOffset;
  const path = argSpan(nextArg(key));
  beginKey(workBefore);
  if (isFirst) prepareShard();
  if (hasFailed() || !makeSpaceForElements(2)) return fail(OUT_OF_MEMORY);
  beginLoan();
  const draft = draftToChange(key, true);
  if (draft.value == null) fail(WRONG_TYPE);
  if (!hasFailed()) {
    useRecords(recordsOf(draft.value));
    if (records.count == 0 && !isRootPath(path)) fail(JSON_NOT_AT_ROOT);
    // A job stores under a loan, and frees each old item as it goes, unless a journal keeps them.
    const reusesItem = IS_STEPPED && records.count != 0 && state().journaling == 0;
    if (draft.keyOffset == keyOffset && !reusesItem) drafts().itemBytes += (argLength(key) + ITEM_BYTES) * 2;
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
  if (IS_STEPPED) if (!hasFailed()) payForLoan(bytesOfTrees(changetype<TreeValue>(draft.value)));
  endLoan();
  if (!hasFailed() && !makeSpaceToStore(changetype<TreeValue>(draft.value))) fail(OUT_OF_MEMORY);
}

/** Storing the drafts must not run out of memory halfway. No key is open here, so others may be evicted for them. */
function makeSpaceToStore(latest: TreeValue): bool {
  const pages = drafts().itemBytes / PAGE + min<u32>(argc, 8) * SLAB_PAGES;
  return fitsWithReserve(pages) || (canEverAllocate(bytesOfTrees(latest)) && makePages(pages));
}

function storeDraft(keyOffset: usize): void {
  const key = frame + keyOffset;
  const draft = draftOf(key);
  if (draft.isChanged == 0) return;
  // Other clients may have taken the space since it was made.
  if (IS_STEPPED) if (!hasLoan()) beginLoan();
  if (draft.keyOffset == keyOffset) {
    const keyHash = hashOf(argData(key), argLength(key));
    const old = find(root, argData(key), argLength(key), keyHash);
    const value = changetype<TreeValue>(draft.value);
    if (!storeTrees(old, argSpan(key), keyHash, value, draft.expiry)) return fail(OUT_OF_MEMORY);
  }
  noteChangeOf(NOTE_JSON_MSET, key);
}

/** BF.RESERVE, BF.ADD, BF.MADD and BF.INSERT. */
import { argc, argSpan, firstArg, hash, nextArg } from "../../command/context";
import { error, wrongType } from "../../command/errors";
import { findKey } from "../../command/key";
import { BLOOM_EXISTS, BLOOM_NOT_FOUND } from "../../generated/texts";
import { cancelStartedJob, startSteps } from "../../job/job";
import { noteChange, noteChanges } from "../../keyspace/keys";
import { BLOOM_HASHES_MAX } from "../../layout/growth-kinds";
import { SCRATCH_DIGITS } from "../../layout/memory";
import { NOTE_BLOOM } from "../../layout/note";
import { allocateWork, free } from "../../memory/heap";
import { recordsOf } from "../../module/value";
import { hasTreeFailed } from "../../tree/change";
import { WRITE_FAILED } from "../../value/edit";
import { closeTrees, leaveTrees, openedItem, openTrees } from "../../value/tree-edit";
import { beginTreeDraft, beginTreeStep, endTreeWrite, releaseTreeJob } from "../../value/tree-jobs";
import { hasFormat, treesOf } from "../../value/value";
import { failReply, hasSlack } from "../../wire/reply";
import { array, ok } from "../../wire/resp";
import { bloomFormat, Filter, filterBytes, filterOf, lastLayer, storeFilter } from "./filter";
import { areQuick, beginItems, errorOfOutcome, ItemsJob, PROBES_PER_STEP, replyOutcome, takeItem } from "./items";
import { addItem, FILTER_FULL, hashItem, ITEM_ADDED, probes, probesPerItem, resetProbes } from "./membership";
import {
  filterOfOptions, itemCount, itemsArg, mayCreate, readInsertOptions, readReserveOptions, useDefaults,
} from "./options";

/** More items could need more than the reserve, and would then be added to a copy. */
const ITEMS_AT_ONCE: u32 = 16;
const REPLIES_PER_STEP: u32 = 8192;

export function reserve(): void {
  if (!readReserveOptions()) return;
  const value = openTrees(firstArg, hash, bloomFormat(), 1, filterBytes(1));
  if (value == null) return;
  if (openedItem != 0) error(BLOOM_EXISTS);
  const filter: Filter | null = openedItem == 0 ? filterOfOptions() : null;
  if (filter == null) {
    leaveTrees();
    return;
  }
  storeFilter(recordsOf(value), filter);
  ok();
  if (closeTrees() != WRITE_FAILED) noteChange(NOTE_BLOOM);
}

export function add(isArray: bool): void {
  useDefaults();
  addItems(nextArg(firstArg), argc - 1, isArray);
}

export function insert(): void {
  if (readInsertOptions()) addItems(itemsArg, itemCount, true);
}

/** The key's filter, or else a new one in scratch space. Null after an error reply. */
function filterFor(item: usize): Filter | null {
  if (item != 0 && hasFormat(item, bloomFormat())) return filterOf(recordsOf(treesOf(item)));
  if (item == 0 && mayCreate) return filterOfOptions();
  if (item == 0) error(BLOOM_NOT_FOUND);
  else wrongType();
  return null;
}

function addItems(arg: usize, items: u32, isArray: bool): void {
  const item = findKey();
  const filter = filterFor(item);
  if (filter == null) return;
  if (items > ITEMS_AT_ONCE || !areQuick(arg, items, probesPerItem(filter))) {
    startAdd(item, filter, arg, items, isArray);
    return;
  }
  // Each item may begin a layer, which has one hash more.
  const changes = items * (min(lastLayer(filter).hashes + items, BLOOM_HASHES_MAX) + 2);
  const value = openTrees(firstArg, hash, bloomFormat(), changes, filterBytes(filter.layers) * items);
  if (value == null) return;
  const records = recordsOf(value);
  // Making space may have evicted the key.
  const created: Filter | null = openedItem == 0 ? filterFor(0) : null;
  if (created != null) {
    storeFilter(records, created);
  } else if (openedItem == 0) {
    leaveTrees();
    return;
  }
  let done: u32 = 0;
  let added: u32 = 0;
  for (let outcome: u32 = 0; done < items && outcome != FILTER_FULL && !hasTreeFailed; arg = nextArg(arg)) {
    hashItem(arg);
    outcome = addItem(records);
    store<u8>(SCRATCH_DIGITS + done++, outcome);
    added += <u32>(outcome == ITEM_ADDED);
  }
  if (closeTrees() == WRITE_FAILED) return;
  if (isArray) array(done);
  replyOutcomes(SCRATCH_DIGITS, done, isArray);
  noteChanges(NOTE_BLOOM, added);
}

@inline
function replyOutcomes(outcomes: usize, count: u32, isArray: bool): void {
  if (!isArray && <u32>load<u8>(outcomes) > ITEM_ADDED) error(errorOfOutcome(load<u8>(outcomes)));
  else for (let i: u32 = 0; i < count; i++) replyOutcome(load<u8>(outcomes + i));
}

/** It replies only when the draft is stored: storing can fail, and a full filter ends the array early. */
@unmanaged
class AddJob extends ItemsJob {
  /** A block with a byte for each item that is done. */
  outcomes: usize;
  done: u32;
  added: u32;
  replied: u32;
}

function startAdd(item: usize, filter: Filter, arg: usize, items: u32, isArray: bool): void {
  const job = startSteps<AddJob>(stepAdd, releaseAdd);
  if (job != null && beginTreeDraft(job, item, bloomFormat())) {
    beginItems(job, arg, items, isArray);
    job.outcomes = allocateWork(items);
    if (job.outcomes != 0 && (item != 0 || storeFilter(recordsOf(job.draft), filter))) return;
  }
  cancelStartedJob();
  failReply();
}

function releaseAdd(job: AddJob): void {
  releaseTreeJob(job);
  if (job.outcomes != 0) free(job.outcomes);
}

function stepAdd(job: AddJob): bool {
  if (!job.hasHeader) {
    addSome(job);
    if (job.left != 0 && !hasTreeFailed) return false;
    const changes = job.added != 0 || hasTreeFailed;
    if (changes && endTreeWrite(job, argSpan(firstArg), hash) == WRITE_FAILED) return true;
    noteChanges(NOTE_BLOOM, job.added);
    if (job.isArray) array(job.done);
    job.hasHeader = true;
  }
  const end = min(job.done, job.replied + REPLIES_PER_STEP);
  for (; job.replied < end && hasSlack(); job.replied++) replyOutcomes(job.outcomes + job.replied, 1, job.isArray);
  return job.replied == job.done;
}

function addSome(job: AddJob): void {
  beginTreeStep(true);
  for (resetProbes(); job.left != 0 && probes < PROBES_PER_STEP && !hasTreeFailed; ) {
    if (!takeItem(job)) continue;
    const outcome = addItem(recordsOf(job.draft));
    store<u8>(job.outcomes + job.done++, outcome);
    job.added += <u32>(outcome == ITEM_ADDED);
    if (outcome == FILTER_FULL) job.left = 0;
  }
}

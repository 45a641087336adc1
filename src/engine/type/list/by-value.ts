/** LINSERT and LREM. They search and change a draft, and end at once if one step is enough. */
import { EMPTY_SPAN } from "../../base/span";
import { AFTER, BEFORE, wordOf } from "../../base/words";
import { lastInteger, readInteger } from "../../command/arguments";
import { argSpan, firstArg, hash, nextArg } from "../../command/context";
import { error, syntaxError } from "../../command/errors";
import { findKey } from "../../command/key";
import { NOT_NEGATABLE } from "../../generated/texts";
import { tryAtOnce } from "../../job/at-once";
import { NOTE_LINSERT, NOTE_LREM } from "../../layout/note";
import { hasTreeFailed, insertRecord, removeRecords } from "../../tree/change";
import { beginTreeStep, endTreeWrite, startTreeWrite } from "../../value/tree-jobs";
import { signalKey } from "../../wait/signal";
import { integer } from "../../wire/resp";
import { elementsOf, listFormat } from "./list";
import { noteListChange } from "./notes";
import { beginSearch, findNext, matchRank, SEARCH_STEP, SearchJob } from "./search";

/** In the unit of SEARCH_STEP. */
const REMOVAL_COST: i32 = 256;

@unmanaged
class RemoveJob extends SearchJob {
  most: u32;
  removed: u32;
}

/** Null after a reply. */
function startEdit<T extends SearchJob>(step: (job: T) => bool, fromRight: bool): T | null {
  const item = findKey();
  if (item == 0) {
    integer(0);
    return null;
  }
  const job = startTreeWrite<T>(item, listFormat(), step);
  if (job != null) beginSearch(job, elementsOf(job.draft), fromRight);
  return job;
}

export function linsert(): void {
  const where = wordOf(nextArg(firstArg));
  if (where != BEFORE && where != AFTER) {
    syntaxError();
    return;
  }
  const job = startEdit<SearchJob>(stepInsert, false);
  if (job != null) tryAtOnce(job);
}

function stepInsert(job: SearchJob): bool {
  const elements = elementsOf(job.draft);
  const where = nextArg(firstArg);
  const pivot = nextArg(where);
  job.budget = SEARCH_STEP;
  if (!findNext(job, elements, argSpan(pivot))) {
    if (job.left == 0) integer(-1);
    return job.left == 0;
  }
  beginTreeStep(true);
  insertRecord(elements, matchRank(job) + <u32>(wordOf(where) == AFTER), EMPTY_SPAN, argSpan(nextArg(pivot)));
  if (noteListChange(endTreeWrite(job, argSpan(firstArg), hash), firstArg, NOTE_LINSERT, 1)) integer(elements.count);
  signalKey(firstArg);
  return true;
}

export function lrem(): void {
  if (!readInteger(nextArg(firstArg))) return;
  const most = lastInteger();
  if (most == i64.MIN_VALUE) {
    error(NOT_NEGATABLE);
    return;
  }
  const job = startEdit<RemoveJob>(stepRemove, most < 0);
  if (job == null) return;
  job.most = most == 0 ? job.left : <u32>min<i64>(abs(most), job.left);
  tryAtOnce(job);
}

function stepRemove(job: RemoveJob): bool {
  beginTreeStep(false);
  const elements = elementsOf(job.draft);
  job.budget = SEARCH_STEP;
  while (findNext(job, elements, argSpan(nextArg(nextArg(firstArg))))) {
    if (!removeRecords(elements, matchRank(job), 1) || ++job.removed == job.most) job.left = 0;
    if (job.direction > 0) job.rank--;
    job.budget -= REMOVAL_COST;
  }
  if (job.left != 0) return false;
  integer(job.removed);
  if (job.removed != 0 || hasTreeFailed) {
    noteListChange(endTreeWrite(job, argSpan(firstArg), hash), firstArg, NOTE_LREM, job.removed);
  }
  return true;
}

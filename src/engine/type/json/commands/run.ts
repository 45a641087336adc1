/**
 * Runs a command whole or not at all. A handler reports a failure with `fail`, at any point before `commit`: its reply
 * so far is then replaced by the error. A job reads the version that it has pinned, and changes a draft of that.
 */
import { writeUnsigned } from "../../../base/decimal";
import { Span, span } from "../../../base/span";
import { argc, argSpan, command, firstArg, hash, nextArg } from "../../../command/context";
import { error, outOfMemory } from "../../../command/errors";
import { readKey } from "../../../command/key";
import { JSON_NO_KEY, JSON_TOO_DEEP, OUT_OF_MEMORY, WRONG_TYPE } from "../../../generated/texts";
import { noteChange } from "../../../keyspace/keys";
import { JSON_DEPTH_MAX } from "../../../layout/json";
import { MODULE_JSON } from "../../../layout/modules";
import { moduleFormat, recordsOf } from "../../../module/value";
import { countError } from "../../../stats";
import { setTreeFailed } from "../../../tree/change";
import { bytesOfTrees, TreeValue } from "../../../tree/header";
import { cloneTrees, releaseTrees } from "../../../tree/version";
import { makeSpaceForElements } from "../../../value/store";
import { closeTrees, leaveTrees, openedItem, openTrees, replaceTrees } from "../../../value/tree-edit";
import { endTreeWrite } from "../../../value/tree-jobs";
import { hasFormat, treesOf } from "../../../value/value";
import { failed, out, references, rewind } from "../../../wire/reply";
import { textNaming } from "../../../wire/resp";
import { workAtOnce } from "../budgets";
import { applyEdits, areEditsLocal, editCount, settleEdits, tidyDocument } from "../document/edits";
import { useRecords } from "../document/records";
import { beginLoan, checkGrowth, endLoan, lendArguments, lendReply, makeMissingSpace } from "../loan";
import { IS_STEPPED } from "../mode";
import { compilePath, isLegacy } from "../path/compile";
import { selectAll } from "../path/select";
import { job } from "../steps/job";
import { POINT } from "../text/scan";
import {
  beginSlice, beginWork, endWork, fail, failure, failureOffset, forgetFailure, hasFailed, NO_OFFSET, TAKES_LONG,
  WORK_DRAFT, WORK_TOKEN,
} from "../work";

const DEFAULT_PATH: usize = memory.data<u8>([<u8>POINT]);

/** The value of the key that is open for writing, or null. */
let opened: TreeValue | null = null;
/** The command's path is a legacy one. */
export let hasLegacyPath: bool = false;
/** The keys whose access the command has recorded, which its job must not do again. */
export let countedKeys: u32 = 0;

@inline
export function countKey(): void {
  countedKeys++;
}

/** A command that `grows` is refused when memory is full. One that adds much is repeated once space is made for it. */
export function run(handler: () => void, grows: bool = false): void {
  if (!IS_STEPPED && grows) {
    forgetFailure();
    lendArguments();
    if (!makeSpaceForElements(2)) return outOfMemory();
  }
  const start = out;
  const referencesBefore = references;
  for (let isFirst = true; ; isFirst = false) {
    beginLoan();
    beginWork();
    if (!IS_STEPPED) beginSlice(workAtOnce());
    opened = null;
    countedKeys = 0;
    handler();
    if (IS_STEPPED) releaseVersions();
    else if (opened != null) leaveTrees();
    if (failed) fail(OUT_OF_MEMORY);
    endWork();
    if (hasFailed()) rewind(start, referencesBefore);
    else lendReply(referencesBefore);
    endLoan();
    if (!hasFailed() || failure == TAKES_LONG) return;
    if (failure != OUT_OF_MEMORY || !isFirst || !makeMissingSpace()) break;
  }
  if (failure == OUT_OF_MEMORY) {
    outOfMemory();
  } else if (failureOffset == NO_OFFSET) {
    error(failure);
  } else {
    countError(command, failure);
    textNaming(failure, WORK_TOKEN, <u32>(writeUnsigned(WORK_TOKEN, failureOffset) - WORK_TOKEN));
  }
}

/** Lets the end of the loan free what a job has replaced. After a failure, it may run again. */
function releaseVersions(): void {
  if (job.draft != null) releaseTrees(changetype<TreeValue>(job.draft));
  if (job.pinned != null && !failed && !hasFailed()) releaseTrees(changetype<TreeValue>(job.pinned));
}

/** The argument at this position after the key. */
export function argument(position: u32): usize {
  let arg = firstArg;
  for (; position != 0; position--) arg = nextArg(arg);
  return arg;
}

export function defaultPath(): Span {
  return span(DEFAULT_PATH, 1);
}

/** The argument after the key, if there is one. */
export function pathArgument(): Span {
  return argc > 1 ? argSpan(nextArg(firstArg)) : defaultPath();
}

export function usePath(path: Span): void {
  hasLegacyPath = isLegacy(path);
}

/** Appends what the path selects in the document to `matches()`. Returns false after a failure. */
export function selectPath(path: Span): bool {
  usePath(path);
  selectAll(compilePath(path));
  return !hasFailed();
}

/** The document in the first key's item; for a job, the pinned one. Null if there is none, or after a failure. */
@inline
export function documentIn(item: usize): TreeValue | null {
  const exists = IS_STEPPED ? job.existed : item != 0;
  if (exists && (IS_STEPPED ? job.pinned == null : !hasFormat(item, moduleFormat(MODULE_JSON)))) fail(WRONG_TYPE);
  if (!exists || hasFailed()) return null;
  return IS_STEPPED ? job.pinned : treesOf(item);
}

/** Makes the first key's value the document. Returns false if it is missing, or after a failure. */
export function openToRead(): bool {
  countKey();
  const value = documentIn(IS_STEPPED ? 0 : readKey());
  if (value != null) useRecords(recordsOf(value));
  return value != null;
}

/** Makes the first key's value the document, even if it is missing. Returns false after a failure or an error reply. */
export function openToWrite(): bool {
  if (hasFailed()) return false;
  countKey();
  opened = IS_STEPPED ? openDraftOfJob() : openTrees(firstArg, hash, moduleFormat(MODULE_JSON), 2, 0);
  if (opened != null) useRecords(recordsOf(opened));
  return opened != null;
}

function openDraftOfJob(): TreeValue | null {
  const pinned = documentIn(0);
  if (pinned != null) cloneTrees(changetype<usize>(job.draft), pinned);
  return hasFailed() ? null : job.draft;
}

/** For the key that is open for writing. */
@inline
export function keyExists(): bool {
  return IS_STEPPED ? job.existed : openedItem != 0;
}

/** Opens the first key, which must exist, and selects the path in it. Returns false if the command is over. */
export function selectToWrite(path: Span): bool {
  if (!openToWrite()) return false;
  if (!keyExists()) fail(JSON_NO_KEY);
  return selectPath(path);
}

/** For a value with `nesting` levels that is put inside `depth` containers. */
export function checkDepth(depth: u32, nesting: u32): void {
  if (depth + nesting > JSON_DEPTH_MAX) fail(JSON_TOO_DEEP);
}

/** Directs the changes up to `commit` to a draft, which a failure discards. */
export function beginDraft(): TreeValue {
  const draft = cloneTrees(WORK_DRAFT, changetype<TreeValue>(opened));
  useRecords(recordsOf(draft));
  return draft;
}

export function endDraft(draft: TreeValue): void {
  checkGrowth(bytesOfTrees(changetype<TreeValue>(opened)), bytesOfTrees(draft));
  if (!hasFailed()) replaceTrees(changetype<TreeValue>(opened), draft);
  releaseTrees(draft);
  useRecords(recordsOf(opened));
  setTreeFailed(false);
}

/** Applies the planned edits to the open key. Returns how many had an effect. */
export function applyToKey(): u32 {
  settleEdits();
  if (failed) fail(OUT_OF_MEMORY);
  if (hasFailed() || editCount() == 0) return 0;
  if (areEditsLocal()) {
    applyEdits();
  } else {
    const draft = beginDraft();
    applyEdits();
    tidyDocument();
    endDraft(draft);
  }
  return editCount();
}

/** Ends a write that has changed the open key, unless it has failed. Only a short reply may follow. */
export function commit(event: u32): void {
  if (hasFailed()) return;
  opened = null;
  if (IS_STEPPED) endTreeWrite(job, argSpan(firstArg), hash);
  else closeTrees();
  if (!failed) noteChange(event);
}

/** `applyToKey` and `commit`. Call after writing the reply, unless that is short. */
export function commitEdits(event: u32): u32 {
  const changes = applyToKey();
  if (changes != 0) commit(event);
  return changes;
}

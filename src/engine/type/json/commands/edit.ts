/** `_edit` for a document (type/edit/command.ts): sets or patches it and its expiry as one write, for HTTP. */
import { span } from "../../../base/span";
import { argData, argLength, argSpan, firstArg, hash, nextArg } from "../../../command/context";
import { findKey } from "../../../command/key";
import { OUT_OF_MEMORY } from "../../../generated/texts";
import { noteChange } from "../../../keyspace/keys";
import { expiryOrNone, NO_EXPIRY } from "../../../keyspace/link";
import { EDIT_JSON_MERGE } from "../../../layout/edits";
import { MODULE_JSON } from "../../../layout/modules";
import { NOTE_EXPIRE, NOTE_JSON_MERGE, NOTE_JSON_SET } from "../../../layout/note";
import { moduleFormat, recordsOf } from "../../../module/value";
import { noteKey } from "../../../notify";
import { bytesOfTrees, TreeValue } from "../../../tree/header";
import { cloneTrees, formatTrees, releaseTrees } from "../../../tree/version";
import { storeResult, storeTrees } from "../../../value/store";
import { outsideBytes } from "../../../value/value";
import { ok } from "../../../wire/resp";
import { editDraft } from "../document/edits";
import { storeDocument } from "../document/pack";
import { useRecords } from "../document/records";
import { checkGrowth } from "../loan";
import { IS_STEPPED } from "../mode";
import { job } from "../steps/job";
import { parseJson } from "../text/parse";
import { NULL_WORD } from "../text/scan";
import { fail, hasFailed, WORK_DRAFT, WORK_TOKEN } from "../work";
import { planMerge } from "./merge";
import { defaultPath, documentIn, run } from "./run";

let isReplacing: bool = false;
let newExpiry: i64 = 0;

/** A negative expiry keeps the key's. */
export function editDocument(replaces: bool, expiry: i64): void {
  isReplacing = replaces;
  newExpiry = expiry;
  run(attemptEdit, true);
}

function attemptEdit(): void {
  const edit = nextArg(firstArg);
  const merges = <u32>load<u8>(argData(edit)) == EDIT_JSON_MERGE;
  const text = parseJson(span(argData(edit) + 1, argLength(edit) - 1));
  const item = IS_STEPPED ? 0 : findKey();
  const base: TreeValue | null = isReplacing ? null : documentIn(item);
  if (hasFailed()) return;
  const draft = base != null ? cloneTrees(WORK_DRAFT, base) : formatTrees(WORK_DRAFT, moduleFormat(MODULE_JSON));
  useRecords(recordsOf(draft));
  // A patch for a missing document applies to null, which drops its own nulls.
  store<u32>(WORK_TOKEN, NULL_WORD);
  if (!merges || base == null) storeDocument(merges ? span(WORK_TOKEN, 4) : text);
  if (merges && planMerge(defaultPath(), text)) editDraft();
  checkGrowth(IS_STEPPED ? job.valueBytes : item == 0 ? 0 : outsideBytes(item), bytesOfTrees(draft));
  const oldExpiry = IS_STEPPED ? job.keyExpiry : item == 0 ? NO_EXPIRY : expiryOrNone(item);
  if (!hasFailed() && !storeEdited(draft, newExpiry >= 0 ? newExpiry : oldExpiry)) fail(OUT_OF_MEMORY);
  releaseTrees(draft);
  if (hasFailed()) return;
  noteChange(merges ? NOTE_JSON_MERGE : NOTE_JSON_SET);
  if (newExpiry > 0) noteKey(NOTE_EXPIRE);
  ok();
}

function storeEdited(draft: TreeValue, expiry: i64): bool {
  if (IS_STEPPED) return storeResult<TreeValue>(job, argSpan(firstArg), hash, draft, expiry, storeTrees);
  return storeTrees(findKey(), argSpan(firstArg), hash, draft, expiry);
}

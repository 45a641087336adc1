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
import { bytesOfTrees } from "../../../tree/header";
import { cloneTrees, formatTrees, releaseTrees } from "../../../tree/version";
import { storeTrees } from "../../../value/store";
import { outsideBytes, treesOf } from "../../../value/value";
import { ok } from "../../../wire/resp";
import { editDraft } from "../document/edits";
import { storeDocument } from "../document/pack";
import { useRecords } from "../document/records";
import { checkGrowth } from "../loan";
import { parseJson } from "../text/parse";
import { NULL_WORD } from "../text/scan";
import { fail, hasFailed, WORK_DRAFT, WORK_TOKEN } from "../work";
import { planMerge } from "./merge";
import { defaultPath, run, useItem } from "./run";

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
  const item = findKey();
  const hasBase = !isReplacing && useItem(item);
  if (hasFailed()) return;
  const draft = hasBase ? cloneTrees(WORK_DRAFT, treesOf(item)) : formatTrees(WORK_DRAFT, moduleFormat(MODULE_JSON));
  useRecords(recordsOf(draft));
  // A patch for a missing document applies to null, which drops its own nulls.
  store<u32>(WORK_TOKEN, NULL_WORD);
  if (!merges || !hasBase) storeDocument(merges ? span(WORK_TOKEN, 4) : text);
  if (merges && planMerge(defaultPath(), text)) editDraft();
  checkGrowth(item == 0 ? 0 : outsideBytes(item), bytesOfTrees(draft));
  const expiry = newExpiry >= 0 ? newExpiry : item == 0 ? NO_EXPIRY : expiryOrNone(item);
  if (!hasFailed() && !storeTrees(findKey(), argSpan(firstArg), hash, draft, expiry)) fail(OUT_OF_MEMORY);
  releaseTrees(draft);
  if (hasFailed()) return;
  noteChange(merges ? NOTE_JSON_MERGE : NOTE_JSON_SET);
  if (newExpiry > 0) noteKey(NOTE_EXPIRE);
  ok();
}

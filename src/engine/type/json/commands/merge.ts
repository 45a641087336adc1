/** JSON.MERGE, which applies a merge patch (RFC 7396). */
import { Span, span, spanLength } from "../../../base/span";
import { argc, argSpan } from "../../../command/context";
import { JSON_NOT_AT_ROOT, SYNTAX } from "../../../generated/texts";
import { PATCH_MEMBER_COST, STEP_COST } from "../../../layout/json";
import { NOTE_JSON_MERGE } from "../../../layout/note";
import { nil, ok } from "../../../wire/resp";
import { addMembers, insertOf, insertSince, removeMember, replaceValue } from "../document/edits";
import { findMember, firstMember, nameOf, nextMember, NO_NODE, Node, textOf, valueIn } from "../document/members";
import { compilePath, isRootPath } from "../path/compile";
import { matchAt, matchCount, selectAll } from "../path/select";
import { parsedDepth, parseJson } from "../text/parse";
import { CLOSE_OBJECT, COMMA, isNull, isObject, OPEN_OBJECT, skipValue } from "../text/scan";
import { append, appendByte, appendSpan, fail, hasFailed, inserts, mayContinue, pace, packed } from "../work";
import { applyToKey, argument, checkDepth, commit, keyExists, openToWrite, pathArgument } from "./run";
import { planAddition, replaceDocument } from "./set";

export function merge(): void {
  if (argc > 3) fail(SYNTAX);
  if (!openToWrite()) return;
  const text = parseJson(argSpan(argument(2)));
  if (!keyExists() && !isRootPath(pathArgument())) fail(JSON_NOT_AT_ROOT);
  if (hasFailed()) return;
  let isMerged = true;
  if (!keyExists()) {
    // As in Redis, a patch that has nothing to change is stored with its nulls.
    replaceDocument(text);
  } else {
    isMerged = planMerge(pathArgument(), text);
    isMerged = applyToKey() != 0 || isMerged;
  }
  if (isMerged) commit(NOTE_JSON_MERGE);
  if (isMerged) ok();
  else nil();
}

/** Plans to apply the last text parsed at a path. Returns whether the path selects anything. */
export function planMerge(path: Span, text: Span): bool {
  const nesting = parsedDepth;
  // No chunk is filled until the edits are applied, so the patch can stay in that buffer.
  packed().length = 0;
  appendSpan(packed(), text);
  appendByte(packed(), COMMA);
  const steps = compilePath(path);
  selectAll(steps);
  if (hasFailed()) return false;
  if (matchCount() == 0) {
    planAddition(steps, insertOf(span(packed().data, spanLength(text))), nesting);
    return false;
  }
  for (let i: u32 = 0; i < matchCount() && pace(STEP_COST); i++) {
    checkDepth(matchAt(i).depth, nesting);
    mergeValue(matchAt(i).value, packed().data);
  }
  return true;
}

function mergeValue(target: Node, patch: usize): void {
  if (!isObject(patch) || !isObject(textOf(target))) {
    const start = inserts().length;
    appendWithoutNulls(patch);
    replaceValue(target, insertSince(start));
    return;
  }
  // The new members come first, so that they are one insert.
  const start = inserts().length;
  for (let member = firstMember(patch); member != NO_NODE; member = nextMember(patch, member)) {
    if (!mayContinue(PATCH_MEMBER_COST)) break;
    const value = textOf(valueIn(patch, member));
    if (isNull(value) || findMember(target, nameOf(member)) != NO_NODE) continue;
    appendByte(inserts(), COMMA);
    append(inserts(), textOf(member), value);
    appendWithoutNulls(value);
  }
  if (inserts().length != start) {
    appendByte(inserts(), COMMA);
    addMembers(target, NO_NODE, insertSince(start));
  }
  for (let member = firstMember(patch); member != NO_NODE; member = nextMember(patch, member)) {
    if (!mayContinue(PATCH_MEMBER_COST)) break;
    const old = findMember(target, nameOf(member));
    if (old == NO_NODE) continue;
    const value = textOf(valueIn(patch, member));
    if (isNull(value)) removeMember(old, valueIn(target, old));
    else mergeValue(valueIn(target, old), value);
  }
}

/** What a patch makes of an empty object. */
function appendWithoutNulls(patch: usize): void {
  if (!isObject(patch)) {
    append(inserts(), patch, skipValue(patch));
    return;
  }
  appendByte(inserts(), OPEN_OBJECT);
  const start = inserts().length;
  for (let member = firstMember(patch); member != NO_NODE; member = nextMember(patch, member)) {
    if (!mayContinue(PATCH_MEMBER_COST)) break;
    const value = textOf(valueIn(patch, member));
    if (isNull(value)) continue;
    if (inserts().length != start) appendByte(inserts(), COMMA);
    append(inserts(), textOf(member), value);
    appendWithoutNulls(value);
  }
  appendByte(inserts(), CLOSE_OBJECT);
}

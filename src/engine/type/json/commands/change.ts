/** Runs the writes that change each selected value of one type, and reply with a result for each. */
import { STEP_COST } from "../../../layout/json";
import { array, nil } from "../../../wire/resp";
import { textOf } from "../document/members";
import { Match, matchAt, matchCount } from "../path/select";
import { fail, mayContinue, paceJob } from "../work";
import { commitEdits, hasLegacyPath } from "./run";

/** Plans the edits for a match. If it `replies`, it also writes the result. */
type Change = (match: Match, replies: bool) => void;

/** With a legacy path, the reply is the last result, and `noMatch` the error if there is none. */
export function changeMatches(applies: (value: usize) => bool, change: Change, event: u32, noMatch: u32): void {
  let end = matchCount();
  for (; end != 0 && !applies(textOf(matchAt(end - 1).value)); end--) paceJob(STEP_COST);
  if (!hasLegacyPath) array(matchCount());
  else if (end == 0) fail(noMatch);
  for (let i: u32 = 0; i < matchCount() && mayContinue(STEP_COST); i++) {
    if (applies(textOf(matchAt(i).value))) change(matchAt(i), !hasLegacyPath || i + 1 == end);
    else if (!hasLegacyPath) nil();
  }
  commitEdits(event);
}

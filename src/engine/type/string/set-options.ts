/** Parses the options of SET and MSETEX. */
import { GET as GET_WORD, KEEPTTL, NX, wordOf, XX } from "../../base/words";
import { command, nextArg } from "../../command/context";
import { syntaxError } from "../../command/errors";
import { expiryUnit, INVALID_TIME, readExpiry } from "../../command/expiry-option";
import { SET } from "../../generated/commands";
import { INVALID_EXPIRE_MSETEX, INVALID_EXPIRE_SET } from "../../generated/texts";
import { hasLevel } from "../../level";
import { outStructure } from "../../state";
import { isValueCondition } from "./condition";
import { KEEP_EXPIRY, NO_EXPIRY } from "./value";

@unmanaged
export class SetOptions {
  /** The word NX or XX, or 0. */
  existence: u64;
  /** A time, NO_EXPIRY or KEEP_EXPIRY. */
  expiry: i64;
  /** SET only: the argument IFEQ, IFNE, IFDEQ or IFDNE, or 0. */
  condition: usize;
  /** SET only: GET. */
  wantsOld: bool;
}

/** Parses `left` arguments from `arg` on into the out-structure. Returns null after an error reply. */
export function readSetOptions(arg: usize, left: u32): SetOptions | null {
  const options = outStructure<SetOptions>();
  options.existence = 0;
  options.expiry = NO_EXPIRY;
  options.condition = 0;
  options.wantsOld = false;
  let unit: i32 = -1;
  let time: usize = 0;
  for (; left != 0; left--, arg = nextArg(arg)) {
    const word = wordOf(arg);
    const next = expiryUnit(word);
    if ((word == NX || word == XX) && (options.existence == 0 || options.existence == word)) {
      options.existence = word;
    } else if (word == GET_WORD && command == SET) {
      options.wantsOld = true;
    } else if (word == KEEPTTL && unit < 0) {
      options.expiry = KEEP_EXPIRY;
    } else if (next >= 0 && options.expiry == NO_EXPIRY && unit < 0 && left > 1) {
      unit = next;
      arg = nextArg(arg);
      time = arg;
      left--;
    } else if (allowsCondition(options, word) && left > 1) {
      options.condition = arg;
      arg = nextArg(arg);
      left--;
    } else {
      syntaxError();
      return null;
    }
  }
  if (unit < 0) return options;
  options.expiry = readExpiry(time, unit, command == SET ? INVALID_EXPIRE_SET : INVALID_EXPIRE_MSETEX);
  return options.expiry == INVALID_TIME ? null : options;
}

/** As in Redis, a condition may be repeated, and NX or XX may follow it but not precede it. */
function allowsCondition(options: SetOptions, word: u64): bool {
  if (command != SET || !isValueCondition(word) || !hasLevel(3)) return false;
  return options.existence == 0 && (options.condition == 0 || wordOf(options.condition) == word);
}

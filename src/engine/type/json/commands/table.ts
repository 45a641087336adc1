/** Calls the handler of a JSON command. */
import { command } from "../../../command/context";
import { arrappend, arrindex, arrinsert, arrpop, arrtrim } from "./arrays";
import { get } from "./get";
import { arrlen, debugMemory, objkeys, objlen, resp, strlen, typeOfValues } from "./inspect";
import { mget, mset } from "./many";
import { merge } from "./merge";
import { run } from "./run";
import { calculate, strappend, toggle } from "./scalars";
import { clear, del, set } from "./set";
import * as C from "../../../generated/commands";

/** Returns false if the current command is not one. */
export function runCommand(): bool {
  switch (command) {
    case C.JSON_SET: run(set, true); break;
    case C.JSON_GET: run(get); break;
    case C.JSON_MGET: run(mget); break;
    case C.JSON_MSET: run(mset); break;
    case C.JSON_MERGE: run(merge, true); break;
    case C.JSON_DEL:
    case C.JSON_FORGET: run(del); break;
    case C.JSON_CLEAR: run(clear); break;
    case C.JSON_TYPE: run(typeOfValues); break;
    case C.JSON_TOGGLE: run(toggle); break;
    case C.JSON_NUMINCRBY: run((): void => calculate(false)); break;
    case C.JSON_NUMMULTBY: run((): void => calculate(true)); break;
    case C.JSON_STRLEN: run(strlen); break;
    case C.JSON_STRAPPEND: run(strappend, true); break;
    case C.JSON_OBJKEYS: run(objkeys); break;
    case C.JSON_OBJLEN: run(objlen); break;
    case C.JSON_ARRAPPEND: run(arrappend, true); break;
    case C.JSON_ARRINDEX: run(arrindex); break;
    case C.JSON_ARRINSERT: run(arrinsert, true); break;
    case C.JSON_ARRLEN: run(arrlen); break;
    case C.JSON_ARRPOP: run(arrpop); break;
    case C.JSON_ARRTRIM: run(arrtrim); break;
    case C.JSON_RESP: run(resp); break;
    case C.JSON_DEBUG_MEMORY: run(debugMemory); break;
    default: return false;
  }
  return true;
}

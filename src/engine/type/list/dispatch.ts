/** Calls the handler of a list command. */
import { command } from "../../command/context";
import { linsert, lrem } from "./by-value";
import { lset, ltrim } from "./edit";
import { lmove, rpoplpush } from "./move";
import { bpop, lmpop, pop } from "./pop";
import { lpos } from "./position";
import { push } from "./push";
import { lindex, llen, lrange } from "./read";
import * as C from "../../generated/commands";

/** Returns false if the current command is not one. */
export function dispatchList(): bool {
  switch (command) {
    case C.LPUSH: push(false, false); break;
    case C.RPUSH: push(true, false); break;
    case C.LPUSHX: push(false, true); break;
    case C.RPUSHX: push(true, true); break;
    case C.LPOP: pop(false); break;
    case C.RPOP: pop(true); break;
    case C.LMPOP: lmpop(false); break;
    case C.BLPOP: bpop(false); break;
    case C.BRPOP: bpop(true); break;
    case C.BLMPOP: lmpop(true); break;
    case C.LLEN: llen(); break;
    case C.LINDEX: lindex(); break;
    case C.LRANGE: lrange(); break;
    case C.LPOS: lpos(); break;
    case C.LSET: lset(); break;
    case C.LINSERT: linsert(); break;
    case C.LREM: lrem(); break;
    case C.LTRIM: ltrim(); break;
    case C.LMOVE: lmove(false, false); break;
    case C.BLMOVE: lmove(true, false); break;
    case C.LMOVEM: lmove(false, true); break;
    case C.BLMOVEM: lmove(true, true); break;
    case C.RPOPLPUSH: rpoplpush(false); break;
    case C.BRPOPLPUSH: rpoplpush(true); break;
    default: return false;
  }
  return true;
}

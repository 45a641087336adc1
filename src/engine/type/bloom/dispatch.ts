/** Calls the handler of a command on a Bloom filter. */
import { command } from "../../command/context";
import * as C from "../../generated/commands";
import { add, insert, reserve } from "./add";
import { loadChunk, scanDump } from "./chunks";
import { exists } from "./exists";
import { card, debug, info } from "./info";

/** Returns false if the current command is not one. */
export function dispatchBloom(): bool {
  switch (command) {
    case C.BF_RESERVE: reserve(); break;
    case C.BF_ADD: add(false); break;
    case C.BF_MADD: add(true); break;
    case C.BF_INSERT: insert(); break;
    case C.BF_EXISTS: exists(false); break;
    case C.BF_MEXISTS: exists(true); break;
    case C.BF_INFO: info(); break;
    case C.BF_CARD: card(); break;
    case C.BF_DEBUG: debug(); break;
    case C.BF_SCANDUMP: scanDump(); break;
    case C.BF_LOADCHUNK: loadChunk(); break;
    default: return false;
  }
  return true;
}

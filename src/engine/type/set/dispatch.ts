/** Calls the handler of a set command. */
import { command } from "../../command/context";
import { TYPE_SET } from "../../keyspace/item";
import { randomElements } from "../../value/sample";
import { scanElements } from "../../value/scan";
import { countCombined, replyCombined, storeCombined } from "./algebra";
import { DIFFERENCE, INTERSECTION, UNION } from "./combine";
import { smove } from "./move";
import { spop } from "./pop";
import { scard, sismember, smembers, smismember } from "./read";
import { sadd, srem } from "./write";
import * as C from "../../generated/commands";

/** Returns false if the current command is not one. */
export function dispatchSet(): bool {
  switch (command) {
    case C.SADD: sadd(); break;
    case C.SREM: srem(); break;
    case C.SISMEMBER: sismember(); break;
    case C.SCARD: scard(); break;
    case C.SMEMBERS: smembers(); break;
    case C.SMISMEMBER: smismember(); break;
    case C.SMOVE: smove(); break;
    case C.SPOP: spop(); break;
    case C.SRANDMEMBER: randomElements(TYPE_SET); break;
    case C.SSCAN: scanElements(TYPE_SET); break;
    case C.SINTER: replyCombined(INTERSECTION); break;
    case C.SINTERSTORE: storeCombined(INTERSECTION); break;
    case C.SINTERCARD: countCombined(INTERSECTION); break;
    case C.SUNION: replyCombined(UNION); break;
    case C.SUNIONSTORE: storeCombined(UNION); break;
    case C.SUNIONCARD: countCombined(UNION); break;
    case C.SDIFF: replyCombined(DIFFERENCE); break;
    case C.SDIFFSTORE: storeCombined(DIFFERENCE); break;
    case C.SDIFFCARD: countCombined(DIFFERENCE); break;
    default: return false;
  }
  return true;
}

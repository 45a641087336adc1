/** Calls the handler of a set command. */
import { command } from "../../command/context";
import { scard, sismember, smembers } from "./read";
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
    default: return false;
  }
  return true;
}

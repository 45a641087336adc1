/** Calls the handler of a hash command. */
import { command } from "../../command/context";
import { hget, hgetall, hlen, hmget } from "./read";
import { hdel, hset } from "./write";
import * as C from "../../generated/commands";

/** Returns false if the current command is not one. */
export function dispatchHash(): bool {
  switch (command) {
    case C.HSET: hset(); break;
    case C.HDEL: hdel(); break;
    case C.HGET: hget(); break;
    case C.HMGET: hmget(); break;
    case C.HLEN: hlen(); break;
    case C.HGETALL: hgetall(); break;
    default: return false;
  }
  return true;
}

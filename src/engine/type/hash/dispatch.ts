/** Calls the handler of a hash command. */
import { command } from "../../command/context";
import { TYPE_HASH } from "../../keyspace/item";
import { randomElements } from "../../value/sample";
import { scanElements } from "../../value/scan";
import { hincrby, hincrbyfloat } from "./counter";
import { writeFields } from "./fields";
import { hexists, hget, hmget, hstrlen, httl, readAllFields } from "./read";
import { hdel, hset, hsetnx } from "./write";
import * as C from "../../generated/commands";

/** Returns false if the current command is not one. */
export function dispatchHash(): bool {
  switch (command) {
    case C.HSET: case C.HMSET: hset(); break;
    case C.HDEL: hdel(); break;
    case C.HGET: hget(); break;
    case C.HMGET: hmget(); break;
    case C.HLEN: case C.HGETALL: case C.HKEYS: case C.HVALS: readAllFields(); break;
    case C.HTTL: case C.HPTTL: case C.HEXPIRETIME: case C.HPEXPIRETIME: httl(); break;
    case C.HEXPIRE: case C.HPEXPIRE: case C.HEXPIREAT: case C.HPEXPIREAT:
    case C.HPERSIST: case C.HGETEX: case C.HSETEX: case C.HGETDEL: writeFields(); break;
    case C.HEXISTS: hexists(); break;
    case C.HSTRLEN: hstrlen(); break;
    case C.HSETNX: hsetnx(); break;
    case C.HINCRBY: hincrby(); break;
    case C.HINCRBYFLOAT: hincrbyfloat(); break;
    case C.HRANDFIELD: randomElements(TYPE_HASH); break;
    case C.HSCAN: scanElements(TYPE_HASH); break;
    default: return false;
  }
  return true;
}

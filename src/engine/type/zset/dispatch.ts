/** Calls the handler of a sorted set command. */
import { command } from "../../command/context";
import { NOTE_ZREMRANGEBYLEX, NOTE_ZREMRANGEBYRANK, NOTE_ZREMRANGEBYSCORE } from "../../layout/note";
import { zadd, zincrby } from "./add";
import { dispatchSortedSetAlgebra } from "./algebra/commands";
import { zcard, zmscore, zrank, zscore } from "./lookup";
import { bzpop, zmpop, zpop } from "./pop";
import { BY_LEX, BY_OPTIONS, BY_RANK, BY_SCORE, zcount, zrange } from "./range";
import { zrangestore } from "./range-store";
import { zrem, zremrange } from "./remove";
import { REVERSED } from "./reply";
import { zrandmember } from "./sample";
import { zscan } from "./scan";
import * as C from "../../generated/commands";

/** Returns false if the current command is not one. */
export function dispatchZset(): bool {
  switch (command) {
    case C.ZADD: zadd(); break;
    case C.ZINCRBY: zincrby(); break;
    case C.ZREM: zrem(); break;
    case C.ZCARD: zcard(); break;
    case C.ZSCORE: zscore(); break;
    case C.ZMSCORE: zmscore(); break;
    case C.ZRANK: zrank(false); break;
    case C.ZREVRANK: zrank(true); break;
    case C.ZCOUNT: zcount(BY_SCORE); break;
    case C.ZLEXCOUNT: zcount(BY_LEX); break;
    case C.ZRANGE: zrange(BY_OPTIONS, 0); break;
    case C.ZRANGESTORE: zrangestore(); break;
    case C.ZREVRANGE: zrange(BY_RANK, REVERSED); break;
    case C.ZRANGEBYSCORE: zrange(BY_SCORE, 0); break;
    case C.ZREVRANGEBYSCORE: zrange(BY_SCORE, REVERSED); break;
    case C.ZRANGEBYLEX: zrange(BY_LEX, 0); break;
    case C.ZREVRANGEBYLEX: zrange(BY_LEX, REVERSED); break;
    case C.ZREMRANGEBYRANK: zremrange(BY_RANK, NOTE_ZREMRANGEBYRANK); break;
    case C.ZREMRANGEBYSCORE: zremrange(BY_SCORE, NOTE_ZREMRANGEBYSCORE); break;
    case C.ZREMRANGEBYLEX: zremrange(BY_LEX, NOTE_ZREMRANGEBYLEX); break;
    case C.ZPOPMIN: zpop(false); break;
    case C.ZPOPMAX: zpop(true); break;
    case C.BZPOPMIN: bzpop(false); break;
    case C.BZPOPMAX: bzpop(true); break;
    case C.ZMPOP: zmpop(false); break;
    case C.BZMPOP: zmpop(true); break;
    case C.ZRANDMEMBER: zrandmember(); break;
    case C.ZSCAN: zscan(); break;
    default: return dispatchSortedSetAlgebra();
  }
  return true;
}

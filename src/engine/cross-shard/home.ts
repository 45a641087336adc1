/** Moves the home of a command that finds out only while it runs which key it works on, such as LMPOP. */
import { frame } from "../command/context";
import { Part } from "./part";
import { currentPart, onShard, ownerOf, thisShard } from "./remote";

type Continuation = (key: usize, value: u32, flag: bool) => void;

/**
 * Goes on with `handler` on the shard of the argument `key`, before any other command. The handler may reply or start
 * a job. The caller must not have replied, and must end now.
 */
export function continueOn(key: usize, handler: Continuation, value: u32, flag: bool): void {
  const shard = ownerOf(key);
  if (shard == thisShard()) {
    handler(key, value, flag);
    return;
  }
  changetype<Part>(currentPart).nextHome = shard;
  // Arguments are aligned, so the offset has a spare bit.
  onShard(shard, becomeHome, changetype<usize>(handler), (key - frame) | <usize>flag, value);
}

function becomeHome(handler: usize, offsetAndFlag: usize, value: usize): i64 {
  const part = changetype<Part>(currentPart);
  part.handler = handler;
  part.keyOffset = <u32>offsetAndFlag & ~1;
  part.flag = (offsetAndFlag & 1) != 0;
  part.value = <u32>value;
  return 0;
}

export function runContinuation(part: Part): void {
  changetype<Continuation>(part.handler)(frame + part.keyOffset, part.value, part.flag);
}

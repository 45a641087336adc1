/** Moves the home of a command that finds out only while it runs which key it works on, such as LMPOP. */
import { frame } from "../command/context";
import { Part } from "./part";
import { currentPart, onShard, ownerOf, thisShard } from "./remote";

type Continuation = (key: usize, value: u32) => void;

/**
 * Goes on with `handler` on the shard of the argument `key`, before any other command. The handler may reply or start
 * a job. The caller must not have replied, and must end now.
 */
export function continueOn(key: usize, handler: Continuation, value: u32): void {
  const shard = ownerOf(key);
  if (shard == thisShard()) {
    handler(key, value);
    return;
  }
  changetype<Part>(currentPart).nextHome = shard;
  onShard(shard, becomeHome, changetype<usize>(handler), key - frame, value);
}

function becomeHome(handler: usize, keyOffset: usize, value: usize): i64 {
  const part = changetype<Part>(currentPart);
  part.handler = handler;
  part.keyOffset = <u32>keyOffset;
  part.value = <u32>value;
  return 0;
}

export function runContinuation(part: Part): void {
  changetype<Continuation>(part.handler)(frame + part.keyOffset, part.value);
}

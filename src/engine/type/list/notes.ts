/** What follows a change of a list: counters, key events and signals to waiting clients. */
import { NOTE_DEL, NOTE_LPOP, NOTE_LPUSH, NOTE_RPOP, NOTE_RPUSH } from "../../layout/note";
import { STAT_DIRTY } from "../../layout/stats";
import { noteArgument, wanted } from "../../notify";
import { countMany } from "../../stats";
import { WRITE_EMPTIED, WRITE_FAILED } from "../../value/edit";
import { signalKey } from "../../wait/signal";

/** `outcome` is that of `closeTrees`. Returns whether the write has happened. */
@inline
export function noteListChange(outcome: u32, key: usize, event: u32, changes: u32): bool {
  if (outcome == WRITE_FAILED) return false;
  countMany(STAT_DIRTY, changes);
  if (wanted(event)) noteArgument(event, key);
  if (outcome == WRITE_EMPTIED) noteArgument(NOTE_DEL, key);
  return true;
}

@inline
export function notePush(outcome: u32, key: usize, isRight: bool, pushed: u32): bool {
  // BLMOVEM EXACTLY waits for an existing list to grow.
  signalKey(key);
  return noteListChange(outcome, key, isRight ? NOTE_RPUSH : NOTE_LPUSH, pushed);
}

@inline
export function notePop(outcome: u32, key: usize, isRight: bool, popped: u32): bool {
  return noteListChange(outcome, key, isRight ? NOTE_RPOP : NOTE_LPOP, popped);
}

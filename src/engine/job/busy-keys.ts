/** Exact checks for keys that a job is working on. Unlike filter.ts, these have no false positives. */
import { equalBytes } from "../base/bytes";
import { argData, argLength } from "../command/context";
import { state } from "../state";
import { firstKeyOf, frameKeyCount, hashOfKey, nextKeyOf } from "../wire/keys";
import { Job, JOB_EACH_KEY, JOB_LOAD } from "./job";
import { markHeld } from "./roll";
import { Suspended } from "./suspended";

/** Whether a suspended batch is at work on the keys of its first frame, and nobody may come between. */
function holds(entry: Suspended): bool {
  if (entry.job == 0) return false;
  const kind = changetype<Job>(entry.job).kind;
  return kind != JOB_LOAD && kind != JOB_EACH_KEY;
}

/** Marks in the roll of a job that begins, whose request is `frame`, the keys that others are at work on. */
export function markAtWork(roll: usize, frame: usize): void {
  for (let address: usize = state().suspendedHead; address != 0; address = changetype<Suspended>(address).next) {
    const entry = changetype<Suspended>(address);
    if (!holds(entry)) continue;
    const keys = frameKeyCount(entry.frame);
    let key = firstKeyOf(entry.frame);
    for (let i: u32 = 0; i < keys; i++, key = nextKeyOf(entry.frame, key)) {
      const keyHash = hashOfKey(entry.frame, key, i);
      markHeld(roll, frame, argData(key), argLength(key), keyHash);
    }
  }
}

/** Whether somebody is at work on the key that an argument names. */
export function isAtWork(argument: usize, hash: u64): bool {
  for (let address: usize = state().suspendedHead; address != 0; address = changetype<Suspended>(address).next) {
    const entry = changetype<Suspended>(address);
    if (!holds(entry)) continue;
    const keys = frameKeyCount(entry.frame);
    let key = firstKeyOf(entry.frame);
    for (let i: u32 = 0; i < keys; i++, key = nextKeyOf(entry.frame, key)) {
      const keyHash = hashOfKey(entry.frame, key, i);
      if (keyHash == hash && argLength(key) == argLength(argument)
        && equalBytes(argData(key), argData(argument), argLength(key))) return true;
    }
  }
  return false;
}

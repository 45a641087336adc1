/** Exact checks for keys that a job is working on. Unlike filter.ts, these have no false positives. */
import { equalBytes } from "../base/bytes";
import { argData, argLength } from "../command/context";
import { state } from "../state";
import { firstKeyOf, frameKeyCount, hashOfKey, nextKeyOf } from "../wire/keys";
import { Job, JOB_EACH_KEY, JOB_LOAD } from "./job";
import { flagBusy } from "./key-table";
import { Suspended } from "./suspended";

/** Whether a suspended batch has a job that needs exclusive access to the keys of its first frame. */
function holds(entry: Suspended): bool {
  if (entry.job == 0) return false;
  const kind = changetype<Job>(entry.job).kind;
  return kind != JOB_LOAD && kind != JOB_EACH_KEY;
}

/** Flags the keys that other jobs are working on, in the key table of the request `frame`. */
export function flagBusyKeys(keyTable: usize, frame: usize): void {
  for (let address: usize = state().suspendedHead; address != 0; address = changetype<Suspended>(address).next) {
    const entry = changetype<Suspended>(address);
    if (!holds(entry)) continue;
    const keys = frameKeyCount(entry.frame);
    let key = firstKeyOf(entry.frame);
    for (let i: u32 = 0; i < keys; i++, key = nextKeyOf(entry.frame, key)) {
      const keyHash = hashOfKey(entry.frame, key, i);
      flagBusy(keyTable, frame, argData(key), argLength(key), keyHash);
    }
  }
}

/** Whether a job is working on the key in `argument`. */
export function isKeyBusy(argument: usize, hash: u64): bool {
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

/** Exact checks for keys that a job is working on. Unlike filter.ts, these have no false positives. */
import { equalBytes } from "../base/bytes";
import { argData, argLength } from "../command/context";
import { state } from "../state";
import { keyArgument, keyHash, nextKey } from "../wire/keys";
import { flagBusy } from "./key-table";
import { hasBegun, keysHeldBy, Suspended } from "./suspended";

/** Flags the keys that other jobs are working on, in the key table of the request `frame`. */
export function flagBusyKeys(keyTable: usize, frame: usize): void {
  for (let address: usize = state().suspendedHead; address != 0; address = changetype<Suspended>(address).next) {
    const entry = changetype<Suspended>(address);
    if (!hasBegun(entry)) continue;
    for (let key = keysHeldBy(entry); key != 0; key = nextKey(entry.frame, key)) {
      const name = keyArgument(key);
      flagBusy(keyTable, frame, argData(name), argLength(name), keyHash(entry.frame, key));
    }
  }
}

/** Whether a job is working on the key in `argument`. */
export function isKeyBusy(argument: usize, hash: u64): bool {
  for (let address: usize = state().suspendedHead; address != 0; address = changetype<Suspended>(address).next) {
    const entry = changetype<Suspended>(address);
    if (!hasBegun(entry)) continue;
    for (let key = keysHeldBy(entry); key != 0; key = nextKey(entry.frame, key)) {
      const name = keyArgument(key);
      if (keyHash(entry.frame, key) == hash && argLength(name) == argLength(argument)
        && equalBytes(argData(name), argData(argument), argLength(name))) return true;
    }
  }
  return false;
}

/**
 * Between a command and those with many keys that count as done before it, but have yet to come to its keys: they deal with these
 * first (each-key.ts).
 */
import { isEachKey } from "../job/filter";
import { JOB_EACH_KEY } from "../job/job";
import { EachKeyJob, GIVEN_UP, KEYS_AT_ONCE, READY } from "../job/long";
import { batchOf, entryOfBatch, Suspended } from "../job/suspended";
import { BATCH_CONNECTION, BATCH_EXCHANGE } from "../layout/batch";
import { state } from "../state";
import { firstKeyOf, frameKeyCount, hashOfKey, nextKeyOf } from "../wire/keys";
import { ok } from "../wire/resp";
import { lastInteger, readInteger } from "./arguments";
import { argData, argLength, firstArg, nextArg } from "./context";
import { begin, dealWith } from "./each-key";
import { enterHeader } from "./enter";
import { isWrite } from "./logged";

/** Has all that is done before a frame deal with its keys. False: for want of memory it has to wait. */
export function settle(frame: usize): bool {
  const s = state();
  const writes = isWrite(frame);
  const keys = frameKeyCount(frame);
  let done = true;
  // One that has many keys itself has its turn when those before it are through.
  const hasMany = keys > KEYS_AT_ONCE && isEachKey(frame);
  let key = firstKeyOf(frame);
  for (let i: u32 = 0; !hasMany && i < keys && done; i++, key = nextKeyOf(frame, key)) {
    const keyHash = hashOfKey(frame, key, i);
    for (let address: usize = s.firstLong; address != 0 && done; address = changetype<EachKeyJob>(address).next) {
      const job = changetype<EachKeyJob>(address);
      // Those that only read don't mind each other; but who reads comes before the next who writes.
      if (!writes && !isWriteFrom(job)) break;
      s.changing = 1;
      done = dealWith(job, argData(key), argLength(key), keyHash);
      s.changing = 0;
    }
  }
  enterHeader(s.currentBatch);
  return done;
}

/** Whether one of the jobs from this one on changes data. */
function isWriteFrom(job: EachKeyJob): bool {
  while (!isWrite(entryOfBatch(job.batch).frame)) {
    if (job.next == 0) return false;
    job = changetype<EachKeyJob>(job.next);
  }
  return true;
}

/** `_go exchange begins`: the acceptor has heard that all parts of a command are ready (1), or that one will not be (0). */
export function goCommand(): void {
  if (!readInteger(firstArg)) return;
  const exchange = <u32>lastInteger();
  if (!readInteger(nextArg(firstArg))) return;
  const s = state();
  for (let address: usize = s.suspendedHead; address != 0; address = changetype<Suspended>(address).next) {
    const entry = changetype<Suspended>(address);
    const batch = batchOf(entry);
    if (load<u32>(batch, BATCH_CONNECTION) != 0 || load<u32>(batch, BATCH_EXCHANGE) != exchange || entry.job == 0) continue;
    const job = changetype<EachKeyJob>(entry.job);
    if (job.kind != JOB_EACH_KEY || job.phase != READY) continue;
    if (lastInteger() != 0) begin(job);
    else job.phase = GIVEN_UP;
    s.running = 1;
    break;
  }
  ok();
}

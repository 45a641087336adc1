/**
 * Keeps many-key jobs (each-key.ts) atomic. Before a command runs, each job that logically precedes it processes the
 * keys that they have in common.
 */
import { isFlush, isWide, keysToHold } from "../job/filter";
import { JOB_EACH_KEY } from "../job/job";
import { CANCELLED, EachKeyJob, READY } from "../job/many-keys";
import { appendEntry, batchOf, entryBefore, entryOfBatch, hold, Suspended, unlinkEntry } from "../job/suspended";
import { BATCH_CONNECTION, BATCH_EXCHANGE } from "../layout/batch";
import { state } from "../state";
import { hasPatterns } from "../wire/key-patterns";
import { isKeyWritten, keyArgument, keyHash, nextKey } from "../wire/keys";
import { ok } from "../wire/resp";
import { lastInteger, readInteger } from "./arguments";
import { argData, argLength, firstArg, nextArg } from "./context";
import { begin, settleKey } from "./each-key";
import { enterHeader } from "./enter";
import { isWrite } from "./logged";

/** Makes all earlier jobs process the frame's keys. Returns false if the frame must wait for them instead. */
export function settle(frame: usize): bool {
  const s = state();
  let done = !isWide(frame) && !hasPatterns(frame) && !isFlush(frame);
  // A frame that becomes such a job itself needs no settling: it runs after the earlier jobs.
  for (let key = keysToHold(frame); key != 0 && done; key = nextKey(frame, key)) {
    const name = keyArgument(key);
    const nameHash = keyHash(frame, key);
    for (let address: usize = s.firstEachKeyJob; address != 0 && done; address = changetype<EachKeyJob>(address).next) {
      const job = changetype<EachKeyJob>(address);
      // Reads do not conflict, but a reading job must see the key before a later job writes it.
      if (!isKeyWritten(frame, key) && !isWriteFrom(job)) break;
      s.changing = 1;
      done = settleKey(job, argData(name), argLength(name), nameHash);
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

/** `_go exchange begins`: begins a waiting job because all shards are ready (1), or cancels it (0). */
export function goCommand(): void {
  if (!readInteger(firstArg)) return;
  const exchange = <u32>lastInteger();
  if (!readInteger(nextArg(firstArg))) return;
  const s = state();
  for (let address: usize = s.suspendedHead; address != 0; address = changetype<Suspended>(address).next) {
    const entry = changetype<Suspended>(address);
    const batch = batchOf(entry);
    if (load<u32>(batch, BATCH_CONNECTION) != 0 || load<u32>(batch, BATCH_EXCHANGE) != exchange || entry.job == 0) {
      continue;
    }
    const job = changetype<EachKeyJob>(entry.job);
    if (job.kind != JOB_EACH_KEY || job.phase != READY) continue;
    if (lastInteger() != 0) beginInLine(entry, job);
    else job.phase = CANCELLED;
    s.running = 1;
    break;
  }
  ok();
}

/** The job takes the place of `_go` in the order of requests, which is the same on all its shards. */
function beginInLine(entry: Suspended, job: EachKeyJob): void {
  unlinkEntry(entry, entryBefore(entry));
  entry.next = 0;
  appendEntry(entry);
  begin(job);
  hold(entry);
}

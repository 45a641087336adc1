/**
 * A many-key job (command/each-key.ts) overtakes commands that wait for held keys. That is wrong only for a command over
 * several shards: it may have run on the others already, or precede the job there.
 */
import { argData, argLength } from "../command/context";
import { isWrite } from "../command/logged";
import { BATCH_CONNECTION, BATCH_GATHER, BATCH_TOGETHER, FRAME_SIZE } from "../layout/batch";
import { state } from "../state";
import { hasPatterns } from "../wire/key-patterns";
import { firstKey, keyArgument, keyHash, nextKey } from "../wire/keys";
import { isWide } from "./filter";
import { isWaitingPart } from "./job";
import { isPending } from "./key-table";
import { EachKeyJob } from "./many-keys";
import { batchOf, entryOfBatch, hasBatchFlag, isBarrier, isSplitPart, Suspended } from "./suspended";

/** Whether the job has to wait before it begins. Its key table must be complete. */
export function mustYield(job: EachKeyJob): bool {
  const own = entryOfBatch(job.batch);
  const sender = load<u32>(job.batch, BATCH_CONNECTION);
  let isPastOwn = false;
  for (let address = state().suspendedHead; address != 0; address = changetype<Suspended>(address).next) {
    const entry = changetype<Suspended>(address);
    const isOwn = address == changetype<u32>(own);
    isPastOwn = isPastOwn || isOwn;
    // Commands that arrived while the job was indexing count too, up to the first that may be waiting for the job.
    if (isOwn) {
      if (hasBatchFlag(own, BATCH_TOGETHER) || (own.frames > 1 && hasBatchFlag(own, BATCH_GATHER))) break;
    } else if (isPastOwn && sender != 0 && load<u32>(batchOf(entry), BATCH_CONNECTION) == sender) {
      break;
    } else if (precedes(entry, job.keyTable, own.frame)) {
      return true;
    }
  }
  return false;
}

function precedes(entry: Suspended, keyTable: usize, request: usize): bool {
  if (isBarrier(entry)) return true;
  if (isWaitingPart(entry.job)) return conflicts(entry.frame, keyTable, request);
  if (!hasBatchFlag(entry, BATCH_GATHER)) return false;
  for (let left = entry.frames, at: usize = entry.frame; left != 0; left--, at += load<u32>(at, FRAME_SIZE)) {
    if (isSplitPart(at) && conflicts(at, keyTable, request)) return true;
  }
  return false;
}

/** Whether the order of the frames `waiting` and `request` can matter. */
function conflicts(waiting: usize, keyTable: usize, request: usize): bool {
  if (!isWrite(waiting) && !isWrite(request)) return false;
  if (isWide(waiting) || hasPatterns(waiting)) return true;
  for (let key = firstKey(waiting); key != 0; key = nextKey(waiting, key)) {
    const name = keyArgument(key);
    if (isPending(keyTable, request, argData(name), argLength(name), keyHash(waiting, key))) return true;
  }
  return false;
}

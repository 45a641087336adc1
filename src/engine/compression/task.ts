/**
 * Compresses one string at a time, a long one in steps. Its blob is pinned meanwhile, so a write to the key makes
 * another, and the result is then dropped.
 */
import { blobData, blobLength, dropBlob, newLentBlob, setBlobLength, shareBlob } from "../keyspace/blob";
import { blobOfItem, flagsOf, SEPARATE, storedData, storedLength } from "../keyspace/item";
import { COMPRESSED_HEADER, GAIN_SHARE } from "../layout/compression";
import { isLiveItem } from "../memory/blocks";
import { compressPart, TRIAL_BYTES } from "../snapshot/rdb/lzf";
import { state } from "../state";
import { compressesAll, hasTask } from "./candidates";
import { storeCompressed } from "./form";
import { formatCompressed } from "./value";

/** The input of one step, about 0.1 ms. Every inline string fits. */
export const STEP_BYTES: u32 = 32 * 1024;

/** Begins to compress a plain string. Returns the work of the first step, in bytes of input. */
export function beginTask(item: usize): u32 {
  const s = state();
  assert(!hasTask());
  const length = storedLength(item);
  const most = compressesAll() ? length + length / 16 + 16 : length - length / GAIN_SHARE;
  s.taskOutput = newLentBlob(COMPRESSED_HEADER + most);
  if (s.taskOutput == 0) return TRIAL_BYTES;
  setBlobLength(s.taskOutput, COMPRESSED_HEADER);
  s.taskLimit = most;
  s.taskItem = item;
  s.taskSource = (flagsOf(item) & SEPARATE) != 0 ? blobOfItem(item) : 0;
  if (s.taskSource != 0) shareBlob(s.taskSource);
  s.taskDone = 0;
  return stepTask();
}

/** Returns the work done, in bytes of input. */
export function stepTask(): u32 {
  const s = state();
  const item = s.taskItem;
  if (s.taskDone != 0 && !isSource(item)) return endTask(1);
  const length = storedLength(item);
  const bytes = min(length - s.taskDone, STEP_BYTES);
  const value = blobData(s.taskOutput);
  const written = blobLength(s.taskOutput);
  const from = storedData(item);
  const isTrial = s.taskDone == 0 && !compressesAll();
  // A string whose first part does not shrink is given up.
  const room = isTrial ? bytes - bytes / GAIN_SHARE : COMPRESSED_HEADER + s.taskLimit - written;
  const added = compressPart(from, from + s.taskDone, bytes, value + written, room, isTrial);
  if (added == 0) return endTask(min(bytes, TRIAL_BYTES));
  setBlobLength(s.taskOutput, written + added);
  s.taskDone += bytes;
  if (s.taskDone < length) return bytes;
  formatCompressed(value, length, written + added - COMPRESSED_HEADER);
  storeCompressed(item, value, written + added, !compressesAll());
  return endTask(bytes);
}

/** Whether the address is still that of an item with the pinned blob. */
function isSource(item: usize): bool {
  return isLiveItem(item) && (flagsOf(item) & SEPARATE) != 0 && blobOfItem(item) == state().taskSource;
}

export function endTask(work: u32 = 0): u32 {
  const s = state();
  if (!hasTask()) return work;
  if (s.taskSource != 0) dropBlob(s.taskSource);
  dropBlob(s.taskOutput);
  s.taskItem = 0;
  return work;
}

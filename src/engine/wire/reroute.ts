/**
 * Routes the frames of a log entry again, because its writer placed keys differently (consensus/apply/rerouter.ts).
 * A frame keeps its index and its batch's place, so its changes get the same version on every node. Reads are dropped:
 * only their sender's node runs them. Frames in the log have no external arguments.
 */
import { copyBytes } from "../base/bytes";
import { addPartSlot, appendPartBins, clearPartBins } from "../bins/parts";
import { argLength } from "../command/context";
import { isWrite } from "../command/logged";
import { EVICT } from "../generated/commands";
import { hashOf } from "../index/hash";
import { shardAmong } from "../index/placement";
import {
  BATCH_FRAMES, BATCH_HEADER, FRAME_ARGC, FRAME_BINS_SIZE, FRAME_COMMAND, FRAME_HASH, FRAME_INDEX, FRAME_SIZE,
} from "../layout/batch";
import { COMMAND_FLAGS, COMMAND_SPLIT_OK, COMMAND_SPLIT_SUM } from "../layout/command";
import { SHARDS_MAX } from "../layout/placement";
import { REROUTE_DONE, REROUTE_NO_MEMORY } from "../layout/reroute";
import { allocateWork } from "../memory/heap";
import { commandEntry } from "./commands";
import { hasPatterns } from "./key-patterns";
import { skipArguments } from "./key-run";
import { firstKey, frameKeyCount, keyArgument, nextKey } from "./keys";
import { claimFrame, detachParcels, newParcels, Parcels } from "./parcels";
import { slotOfArgument } from "./sharding";
import { FRAME_MAX } from "./staging";

/** Followed in memory by its sources. */
@unmanaged
export class Rerouter {
  parcels: Parcels;
  sources: u32;
  /** The batch of the frame that was taken last. */
  batch: u32;
}

/** A batch of the entry, its next frame, and the number of frames from there on. */
@unmanaged
class Source {
  batch: u32;
  frame: u32;
  left: u32;
}

@inline
function sourceAt(r: Rerouter, i: u32): Source {
  return changetype<Source>(changetype<usize>(r) + offsetof<Rerouter>() + i * offsetof<Source>());
}

/** Call while the heap is still empty. */
export function newRerouter(shards: u32): Rerouter {
  const r = changetype<Rerouter>(allocateWork(offsetof<Rerouter>() + SHARDS_MAX * offsetof<Source>()));
  r.parcels = newParcels(shards);
  r.sources = 0;
  return r;
}

/** Adds a batch of the exchange to route next. There is at most one for each shard of the writer. */
export function addSource(r: Rerouter, batch: u32): void {
  assert(r.sources < SHARDS_MAX);
  const source = sourceAt(r, r.sources++);
  source.batch = batch;
  source.frame = batch + BATCH_HEADER;
  source.left = load<u16>(batch, BATCH_FRAMES);
}

/**
 * Moves the sources' frames to parcels, in the order of their requests. Returns REROUTE_..., or the address of a frame
 * that must run as a local change. The next call goes on after it.
 */
export function reroute(r: Rerouter): usize {
  for (let frame = takeFrame(r); frame != 0; frame = takeFrame(r)) {
    const result = isWrite(frame) ? routeFrame(r, frame) : REROUTE_DONE;
    if (result != REROUTE_DONE) return result;
  }
  r.sources = 0;
  return REROUTE_DONE;
}

/** The batch of the frame that `reroute` has returned. */
export function stoppedBatch(r: Rerouter): u32 {
  return r.batch;
}

/** The first of the parcels built since the last call, or 0. The caller frees them. */
export function takeParcels(r: Rerouter): u32 {
  return detachParcels(r.parcels);
}

/** The sources' next frame with the lowest index, or 0. */
function takeFrame(r: Rerouter): usize {
  let best = sourceAt(r, 0);
  let lowest = u32.MAX_VALUE;
  for (let i: u32 = 0; i < r.sources; i++) {
    const source = sourceAt(r, i);
    if (source.left == 0 || <u32>load<u16>(source.frame, FRAME_INDEX) >= lowest) continue;
    lowest = load<u16>(source.frame, FRAME_INDEX);
    best = source;
  }
  if (lowest == u32.MAX_VALUE) return 0;
  const frame = best.frame;
  best.frame += load<u32>(frame, FRAME_SIZE);
  best.left--;
  r.batch = best.batch;
  return frame;
}

function routeFrame(r: Rerouter, frame: usize): usize {
  const command: u32 = load<u16>(frame, FRAME_COMMAND);
  const size = load<u32>(frame, FRAME_SIZE);
  const keys = frameKeyCount(frame);
  // `_evict volatile key...` has few keys, and need not be atomic.
  if (command == EVICT) return splitFrame(r, frame, keys, 1);
  // A write without keys is for all shards. The acceptor looks at very many keys in slices.
  if (keys == 0 || (keys > 1 && size > FRAME_MAX) || hasPatterns(frame)) return frame;
  const first = firstKey(frame);
  const shard = shardOf(r, keyArgument(first));
  for (let k = nextKey(frame, first); k != 0; k = nextKey(frame, k)) {
    if (shardOf(r, keyArgument(k)) == shard) continue;
    const flags: u32 = load<u16>(commandEntry(command), COMMAND_FLAGS);
    return (flags & (COMMAND_SPLIT_OK | COMMAND_SPLIT_SUM)) != 0 ? splitFrame(r, frame, keys, 0) : frame;
  }
  const copy = claimFrame(r.parcels, shard, r.batch, size);
  if (copy == 0) return REROUTE_NO_MEMORY;
  copyBytes(copy, frame, size);
  return REROUTE_DONE;
}

/** Makes a frame for each key and its value, if any. Each repeats the `common` arguments before the first key. */
function splitFrame(r: Rerouter, frame: usize, keys: u32, common: u32): usize {
  const step = (load<u32>(frame, FRAME_ARGC) - common) / keys;
  let key = keyArgument(firstKey(frame));
  const headBytes = <u32>(key - frame);
  // This thread does not know whether the cluster is partitioned.
  clearPartBins();
  for (let i: u32 = 0, at = key; i < keys; i++, at = skipArguments(at, step)) addPartSlot(slotOfArgument(at));
  for (let i: u32 = 0; i < keys; i++) {
    const next = skipArguments(key, step);
    const size = (headBytes + <u32>(next - key) + 7) & ~7;
    const part = claimFrame(r.parcels, shardOf(r, key), r.batch, size + FRAME_BINS_SIZE);
    if (part == 0) return REROUTE_NO_MEMORY;
    copyBytes(part, frame, headBytes);
    copyBytes(part + headBytes, key, <u32>(next - key));
    store<u32>(part, size, FRAME_SIZE);
    store<u32>(part, common + step, FRAME_ARGC);
    store<u64>(part, hashOf(key + 4, argLength(key)), FRAME_HASH);
    appendPartBins(part);
    key = next;
  }
  return REROUTE_DONE;
}

@inline
function shardOf(r: Rerouter, key: usize): u32 {
  return shardAmong(key + 4, argLength(key), r.parcels.shards);
}

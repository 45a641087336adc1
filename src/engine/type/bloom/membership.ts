/** Hashes an item, looks for it, and adds it. Its two hashes are Redis's. */
import { addMurmurWords, beginMurmur, endMurmur } from "../../base/murmur";
import { argData, argLength } from "../../command/context";
import { Tree } from "../../tree/header";
import {
  appendNewLayer, bitOf, copyFilter, countItem, Filter, filterOf, lastLayer, Layer, layerOf, storeFilter,
} from "./filter";
import { setBit, testBit, unsetBits } from "./pages";

const SEED: u64 = 0xc6a4a7935bd1e995;
/** Bytes of a long item that are hashed at a time. */
const PIECE: u32 = 32 * 1024;
/** Hashing this many bytes takes about as long as reading a bit. */
export const BYTES_PER_PROBE: u32 = 128;

/** Results of `addItem`. */
export const ITEM_EXISTED: u32 = 0;
export const ITEM_ADDED: u32 = 1;
/** The filter does not scale; its next layer would exceed a limit. */
export const FILTER_FULL: u32 = 2;
export const FILTER_TOO_LARGE: u32 = 3;

/** The item that was last hashed. */
let first: u64 = 0;
let second: u64 = 0;

/** A measure of the time spent: the bits that have been read or written. */
export let probes: u32 = 0;

@inline
export function resetProbes(): void {
  probes = 0;
}

@inline
export function hashItem(arg: usize): void {
  first = endMurmur(beginMurmur(SEED, argLength(arg)), argData(arg), argLength(arg));
  second = endMurmur(beginMurmur(first, argLength(arg)), argData(arg), argLength(arg));
}

/** The state of `hashSome`. It begins as zeros. */
@unmanaged
export class LongHash {
  first: u64;
  partial: u64;
  /** Bytes in `partial`. */
  bytes: u32;
  hasFirst: bool;
}

/** One step of `hashItem`. Returns true after the last. */
export function hashSome(state: LongHash, arg: usize): bool {
  const data = argData(arg) + state.bytes;
  const left = argLength(arg) - state.bytes;
  if (state.bytes == 0) state.partial = beginMurmur(state.hasFirst ? state.first : SEED, left);
  probes += 1 + min(left, PIECE) / BYTES_PER_PROBE;
  if (left > PIECE) {
    state.partial = addMurmurWords(state.partial, data, PIECE);
    state.bytes += PIECE;
    return false;
  }
  const hash = endMurmur(state.partial, data, left);
  state.bytes = 0;
  state.hasFirst = !state.hasFirst;
  if (state.hasFirst) {
    state.first = hash;
    return false;
  }
  first = state.first;
  second = hash;
  return true;
}

@inline
function isInLayer(records: Tree, layer: Layer, isFromRedis: bool): bool {
  for (let left = layer.hashes, sum = first; left != 0; left--, sum += second) {
    probes++;
    if (!testBit(records, layer, bitOf(sum, layer.bytes, isFromRedis))) return false;
  }
  return true;
}

/** A mask of the hashed item's bits that the last layer lacks; 0 if the item may have been added. */
function missingBits(records: Tree, filter: Filter): u64 {
  probes += lastLayer(filter).hashes;
  const isFromRedis = filter.isFromRedis != 0;
  const missing = unsetBits(records, lastLayer(filter), first, second, isFromRedis);
  // Half of the bits of a full layer are set, so two probes usually show that it lacks the item.
  for (let i = filter.layers - 1; missing != 0 && i-- != 0; ) {
    if (isInLayer(records, layerOf(filter, i), isFromRedis)) return 0;
  }
  return missing;
}

/** Whether the hashed item may have been added. */
export function hasItem(records: Tree): bool {
  return records.count != 0 && missingBits(records, filterOf(records)) == 0;
}

/** Adds the hashed item. The result means nothing if a change of the tree has failed. */
export function addItem(records: Tree): u32 {
  const filter = filterOf(records);
  let missing = missingBits(records, filter);
  if (missing == 0) return ITEM_EXISTED;
  const isFromRedis = filter.isFromRedis != 0;
  let layer = lastLayer(filter);
  if (layer.items == layer.capacity) {
    if (filter.scales == 0) return FILTER_FULL;
    const grown = copyFilter(filter);
    if (!appendNewLayer(grown, <u64>layer.capacity * filter.expansion, layer.error / 2)) return FILTER_TOO_LARGE;
    if (!storeFilter(records, grown)) return ITEM_EXISTED;
    layer = lastLayer(grown);
    missing = u64.MAX_VALUE >> <u64>(64 - layer.hashes);
  }
  const firstPage = layer.firstPage;
  const bytes = layer.bytes;
  probes += 4 * layer.hashes;
  for (; missing != 0; missing &= missing - 1) {
    const bit = bitOf(first + ctz(missing) * second, bytes, isFromRedis);
    if (!setBit(records, firstPage, bytes, bit)) return ITEM_EXISTED;
  }
  countItem(records);
  return ITEM_ADDED;
}

/** About the probes that looking for one item takes. */
@inline
export function probesPerItem(filter: Filter): u32 {
  return 2 * filter.layers + lastLayer(filter).hashes;
}

/** Estimates what compression will gain before it has begun, since a smaller cache would be compressing already. */
import { isCandidate, isWorthTrying } from "../compression/candidates";
import { findUntried } from "../compression/fields";
import { valueText } from "../dict/entry";
import { asTrie } from "../dict/header";
import { blobData, blobLength } from "../keyspace/blob";
import { storedData, storedLength } from "../keyspace/item";
import { GAIN_SHARE } from "../layout/compression";
import { compressPart } from "../snapshot/rdb/lzf";
import { state } from "../state";
import { dictOf, isHashTrie, weightOfItem } from "../value/value";
import { sample, TRIAL_OUTPUT, TRIAL_OUTPUT_SIZE } from "./sample";

/** The first so many sampled writes are tried, and later one in so many. The sums fade over as many trials. */
const TRIALS: u32 = 251;

@inline
function willCompress(): bool {
  return state().mayCompress && !state().isCompressing;
}

export function tryCompression(item: usize): void {
  const own = sample();
  if (!willCompress() || (++own.writes > TRIALS && own.writes % TRIALS != 0)) return;
  const weight = <f32>weightOfItem(item);
  own.triedBytes += weight - own.triedBytes / <f32>TRIALS;
  own.compressedBytes += weight - bytesToGain(item) - own.compressedBytes / <f32>TRIALS;
}

/** One value of a hash stands for all. */
function bytesToGain(item: usize): f32 {
  if (!isCandidate(item)) return 0;
  if (!isHashTrie(item)) return <f32>storedLength(item) * shareToGain(storedData(item), storedLength(item));
  const trie = asTrie(dictOf(item));
  const entry = findUntried(trie);
  return entry == 0 ? 0 : <f32>trie.untried * shareToGain(blobData(valueText(entry)), blobLength(valueText(entry)));
}

/** The start of a long value stands for all of it. */
function shareToGain(from: usize, length: u32): f32 {
  if (!isWorthTrying(length)) return 0;
  const bytes = min(length, TRIAL_OUTPUT_SIZE);
  const compressed = compressPart(from, from, bytes, TRIAL_OUTPUT, bytes - bytes / GAIN_SHARE, true);
  return compressed == 0 ? 0 : <f32>(bytes - compressed) / <f32>bytes;
}

/** How many times today's data would fit into the memory that it takes now. */
export function compressionFactor(): f64 {
  const own = sample();
  return willCompress() && own.compressedBytes > 0 ? own.triedBytes / own.compressedBytes : 1;
}

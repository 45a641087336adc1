/**
 * Prefetches the elements that upcoming lookups will read. A lookup in a large trie has a chain of cache misses.
 * Several lookups descend together, one level at a time, so that their misses overlap (see index/prefetch.ts).
 */
import { pair } from "../base/pair";
import { argSpan, isExternal, nextArg } from "../command/context";
import { SCRATCH_LOOKUPS } from "../layout/memory";
import { BRANCH_BITS, branchSlot, childAt, isBranch } from "./branch";
import { asTrie, Dict, hashOfName, isTrie, Trie } from "./header";
import { guessPosition, leafCount, leafEntry, leafHash, lowerBound, lowestEntry } from "./leaf";
import { packedStart } from "./packed";

/** Lookups that descend together. */
export const LOOKUPS_MAX: u32 = 16;
/** Cache line size. */
export const LINE: u32 = 64;
/** A branch above this many elements is visited so often that it is probably in the cache. */
const CACHED_BELOW: u32 = 2048;
/** Beyond this many bytes of a packed dict, the CPU's own prefetcher takes over. */
const PACKED_BYTES: u32 = 768;

/** Queued lookups, at SCRATCH_LOOKUPS: u32 node | u32 hash of the name. */
let lookups: u32 = 0;

@inline
function lookupAt(i: u32): usize {
  return SCRATCH_LOOKUPS + (i << 3);
}

/** Keeps loads from being optimised away. */
@inline
export function keepLoads(sum: u32): void {
  store<u32>(lookupAt(LOOKUPS_MAX), sum);
}

/** Prefetches a branch, or the start of a leaf's index. */
@inline
export function prefetchNode(node: usize): void {
  keepLoads(load<u32>(node, LINE) + load<u32>(node, 2 * LINE));
}

export function prefetchPacked(dict: Dict): void {
  let sum: u32 = 0;
  for (let at = LINE; at < min(dict.bytes, PACKED_BYTES); at += LINE) sum += load<u32>(packedStart(dict) + at);
  keepLoads(sum);
}

/** Call `prefetchQueued` after at most LOOKUPS_MAX of them. */
export function queueLookup(trie: Trie, nameHash: u32): void {
  let node = trie.root;
  for (let below = trie.count; below >= CACHED_BELOW && isBranch(node); below >>= BRANCH_BITS) {
    node = childAt(node, branchSlot(node, nameHash));
  }
  store<u64>(lookupAt(lookups++), pair(<u32>node, nameHash));
}

export function prefetchQueued(): void {
  const end = lookupAt(lookups);
  lookups = 0;
  let sum: u32 = 0;
  for (let descends = true; descends; ) {
    descends = false;
    for (let at = lookupAt(0); at < end; at += 8) {
      const node: usize = load<u32>(at);
      sum += load<u32>(node) + load<u32>(node, LINE) + load<u32>(node, 2 * LINE);
    }
    for (let at = lookupAt(0); at < end; at += 8) {
      const node: usize = load<u32>(at);
      if (!isBranch(node)) continue;
      store<u32>(at, <u32>childAt(node, branchSlot(node, load<u32>(at, 4))));
      descends = true;
    }
  }
  for (let at = lookupAt(0); at < end; at += 8) {
    sum += leafHash(load<u32>(at), guessPosition(load<u32>(at), load<u32>(at, 4)));
  }
  for (let at = lookupAt(0); at < end; at += 8) {
    const leaf: usize = load<u32>(at);
    const i = lowerBound(leaf, load<u32>(at, 4));
    const isPresent = i < leafCount(leaf) && leafHash(leaf, i) == load<u32>(at, 4);
    // An absent name may be about to be added.
    store<u32>(at, <u32>(isPresent ? leafEntry(leaf, i) : lowestEntry(leaf) - LINE - 1));
  }
  for (let at = lookupAt(0); at < end; at += 8) sum += load<u8>(load<u32>(at)) + load<u8>(load<u32>(at), LINE);
  keepLoads(sum);
}

/** Prefetches for the first of `names` names from `arg` on, which are `stride` arguments apart. */
export function prefetchNames(dict: Dict, arg: usize, names: u32, stride: u32): void {
  if (names < 3 || !isTrie(dict) || !isBranch(asTrie(dict).root)) return;
  for (let i = min(names, LOOKUPS_MAX); i != 0; i--) {
    if (!isExternal(arg)) queueLookup(asTrie(dict), hashOfName(argSpan(arg)));
    for (let j = stride; j != 0; j--) arg = nextArg(arg);
  }
  prefetchQueued();
}

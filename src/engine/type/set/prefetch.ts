/**
 * Prefetches the members that upcoming SPOPs will take from tries (see index/prefetch.ts). It predicts their draws, and
 * their searches by rank descend together. A wrong prediction costs only time.
 */
import { firstOf, secondOf } from "../../base/pair";
import { scaleBelow } from "../../base/shuffle";
import { versionOfFrame } from "../../command/context";
import { childOfRank, isBranch } from "../../dict/branch";
import { asTrie, Dict, isTrie } from "../../dict/header";
import { leafEntry, lowestEntry } from "../../dict/leaf";
import { keepLoads, LINE } from "../../dict/prefetch";
import { SCRATCH_POPS } from "../../layout/memory";
import { entryOf, pageOf } from "../../memory/pages";
import { state } from "../../state";
import { seedFor } from "../../value/sample";

@unmanaged
class Pop {
  set: Dict;
  /** The member's rank once the earlier pops have happened. */
  drawn: u32;
  /** Where the search is, and the member's present rank below that node. */
  node: usize;
  rank: u32;
}

let pops: u32 = 0;
/** The random generator's state after the queued pops; 0 if there are none. */
let randomAhead: u64 = 0;

@inline
function popAt(i: u32): Pop {
  return changetype<Pop>(SCRATCH_POPS + i * offsetof<Pop>());
}

/** For a SPOP without a count. Call `prefetchPops` after at most LOOKUPS_MAX of them. */
export function queuePop(set: Dict, request: usize): void {
  const seed = predictSeed(request);
  if (!isTrie(set)) return;
  let size = set.count;
  for (let i: u32 = 0; i < pops; i++) size -= <u32>(popAt(i).set == set);
  if (size == 0) return;
  const pop = popAt(pops);
  let rank = scaleBelow(seed, size);
  pop.drawn = rank;
  for (let i = pops++; i != 0; i--) rank += <u32>(popAt(i - 1).set == set) & <u32>(popAt(i - 1).drawn <= rank);
  pop.set = set;
  pop.node = asTrie(set).root;
  pop.rank = rank;
}

function predictSeed(request: usize): u64 {
  const s = state();
  const present = s.randomState;
  if (randomAhead != 0) s.randomState = randomAhead;
  const seed = seedFor(versionOfFrame(request));
  randomAhead = s.randomState;
  s.randomState = present;
  return seed;
}

export function prefetchPops(): void {
  const queued = pops;
  pops = 0;
  randomAhead = 0;
  if (queued < 2) return;
  let sum: u32 = 0;
  do {
    for (let i: u32 = 0; i < queued; i++) {
      const node = popAt(i).node;
      sum += load<u32>(node) + load<u32>(node, LINE) + load<u32>(node, 2 * LINE);
    }
  } while (descend(queued));
  // A removal moves the lowest entry, and reads the size of the leaf's block from the page table.
  for (let i: u32 = 0; i < queued; i++) {
    const leaf = popAt(i).node;
    const entry = leafEntry(leaf, popAt(i).rank);
    const lowest = lowestEntry(leaf);
    sum += load<u32>(entry) + load<u32>(entry, LINE) + load<u32>(lowest) + load<u32>(lowest, LINE);
    sum += load<u32>(entryOf(pageOf(leaf)));
  }
  keepLoads(sum);
}

/** Goes down one level. Returns false if all searches were at their leaves. */
function descend(queued: u32): bool {
  let hasMoved = false;
  for (let i: u32 = 0; i < queued; i++) {
    const pop = popAt(i);
    if (!isBranch(pop.node)) continue;
    const below = childOfRank(pop.node, pop.rank);
    pop.node = firstOf(below);
    pop.rank = secondOf(below);
    hasMoved = true;
  }
  return hasMoved;
}

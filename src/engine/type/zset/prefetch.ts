/**
 * Prefetches for upcoming commands on large sorted sets (see index/prefetch.ts). Their lookups descend the index
 * together, so that the cache misses overlap. Then prefetch-members.ts does the same for the old and the new scores.
 */
import { parseDouble } from "../../base/parse-double";
import { DOUBLE_TEXT_MAX } from "../../base/print-double";
import { Span, spanLength } from "../../base/span";
import { argData, argLength, argSpan, nextArg } from "../../command/context";
import { hashOfName } from "../../dict/header";
import { keepLoads } from "../../dict/prefetch";
import { FRAME_ARGC, FRAME_COMMAND, FRAME_HEADER } from "../../layout/batch";
import { SCRATCH_TEXT } from "../../layout/memory";
import { isTreeBranch, slotBelowPrefix, subtreeAt } from "../../tree/branch";
import { placeOfRank } from "../../tree/cursor";
import { TreeValue } from "../../tree/header";
import { recordsIn } from "../../tree/leaf";
import { headAt, placeIn, RECORD_INLINE_MAX } from "../../tree/record";
import { correctGuess, guessEntry, hashAtBorder, indexedCode, indexedHash } from "./hash-index";
import { prefetchSearches, queueSearch, touchTreeNode } from "./prefetch-members";
import { decodeScore, encodeScore, hashIndexOf, membersOf, recordMember, zsetSize } from "./record";
import * as C from "../../generated/commands";

/** A smaller set is probably in the cache. */
export const PREFETCHED_MIN: u32 = 32 * 1024;

@unmanaged
class Lookup {
  member: Span;
  /** The score of ZADD, or the increment of ZINCRBY. */
  number: f64;
  /** The root of the members; 0 for a pop, which needs only the index. */
  members: usize;
  /** Where the lookup is in the index, the hashes between which that node lies, and the position in the leaf. */
  node: usize;
  low: u32;
  high: u32;
  position: u32;
  hash: u32;
  command: u32;
}

/** The number of queued lookups. They are at SCRATCH_TEXT, which is free between commands. */
let lookups: u32 = 0;

@inline
function lookupAt(i: u32): Lookup {
  return changetype<Lookup>(SCRATCH_TEXT + i * offsetof<Lookup>());
}

/** Queues the first member that a frame needs. Call `prefetchMembers` after at most LOOKUPS_MAX frames. */
export function queueMember(zset: TreeValue, request: usize): void {
  if (zsetSize(zset) < PREFETCHED_MIN) return;
  const lookup = lookupAt(lookups);
  const id: u32 = load<u16>(request, FRAME_COMMAND);
  const arg = nextArg(request + FRAME_HEADER);
  lookup.members = membersOf(zset).root;
  if (id == C.ZPOPMIN || id == C.ZPOPMAX) {
    // Guess that the lookups before it are such pops too.
    const rank = id == C.ZPOPMIN ? lookups : zsetSize(zset) - 1 - lookups;
    lookup.member = recordMember(placeOfRank(membersOf(zset), rank));
    lookup.members = 0;
  } else if (id == C.ZADD || id == C.ZINCRBY) {
    // An even number of arguments has an option.
    const score = load<u32>(request, FRAME_ARGC) % 2 == 0 ? nextArg(arg) : arg;
    if (argLength(score) > DOUBLE_TEXT_MAX) return;
    lookup.number = parseDouble(argData(score), argLength(score));
    lookup.member = argSpan(nextArg(score));
  } else if (id == C.ZSCORE || id == C.ZRANK || id == C.ZREVRANK || id == C.ZREM) {
    lookup.member = argSpan(arg);
  } else {
    return;
  }
  enqueue(zset, lookup, id);
}

/** Like `queueMember`, for a job that will add `amount` to the member's score. With NaN it will only read. */
export function queueIncrement(zset: TreeValue, member: Span, amount: f64): void {
  const lookup = lookupAt(lookups);
  lookup.members = membersOf(zset).root;
  lookup.member = member;
  lookup.number = amount;
  enqueue(zset, lookup, C.ZINCRBY);
}

@inline
function enqueue(zset: TreeValue, lookup: Lookup, id: u32): void {
  if (spanLength(lookup.member) > RECORD_INLINE_MAX) return;
  lookup.command = id;
  lookup.hash = hashOfName(lookup.member);
  lookup.node = hashIndexOf(zset).root;
  lookup.low = 0;
  lookup.high = u32.MAX_VALUE;
  lookups++;
}

export function prefetchMembers(): void {
  const queued = lookups;
  lookups = 0;
  if (queued < 2) return;
  let sum: u32 = 0;
  while (descendIndex(queued)) {
    for (let i: u32 = 0; i < queued; i++) sum += touchTreeNode(lookupAt(i).node);
  }
  for (let i: u32 = 0; i < queued; i++) {
    const lookup = lookupAt(i);
    lookup.position = guessEntry(lookup.node, lookup.hash, lookup.low, lookup.high);
    const entry = headAt(placeIn(lookup.node, lookup.position));
    sum += load<u32>(entry - 64) + load<u32>(entry) + load<u32>(entry, 64);
  }
  keepLoads(sum);
  for (let i: u32 = 0; i < queued; i++) {
    if (lookupAt(i).members != 0) queueScores(lookupAt(i));
  }
  prefetchSearches();
}

/** Goes down one level. Returns false if all lookups were at their leaves. */
function descendIndex(queued: u32): bool {
  let hasMoved = false;
  for (let i: u32 = 0; i < queued; i++) {
    const lookup = lookupAt(i);
    const node = lookup.node;
    if (!isTreeBranch(node)) continue;
    const slot = slotBelowPrefix(node, <u64>lookup.hash << 32);
    lookup.low = hashAtBorder(node, slot, lookup.low);
    lookup.high = hashAtBorder(node, slot + 1, lookup.high);
    lookup.node = subtreeAt(node, slot);
    hasMoved = true;
  }
  return hasMoved;
}

function queueScores(lookup: Lookup): void {
  const i = correctGuess(lookup.node, lookup.hash, lookup.position);
  const entry = placeIn(lookup.node, i);
  const exists = i < recordsIn(lookup.node) && indexedHash(entry) == lookup.hash;
  if (exists) queueSearch(lookup.members, indexedCode(entry), lookup.member);
  if (lookup.command != C.ZADD && lookup.command != C.ZINCRBY) return;
  const base = exists && lookup.command == C.ZINCRBY ? decodeScore(indexedCode(entry)) : 0;
  const score = base + lookup.number;
  if (!isNaN(score)) queueSearch(lookup.members, encodeScore(score), lookup.member);
}

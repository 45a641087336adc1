/** Finds the members of a sorted set by name, by score and in lexical order. */
import { EMPTY_SPAN, equalSpans, Span, span, spanData, spanLength } from "../../base/span";
import { hashOfName } from "../../dict/header";
import { SCRATCH_SCORE } from "../../layout/memory";
import { firstPrefix } from "../../tree/branch";
import { placeOfRank, stepPlace } from "../../tree/cursor";
import { Tree, TreeValue } from "../../tree/header";
import { recordOffset, recordsIn } from "../../tree/leaf";
import { leafOfPlace, NO_PLACE, placeIn, RECORD_INLINE_MAX } from "../../tree/record";
import { AFTER_KEY, AT_KEY, compareTails, foundPlace, searchTree } from "../../tree/search";
import { indexedCode, indexedHash, seekHash, soughtEntry } from "./hash-index";
import {
  decodeScore, encodeScore, hashIndexOf, membersOf, recordCode, recordMember, recordScore, SCORE_BYTES,
} from "./record";

/** After `findScore`: the member's rank, if it exists. */
export let foundRank: u32 = 0;
/** After `findScore` in a set with an index: the member's hash, and the rank that its entry has or would get. */
export let foundHash: u32 = 0;
export let foundEntryRank: u32 = 0;

/** The head of a record, in scratch memory. */
@inline
export function scoreHead(code: u64): Span {
  store<u64>(SCRATCH_SCORE, bswap<u64>(code));
  return span(SCRATCH_SCORE, SCORE_BYTES);
}

/** NaN if the member is missing. */
export function findScore(zset: TreeValue, member: Span): f64 {
  const index = hashIndexOf(zset);
  if (index.count == 0) return findWithoutIndex(membersOf(zset), member);
  foundHash = hashOfName(member);
  foundEntryRank = seekHash(index, foundHash);
  let entry = soughtEntry;
  for (; entry != NO_PLACE && indexedHash(entry) == foundHash; entry = stepPlace(index, entry, 1, ++foundEntryRank)) {
    const code = indexedCode(entry);
    foundRank = searchTree(membersOf(zset), scoreHead(code), member, AT_KEY);
    const place = foundPlace;
    if (place != NO_PLACE && recordCode(place) == code && equalSpans(recordMember(place), member)) {
      return decodeScore(code);
    }
  }
  return NaN;
}

/** Compares the last bytes first, because members often have a common prefix. */
function findWithoutIndex(members: Tree, member: Span): f64 {
  const length = spanLength(member);
  const isInline = SCORE_BYTES + length <= RECORD_INLINE_MAX;
  const mask: u64 = length == 0 || !isInline ? 0 : u64.MAX_VALUE << <u64>(64 - 8 * min<u32>(length, 8));
  const ending = mask == 0 ? 0 : load<u64>(spanData(member) + length - 8) & mask;
  for (let rank: u32 = 0; rank < members.count; ) {
    const leaf = leafOfPlace(placeOfRank(members, rank));
    const records = recordsIn(leaf);
    for (let i: u32 = 0; i < records; i++) {
      if ((load<u64>(leaf + recordOffset(leaf, i + 1) - 8) & mask) != ending) continue;
      if (!equalSpans(recordMember(placeIn(leaf, i)), member)) continue;
      foundRank = rank + i;
      return recordScore(placeIn(leaf, i));
    }
    rank += records;
  }
  return NaN;
}

/** The rank of the first member with at least this score or, with `isAfter`, a higher one. */
export function rankOfScore(zset: TreeValue, score: f64, isAfter: bool): u32 {
  return searchTree(membersOf(zset), scoreHead(encodeScore(score) + <u64>isAfter), EMPTY_SPAN, AT_KEY);
}

/**
 * Like `rankOfScore` for a set whose members are in lexical order. For other sets the result has no meaning, but
 * stored logs depend on it: it is that of a bisection by rank, whatever the shape of the tree.
 */
export function rankOfName(zset: TreeValue, name: Span, isAfter: bool): u32 {
  const members = membersOf(zset);
  if (members.count == 0) return 0;
  const bound = isAfter ? AFTER_KEY : AT_KEY;
  const highest = recordCode(placeOfRank(members, members.count - 1));
  if (firstPrefix(members.root) == highest) return searchTree(members, scoreHead(highest), name, bound);
  let low: u32 = 0;
  for (let high = members.count; low < high; ) {
    const middle = (low + high) >> 1;
    if (compareTails(recordMember(placeOfRank(members, middle)), name) < <i32>bound) low = middle + 1;
    else high = middle;
  }
  return low;
}

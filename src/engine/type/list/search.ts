/** Searches a list for an element, in steps. */
import { equalBytes } from "../../base/bytes";
import { Span, spanData, spanLength } from "../../base/span";
import { placeOfRank, stepPlace } from "../../tree/cursor";
import { Tree } from "../../tree/header";
import { tailAt } from "../../tree/record";
import { TreeJob } from "../../value/tree-jobs";
import { rankOfEnd } from "./list";

/** A step ends at this cost, which is roughly in nanoseconds. */
export const SEARCH_STEP: i32 = 100_000;
const RECORD_COST: i32 = 6;
const SEEK_COST: i32 = 64;

@unmanaged
export class SearchJob extends TreeJob {
  /** The next element to compare, and how many more may be. */
  rank: u32;
  left: u32;
  direction: i32;
  /** What this step may still spend. */
  budget: i32;
}

export function beginSearch(job: SearchJob, elements: Tree, fromRight: bool): void {
  job.rank = rankOfEnd(elements, fromRight);
  job.left = elements.count;
  job.direction = fromRight ? -1 : 1;
}

/** Moves past the next match. Returns false if `left` or `budget` runs out first. */
export function findNext(job: SearchJob, elements: Tree, element: Span): bool {
  const direction = job.direction;
  const length = spanLength(element);
  let rank = job.rank;
  let left = job.left;
  let budget = job.budget - SEEK_COST;
  let isFound = false;
  for (let place = placeOfRank(elements, rank); left != 0 && budget > 0 && !isFound; left--) {
    const other = tailAt(place, 0);
    if (spanLength(other) == length) {
      isFound = equalBytes(spanData(other), spanData(element), length);
      budget -= length >> 2;
    }
    budget -= RECORD_COST;
    rank += direction;
    place = stepPlace(elements, place, direction, rank);
  }
  job.rank = rank;
  job.left = left;
  job.budget = budget;
  return isFound;
}

/** The rank of the match that `findNext` has just found. */
@inline
export function matchRank(job: SearchJob): u32 {
  return job.rank - job.direction;
}

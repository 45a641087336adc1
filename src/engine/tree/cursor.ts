/** Finds records by rank, and walks them. Nothing here writes memory, so any thread may use it on a pinned version. */
import { isTreeBranch, recordsBefore, slotOfRank, subtreeAt } from "./branch";
import { Tree } from "./header";
import { recordsIn } from "./leaf";
import { indexOfPlace, leafOfPlace, NO_PLACE, Place, placeIn } from "./record";

/** NO_PLACE if there is no such rank. */
export function placeOfRank(tree: Tree, rank: u32): Place {
  if (rank >= tree.count) return NO_PLACE;
  let node = tree.root;
  while (isTreeBranch(node)) {
    const slot = slotOfRank(node, rank);
    rank -= recordsBefore(node, slot);
    node = subtreeAt(node, slot);
  }
  return placeIn(node, rank);
}

/** The record after (`direction` 1) or before (-1) a place. `rank` is that of the result. */
@inline
export function stepPlace(tree: Tree, place: Place, direction: i32, rank: u32): Place {
  const i = indexOfPlace(place) + <u32>direction;
  return i < recordsIn(leafOfPlace(place)) ? placeIn(leafOfPlace(place), i) : placeOfRank(tree, rank);
}

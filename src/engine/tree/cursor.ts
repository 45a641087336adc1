/** Finds records by rank, and walks them. Nothing here changes a tree, so any thread may use it on a pinned version. */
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

/**
 * `placeOfRank` for `count` existing ranks together, so that their cache misses overlap. Each of the u64 at `list` is
 * `placeIn(tree.root, rank)` before, and the rank's place afterwards.
 */
export function findPlaces(list: usize, count: u32): void {
  while (isTreeBranch(leafOfPlace(load<Place>(list)))) {
    for (let at = list; at < list + (count << 3); at += 8) {
      const node = leafOfPlace(load<Place>(at));
      const rank = indexOfPlace(load<Place>(at));
      const slot = slotOfRank(node, rank);
      store<Place>(at, placeIn(subtreeAt(node, slot), rank - recordsBefore(node, slot)));
    }
  }
}

/** The record after (`direction` 1) or before (-1) a place. `rank` is that of the result. */
@inline
export function stepPlace(tree: Tree, place: Place, direction: i32, rank: u32): Place {
  const i = indexOfPlace(place) + <u32>direction;
  return i < recordsIn(leafOfPlace(place)) ? placeIn(leafOfPlace(place), i) : placeOfRank(tree, rank);
}

/** For tests: checks the values of a shard. Compiled out of builds without assertions. */
import { checkDict } from "../dict/check";
import { dictSize } from "../dict/header";
import { hasFieldTimer } from "../expiry/field-timer";
import { inlineLength, itemBytes } from "../keyspace/item";
import { HEAP } from "../layout/memory";
import { KIND_SLAB } from "../layout/page";
import { freshOf } from "../memory/blocks";
import { addressOf, entryOf, kindOf, pageOf } from "../memory/pages";
import { NODES, sizeClass, WORK } from "../memory/slab";
import { state } from "../state";
import { checkTrees } from "../tree/check";
import { isEmptyValue } from "../tree/header";
import { dictOf, hasTrees, isDict, treesOf } from "./value";

/** Asserts the invariants of every value in a slab. Returns the number of nodes in use, garbage included. */
export function checkValues(): u32 {
  if (ASC_NO_ASSERT) return 0;
  let nodes: u32 = 0;
  for (let page = pageOf(HEAP); page < state().topPage; page++) {
    if (kindOf(page) != KIND_SLAB) continue;
    const word = load<u32>(entryOf(page));
    const c = (word >> 4) & 255;
    if (c >= NODES) nodes += word >> 16;
    for (let item = addressOf(page); c < WORK && item < <usize>freshOf(page); item += sizeClass(c).size) {
      if (hasTrees(item)) {
        assert(!isEmptyValue(treesOf(item)) && inlineLength(item) == <u32>treesOf(item).size);
        checkTrees(treesOf(item));
      }
      if (!isDict(item)) continue;
      assert(dictOf(item).count != 0 && inlineLength(item) == dictSize(dictOf(item)));
      assert(itemBytes(item) <= sizeClass(c).size && hasFieldTimer(item) == (dictOf(item).expiring != 0));
      checkDict(dictOf(item));
    }
    page += sizeClass(c).pages - 1;
  }
  return nodes;
}

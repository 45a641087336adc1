/** Frees an item that has been removed from its index. */
import { noteLeaving } from "../eviction/queues";
import { keyWheel, unschedule } from "../expiry/wheel";
import { Root } from "../index/table";
import { free } from "../memory/heap";
import { countUnowned } from "../snapshot/allowance";
import { preserve } from "../snapshot/copy-on-write";
import { detachTagSet } from "../tags/tag-set";
import { dropValue, outsideBytes } from "../value/value";
import { hasTagSet } from "./extension";
import { flagsOf, TYPE_STRING, typeOf, VOLATILE } from "./item";

export function disposeItem(root: Root, item: usize): void {
  preserve(item, true);
  if ((flagsOf(item) & VOLATILE) != 0) {
    unschedule(keyWheel(), item);
    root.volatileKeys--;
  }
  noteLeaving(item);
  if (typeOf(item) != TYPE_STRING) countUnowned(outsideBytes(item));
  if (hasTagSet(item)) detachTagSet(item);
  dropValue(item);
  free(item);
}

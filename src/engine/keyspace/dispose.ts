/** Frees an item that has been removed from its index. */
import { dequeueIfQueued } from "../eviction/queues";
import { keyWheel, unschedule } from "../expiry/wheel";
import { Root } from "../index/table";
import { free } from "../memory/heap";
import { preserve } from "../snapshot/copy-on-write";
import { dropValue } from "../value/value";
import { flagsOf, VOLATILE } from "./item";

export function disposeItem(root: Root, item: usize): void {
  preserve(item);
  if ((flagsOf(item) & VOLATILE) != 0) {
    unschedule(keyWheel(), item);
    root.volatileKeys--;
  }
  dequeueIfQueued(item);
  dropValue(item);
  free(item);
}

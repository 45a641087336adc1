/**
 * Checks the records of a document from a file, a payload or another group (module/hooks.ts). Each chunk must be safe
 * to scan. Whether the records agree with one another is not checked: what reads them guards its depth and its work,
 * and takes a container without chunks as empty.
 */
import { EMPTY_SPAN, spanData, spanLength } from "../../../base/span";
import { JSON_SIZE_MAX } from "../../../layout/json";
import { Tree } from "../../../tree/header";
import { inlineAt, Place, prefixAt, textAt } from "../../../tree/record";
import { countMembers } from "../document/members";
import {
  chunkAt, COUNTER_MAX, HEAD_BYTES, keyAt, NAME_INDEX, numberAt, openerOf, ownerAt, placeAt, useRecords,
} from "../document/records";
import { isStoredText } from "../text/parse";
import { byteAt } from "../text/scan";
import { beginWork, endWork } from "../work";

export function isValidJsonRecord(tree: Tree): bool {
  useRecords(tree);
  const place = placeAt(tree.count - 1);
  const inLeaf = spanLength(inlineAt(place));
  if (textAt(place) == EMPTY_SPAN ? inLeaf < HEAD_BYTES : inLeaf != HEAD_BYTES) return false;
  const owner = ownerAt(place);
  if (tree.count == 1) {
    const isSound = owner == 0 && keyAt(place) - 1 < COUNTER_MAX >> 2 && numberAt(place) <= JSON_SIZE_MAX;
    return isSound && hasMembers(place, 1);
  }
  const previous = prefixAt(placeAt(tree.count - 2));
  const id = owner >> 2;
  if ((owner & 3) == 0 || id == 0 || id >= keyAt(placeAt(0)) || prefixAt(place) < previous) return false;
  if ((owner & 3) == NAME_INDEX) return spanLength(chunkAt(place)) == 0;
  return prefixAt(place) != previous && keyAt(place) < COUNTER_MAX && hasMembers(place, numberAt(place));
}

function hasMembers(place: Place, members: u32): bool {
  const chunk = chunkAt(place);
  if (members == 0 || spanLength(chunk) == 0 || spanLength(chunk) > JSON_SIZE_MAX + 2) return false;
  if (byteAt(spanData(chunk)) != openerOf(ownerAt(place))) return false;
  beginWork();
  const isValid = isStoredText(chunk) && countMembers(spanData(chunk)) == members;
  endWork();
  return isValid;
}

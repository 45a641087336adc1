/** LSET and LTRIM, which take logarithmic time. */
import { firstOf, secondOf } from "../../base/pair";
import { clampRanks } from "../../base/rank-range";
import { EMPTY_SPAN } from "../../base/span";
import { isInteger, lastInteger, readInteger } from "../../command/arguments";
import { argSpan, firstArg, frame, hash, nextArg } from "../../command/context";
import { error } from "../../command/errors";
import { INDEX_OUT_OF_RANGE, NO_SUCH_KEY, NOT_AN_INTEGER } from "../../generated/texts";
import { FRAME_SIZE } from "../../layout/batch";
import { NOTE_LSET, NOTE_LTRIM } from "../../layout/note";
import { replaceRecord } from "../../tree/change";
import { closeTrees, leaveTrees, openedItem, openTrees } from "../../value/tree-edit";
import { ok } from "../../wire/resp";
import { dropFromEnd, elementsOf, listFormat, rankOfIndex } from "./list";
import { noteListChange } from "./notes";

export function lset(): void {
  const list = openTrees(firstArg, hash, listFormat(), 1, load<u32>(frame, FRAME_SIZE));
  if (list == null) return;
  const elements = elementsOf(list);
  const index = nextArg(firstArg);
  const isNumber = isInteger(index);
  const rank = rankOfIndex(elements, lastInteger());
  if (!isNumber || rank >= elements.count) {
    leaveTrees();
    error(openedItem == 0 ? NO_SUCH_KEY : isNumber ? INDEX_OUT_OF_RANGE : NOT_AN_INTEGER);
    return;
  }
  replaceRecord(elements, rank, EMPTY_SPAN, argSpan(nextArg(index)));
  if (noteListChange(closeTrees(), firstArg, NOTE_LSET, 1)) ok();
}

export function ltrim(): void {
  if (!readInteger(nextArg(firstArg))) return;
  const start = lastInteger();
  if (!readInteger(nextArg(nextArg(firstArg)))) return;
  const list = openTrees(firstArg, hash, listFormat(), 4, 0);
  if (list == null) return;
  ok();
  if (openedItem == 0) {
    leaveTrees();
    return;
  }
  const elements = elementsOf(list);
  const kept = clampRanks(start, lastInteger(), elements.count);
  const removed = elements.count - secondOf(kept);
  if (dropFromEnd(elements, true, removed - firstOf(kept))) dropFromEnd(elements, false, firstOf(kept));
  noteListChange(closeTrees(), firstArg, NOTE_LTRIM, removed);
}

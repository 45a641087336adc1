/** `XADD key * field value...` with a short entry. A task (add.ts) would cost nearly as much as adding it. */
import { ahead, argc, argLength, firstArg, hash, nextArg, now } from "../../command/context";
import { error } from "../../command/errors";
import { XADD_EXHAUSTED } from "../../generated/texts";
import { NOTE_XADD } from "../../layout/note";
import { STAT_DIRTY } from "../../layout/stats";
import { noteArgument, wanted } from "../../notify";
import { count } from "../../stats";
import { WRITE_FAILED } from "../../value/edit";
import { closeTrees, leaveTrees, openTrees } from "../../value/tree-edit";
import { signalKey } from "../../wait/signal";
import { appendPackedEntry, PACKED_WEIGHT_MAX, STRING_WEIGHT } from "./store/entries";
import { idAfter, isOlder, isSameId, makeId, maxId } from "./store/id";
import { metaOf, Stream, streamFormat } from "./store/stream";
import { replyId } from "./task/output";
import { STAR, symbolOf } from "./task/parse";
import { ARGS_PER_PHASE, RECORDS_PER_ELEMENT } from "./task/run";

/** Returns false, and does nothing, for any other XADD. */
export function tryPlainAdd(): bool {
  const strings = argc - 2;
  if (symbolOf(nextArg(firstArg)) != STAR || strings % 2 != 0 || strings > ARGS_PER_PHASE) return false;
  const first = nextArg(nextArg(firstArg));
  let weight: u64 = strings * STRING_WEIGHT;
  for (let arg = first, left = strings; left != 0; left--, arg = nextArg(arg)) weight += argLength(arg);
  if (weight > PACKED_WEIGHT_MAX) return false;
  const value = openTrees(firstArg, hash, streamFormat(), RECORDS_PER_ELEMENT, <u32>weight + argLength(firstArg));
  if (value != null) addToOpenStream(changetype<Stream>(value), first, strings);
  return true;
}

function addToOpenStream(s: Stream, first: usize, strings: u32): void {
  const last = metaOf(s).lastId;
  if (isSameId(last, maxId())) {
    leaveTrees();
    return error(XADD_EXHAUSTED);
  }
  const byTime = makeId(now - ahead, 0);
  const id = isOlder(last, byTime) ? byTime : idAfter(last);
  appendPackedEntry(s, id, first, strings);
  if (closeTrees() == WRITE_FAILED) return;
  count(STAT_DIRTY);
  if (wanted(NOTE_XADD)) noteArgument(NOTE_XADD, firstArg);
  signalKey(firstArg);
  replyId(id);
}

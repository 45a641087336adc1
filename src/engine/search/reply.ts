/** Writes a search's reply in steps, with its worst document first. search/wire.ts reads it. */
import { EMPTY_SPAN, Span, spanData, spanLength } from "../base/span";
import { cursorEntry, seek } from "../dict/cursor";
import { entryName } from "../dict/entry";
import { findLiveEntry, isLiveEntry } from "../dict/expiry";
import { Dict } from "../dict/header";
import { FOUND_NUMBERS_SIZE, PLAN_COUNTS_WORDS, PLAN_ESTIMATES_RECALL, PLAN_RETURNS_ALL } from "../layout/search";
import { TreeValue } from "../tree/header";
import { replyOutput } from "../type/json/commands/replies";
import { renderCompact } from "../type/json/document/render";
import { matchAt, matchCount } from "../type/json/path/select";
import { hasFailed } from "../type/json/work";
import { replyEntryValue, replySpan } from "../value/read";
import { failed, failReply, hasSlack } from "../wire/reply";
import { array, bulk, integer, nil } from "../wire/resp";
import { beginReading, endReading, selectIn } from "./content";
import { addEffort, effort } from "./effort";
import { hasPlanFlag, Search, setStatistic } from "./plan";
import { Found, freeFound, takeWorst } from "./results";
import { Index } from "./rows";
import { textIn } from "./schema";

export function beginReply(search: Search, index: Index): void {
  const statistics = search.plan.statistics;
  const hasStatistics = hasPlanFlag(search, PLAN_COUNTS_WORDS | PLAN_ESTIMATES_RECALL);
  if (hasPlanFlag(search, PLAN_COUNTS_WORDS)) setStatistic(search, 0, <f64>search.length);
  array(4 + <u32>hasStatistics + search.heapCount);
  // A document that is newer than the counters may have been found.
  integer(max(search.total, search.heapCount));
  integer(search.failures);
  integer(index.bytes);
  integer(index.postings.count);
  if (hasStatistics) bulk(spanData(statistics), spanLength(statistics) << 3);
}

/** Returns true when the reply is complete, or has failed. */
export function continueReply(search: Search, until: u64): bool {
  while (!failed && (search.open != 0 || search.heapCount != 0)) {
    if (effort >= until || !hasSlack()) return false;
    if (search.open == 0) openFound(search, takeWorst(search));
    else replyElement(search, changetype<Found>(search.open), search.element++);
    const found = changetype<Found>(search.open);
    addEffort(200);
    if (hasContent(search, found) && search.element < elementsOf(search, found)) continue;
    freeFound(found);
    search.open = 0;
  }
  return true;
}

/** For the open document. All better ones are still in the heap. */
function hasContent(search: Search, found: Found): bool {
  return found.pinned != 0 && search.heapCount >= search.plan.skip;
}

function elementsOf(search: Search, found: Found): u32 {
  if (hasPlanFlag(search, PLAN_RETURNS_ALL)) return changetype<Dict>(found.pinned).count;
  return spanLength(search.plan.returned);
}

function openFound(search: Search, found: Found): void {
  search.open = changetype<usize>(found);
  search.element = 0;
  array(4);
  bulk(search.open, FOUND_NUMBERS_SIZE);
  bulk(spanData(found.key), spanLength(found.key));
  if (found.text == EMPTY_SPAN) nil();
  else bulk(spanData(found.text), spanLength(found.text));
  if (!hasContent(search, found)) nil();
  else array(elementsOf(search, found) << <u32>hasPlanFlag(search, PLAN_RETURNS_ALL));
}

function replyElement(search: Search, found: Found, element: u32): void {
  const dict = changetype<Dict>(found.pinned);
  if (search.isJson) {
    replyPath(changetype<TreeValue>(found.pinned), textIn(search.plan.returned, element));
  } else if (hasPlanFlag(search, PLAN_RETURNS_ALL)) {
    const entry = cursorEntry(seek(dict, element));
    const isLive = isLiveEntry(entry, found.time);
    if (isLive) addEffort(replySpan(entryName(entry)));
    else nil();
    replyValueOrNil(isLive ? entry : 0);
  } else {
    replyValueOrNil(findLiveEntry(dict, textIn(search.plan.returned, element), found.time));
  }
}

function replyValueOrNil(entry: usize): void {
  if (entry != 0) addEffort(replyEntryValue(entry));
  else nil();
}

/** A path that is invalid or too costly has no value. */
function replyPath(document: TreeValue, path: Span): void {
  beginReading();
  selectIn(document, path);
  if (!hasFailed() && matchCount() != 0) renderCompact(matchAt(0).value);
  if (hasFailed() || matchCount() == 0) nil();
  else replyOutput();
  if (!endReading()) failReply();
}

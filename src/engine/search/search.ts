/**
 * `_search plan`: a job that finds this shard's part of a search. It sees every write that came before it. A document
 * that is written while it runs counts once, with one of the values that it has had meanwhile.
 */
import { spanData, spanLength } from "../base/span";
import { argSpan, firstArg, setNow } from "../command/context";
import { decidedNow } from "../expiry/undecided";
import { INDEX_INCOMPLETE, INDEX_NOT_HERE, SEARCH_TIMED_OUT } from "../generated/texts";
import { startSteps, SteppedJob } from "../job/job";
import { allocateWork, free } from "../memory/heap";
import { state } from "../state";
import { failReply } from "../wire/reply";
import { text } from "../wire/resp";
import { addCandidate, beginCandidates, chooseSources, freeCandidates, gatherCandidates } from "./candidates";
import { effort, STEP_EFFORT } from "./effort";
import { advance, NO_ROOM, UP_TO_DATE } from "./indexer";
import { prepareClause } from "./match";
import {
  CATCHING_UP, GATHERING, indexOf, Plan, precedes, probeAt, probeCount, queryOf, REPLYING, SCANNING, Search,
} from "./plan";
import { POSTING_MAX } from "./postings";
import { beginReply, continueReply } from "./reply";
import { freeResults } from "./results";
import { CHANGED, firstIndex, Index, queueOf, RETIRED } from "./rows";
import { beginScan, hasScanned, scanRows } from "./scan";
import { copyBlock, locateTexts, mainRecord } from "./schema";

@unmanaged
class SearchJob extends SteppedJob {
  /** Null until every key has a row. */
  search: Search | null;
}

export function searchCommand(): void {
  if (startSteps<SearchJob>(step, endSearch) == null) failReply();
}

function step(job: SearchJob): bool {
  const until = effort + STEP_EFFORT;
  const request = mainRecord<Plan>(spanData(argSpan(firstArg)), spanLength(argSpan(firstArg)));
  let search = job.search;
  if (search != null && search.phase == REPLYING) return continueReply(search, until);
  if (request.timeoutMs != 0 && <f64>(state().nowMs - job.since) > request.timeoutMs) return refuse(SEARCH_TIMED_OUT);
  if (search == null || search.isVoid) {
    endSearch(job);
    let index: Index | null = firstIndex();
    while (index != null && index.schema.id != request.indexId) index = index.next;
    if (index == null) return refuse(INDEX_NOT_HERE);
    const outcome = index.isWalking || index.unmarked != 0 ? advance(index, until) : UP_TO_DATE;
    if (index.isWalking || index.unmarked != 0) return outcome == NO_ROOM && refuse(INDEX_INCOMPLETE);
    search = job.search = newSearch(index);
  }
  setNow(decidedNow());
  if (search != null && runPhases(search, until)) return search.phase == REPLYING && continueReply(search, until);
  failReply();
  return true;
}

/** The acceptor counts the error, once for all shards. */
function refuse(error: u32): bool {
  text(error);
  return true;
}

/** Returns false if out of memory. */
function runPhases(search: Search, until: u64): bool {
  const index = indexOf(search);
  if (search.phase == CATCHING_UP) {
    const outcome = advance(index, until);
    const changed = queueOf(index, CHANGED).first;
    const lags = changed != null && precedes(changed, search);
    if (lags && outcome != NO_ROOM) return true;
    const updated = index.changing.row;
    if (updated != null) addCandidate(search, updated.id);
    search.isBehind = lags;
    if (lags) search.scansAll = true;
    chooseSources(search);
    search.phase = GATHERING;
  }
  if (search.phase == GATHERING) {
    if (!gatherCandidates(search, until)) return true;
    if (!beginScan(search)) return false;
    search.phase = SCANNING;
  }
  if (!scanRows(search, until)) return false;
  if (!hasScanned(search)) return true;
  beginReply(search, index);
  leaveIndex(search);
  search.phase = REPLYING;
  return true;
}

/** Null if out of memory. */
function newSearch(index: Index): Search | null {
  const at = allocateWork(<u32>offsetof<Search>() + POSTING_MAX);
  if (at == 0) return null;
  const block = copyBlock(argSpan(firstArg));
  if (block == 0) {
    free(at);
    return null;
  }
  memory.fill(at, 0, offsetof<Search>());
  const search = changetype<Search>(at);
  const plan = mainRecord<Plan>(block, spanLength(argSpan(firstArg)));
  plan.query += block;
  plan.probes += block;
  plan.returned = locateTexts(block, plan.returned);
  search.block = block;
  search.plan = plan;
  search.isJson = index.schema.isJson;
  for (let i: u32 = 0; i < probeCount(search); i++) probeAt(search, i).vector += block;
  prepareClause(queryOf(search), block, index.schema);
  search.index = index;
  search.number = ++index.searchCount;
  store<Search>(linkTo(index, null), search);
  beginCandidates(search);
  return search;
}

/** The address of the reference to a search in the index's list; for null, of the list's end. */
function linkTo(index: Index, search: Search | null): usize {
  let link = changetype<usize>(index) + offsetof<Index>("searches");
  while (load<usize>(link) != changetype<usize>(search)) link = load<usize>(link) + offsetof<Search>("next");
  return link;
}

function leaveIndex(search: Search): void {
  const index = search.index;
  if (index == null) return;
  store<usize>(linkTo(index, search), changetype<usize>(search.next));
  search.index = null;
  // Retired rows may have waited for this search.
  if (queueOf(index, RETIRED).length != 0) state().hasDeadRows = true;
}

function endSearch(job: SearchJob): void {
  const search = job.search;
  if (search == null) return;
  job.search = null;
  leaveIndex(search);
  freeCandidates(search);
  freeResults(search);
  for (let i: u32 = 0; i < probeCount(search); i++) {
    if (probeAt(search, i).target != 0) free(probeAt(search, i).target);
  }
  free(search.block);
  free(changetype<usize>(search));
}

/**
 * `_search plan`: a job that finds this shard's part of a search. It sees every write that came before it. A document
 * that is written while it runs counts once, with one of the values that it has had meanwhile.
 */
import { spanData, spanLength } from "../base/span";
import { argSpan, firstArg, setNow } from "../command/context";
import { decidedNow } from "../expiry/undecided";
import { DOCUMENT_TOO_LARGE, INDEX_INCOMPLETE, INDEX_NOT_HERE, SEARCH_TIMED_OUT } from "../generated/texts";
import { startSteps, SteppedJob } from "../job/job";
import { PLAN_COUNTS_WORDS, PLAN_ESTIMATES_RECALL, PLAN_NEEDS_ALL, PLAN_WAITS } from "../layout/search";
import { allocateWork, free } from "../memory/heap";
import { state } from "../state";
import { failReply } from "../wire/reply";
import { text } from "../wire/resp";
import { addCandidate, beginCandidates, chooseSources, freeCandidates, gatherCandidates } from "./candidates";
import { addCounters, beginSettling, settle } from "./counts";
import { effort, STEP_EFFORT } from "./effort";
import { advance, NO_ROOM, UP_TO_DATE } from "./indexer";
import { chooseLeading, mayHaveMissed } from "./leading";
import { beginBorrowing, endBorrowing, repay } from "./loan";
import { prepareClause } from "./match";
import {
  CATCHING_UP, COUNTING_WORDS, ESTIMATING_RECALL, GATHERING, hasPlanFlag, indexOf, Plan, precedes, probeAt, probeCount,
  queryOf, REPLYING, SCANNING, Search,
} from "./plan";
import { POSTING_MAX } from "./postings";
import { countFormsAtOnce } from "./ranking";
import { endSample, estimateRecall } from "./recall";
import { beginReply, continueReply } from "./reply";
import { freeResults } from "./results";
import { CHANGED, firstIndex, Index, queueOf, RETIRED } from "./rows";
import { beginScan, hasScanned, scanRows } from "./scan";
import { copyBlock, locateTexts, mainRecord } from "./schema";

@unmanaged
class SearchJob extends SteppedJob {
  /** Null until every key has a row. */
  search: Search | null;
  /** How often the leading numbers were too few. */
  attempt: u32;
}

export function searchCommand(): void {
  if (startSteps<SearchJob>(step, endSearch) == null) failReply();
}

function step(job: SearchJob): bool {
  const until = effort + STEP_EFFORT;
  const request = mainRecord<Plan>(spanData(argSpan(firstArg)), spanLength(argSpan(firstArg)));
  let search = job.search;
  if (search != null && search.phase == REPLYING) return replySome(search, until);
  if ((request.flags & PLAN_WAITS) != 0 && (search == null || search.phase == CATCHING_UP)) job.since = state().nowMs;
  setNow(decidedNow());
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
  if (search == null || !runPhases(job, search, until)) {
    failReply();
    return true;
  }
  if (search.hasMetOversized) return refuse(DOCUMENT_TOO_LARGE);
  return search.phase == REPLYING && replySome(search, until);
}

function replySome(search: Search, until: u64): bool {
  beginBorrowing();
  const isDone = continueReply(search, until);
  endBorrowing(search);
  return isDone;
}

/** The acceptor counts the error, once for all shards. */
function refuse(error: u32): bool {
  text(error);
  return true;
}

/** Returns false if out of memory. */
function runPhases(job: SearchJob, search: Search, until: u64): bool {
  if (search.phase == CATCHING_UP) {
    if (!catchUp(search, until)) return true;
    search.phase = choosePhase(search, job.attempt);
  }
  if (search.phase == GATHERING) {
    if (!gatherCandidates(search, until)) return true;
    if (!beginScan(search)) return false;
    search.phase = SCANNING;
  }
  if (search.phase == SCANNING) {
    beginBorrowing();
    const hasMemory = scanRows(search, until);
    if (!endBorrowing(search) || !hasMemory) return false;
    if (!hasScanned(search) || search.hasMetOversized) return true;
    if (mayHaveMissed(search)) {
      job.attempt++;
      search.isVoid = true;
      return true;
    }
    if (hasPlanFlag(search, PLAN_ESTIMATES_RECALL)) search.phase = ESTIMATING_RECALL;
  }
  if (search.phase == COUNTING_WORDS && !countFormsAtOnce(search, until)) return true;
  if (search.phase == ESTIMATING_RECALL && !estimateRecall(search, until)) return true;
  beginReply(search, indexOf(search));
  leaveIndex(search);
  search.phase = REPLYING;
  return true;
}

/** Returns true when the rows that were changed before the search are current, or there is no memory for that. */
function catchUp(search: Search, until: u64): bool {
  const index = indexOf(search);
  // Going on with later changes could keep the index from ever settling.
  const outcome = lags(search) || !search.isSettled ? advance(index, until) : UP_TO_DATE;
  if (!lags(search) && !settle(search, until)) return false;
  search.isBehind = lags(search);
  if (search.isBehind && outcome != NO_ROOM) return false;
  if (index.oversized != 0 && hasPlanFlag(search, PLAN_NEEDS_ALL)) search.isBehind = true;
  const updated = index.changing.row;
  if (updated != null) addCandidate(search, updated.id);
  if (search.isBehind) search.isSettled = false;
  return true;
}

function lags(search: Search): bool {
  const changed = queueOf(indexOf(search), CHANGED).first;
  return changed != null && precedes(changed, search);
}

/** Chooses how the search goes on once it has caught up. */
function choosePhase(search: Search, attempt: u32): u32 {
  const countsWords = hasPlanFlag(search, PLAN_COUNTS_WORDS);
  if (!search.isSettled) {
    if (search.isBehind || countsWords) search.scansAll = true;
    chooseSources(search);
  } else if (countsWords) {
    // Postings do not tell a row's bin.
    if (addCounters(search)) return COUNTING_WORDS;
    chooseSources(search);
  } else if (search.plan.keep == 0) {
    addCounters(search);
    search.cursor = search.rowLimit;
  } else if (chooseLeading(search, attempt)) {
    addCounters(search);
  } else {
    search.scansAll = true;
  }
  return GATHERING;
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
  plan.statistics += block;
  plan.leading += block;
  plan.returned = locateTexts(block, plan.returned);
  search.block = block;
  search.plan = plan;
  search.isJson = index.schema.isJson;
  for (let i: u32 = 0; i < probeCount(search); i++) probeAt(search, i).vector += block;
  prepareClause(queryOf(search), block, index.schema);
  search.index = index;
  beginSettling(search);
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
  beginBorrowing();
  freeResults(search);
  endBorrowing(search);
  repay(search);
  endSample(search);
  for (let i: u32 = 0; i < probeCount(search); i++) {
    if (probeAt(search, i).target != 0) free(probeAt(search, i).target);
  }
  free(search.block);
  free(changetype<usize>(search));
}

/**
 * Goes through a search's candidates in the order of their numbers, and tests each once. A row that has been changed
 * meanwhile, or may have expired, is tested by what its key has at that moment.
 */
import { spanLength } from "../base/span";
import { now } from "../command/context";
import {
  ORDER_DISTANCE, PLAN_COUNTS_WORDS, PLAN_FINDS_FAILED, PLAN_IS_NEAREST, PLAN_NEEDS_ALL, QUERY_AND, QUERY_RANGE,
} from "../layout/search";
import { free } from "../memory/heap";
import { nextCandidate } from "./candidates";
import { Content, isOversized, readContent } from "./content";
import { isWantedBin } from "./counts";
import { addEffort, effort } from "./effort";
import { NO_MATCH, scoreOf } from "./match";
import { addTarget, keepEstimate, measure, NEAR, nextNear, Target, targetAt } from "./nearest";
import { childOf, Clause, hasPlanFlag, indexOf, probeAt, probeCount, queryOf, Search } from "./plan";
import { countFormsOfRow } from "./ranking";
import { foundAt, offer } from "./results";
import { CHANGED, CURRENT, findDocument, Row, rowAt } from "./rows";

/** Returns false if out of memory. */
export function beginScan(search: Search): bool {
  const plan = search.plan;
  const isNearest = hasPlanFlag(search, PLAN_IS_NEAREST);
  for (let i: u32 = 0; i < probeCount(search); i++) {
    const mayMiss = isNearest && i == plan.probe && !search.isBehind;
    if (!addTarget(search, probeAt(search, i), mayMiss ? max(plan.keep, plan.efRuntime) : 0)) return false;
  }
  const screen = isNearest ? targetAt(search, plan.probe) : requiredRange(search, queryOf(search));
  if (!search.isBehind) search.screen = changetype<usize>(screen);
  if (plan.keep == 0 && isNearest) search.cursor = search.rowLimit;
  return true;
}

/** The target of a vector range that every match must be in, or null. */
function requiredRange(search: Search, clause: Clause): Target | null {
  if (clause.kind == QUERY_RANGE) {
    targetAt(search, clause.parameter).limit = clause.first;
    return targetAt(search, clause.parameter);
  }
  for (let i: u32 = 0; clause.kind == QUERY_AND && i < spanLength(clause.items); i++) {
    const target = requiredRange(search, childOf(clause, i));
    if (target != null) return target;
  }
  return null;
}

@inline
export function hasScanned(search: Search): bool {
  return search.cursor >= search.rowLimit;
}

/** Goes on until `until`. Returns false if out of memory. */
export function scanRows(search: Search, until: u64): bool {
  const screen = changetype<Target | null>(search.screen);
  while (effort < until) {
    search.cursor = nextCandidate(search, search.cursor);
    if (hasScanned(search)) break;
    if (screen != null) {
      const found = nextNear(screen, search.cursor, search.scansAll ? search.rowLimit : search.cursor + 1);
      search.cursor = found & ~NEAR;
      if ((found & NEAR) == 0) continue;
    }
    addEffort(100);
    const row = rowAt(indexOf(search), search.cursor++);
    if (row != null && row.status <= CHANGED && isWantedBin(search, row.bin) && !testRow(search, row)) return false;
  }
  return true;
}

/** Returns false if out of memory. */
function testRow(search: Search, row: Row): bool {
  const content = row.content;
  search.row = row;
  search.item = 0;
  if (row.status == CURRENT && (content == null || content.expiresAt > now)) {
    return content == null || testContent(search, content);
  }
  search.item = findDocument(indexOf(search), row, now);
  if (search.item == 0) return true;
  const fresh = readContent(indexOf(search).schema, search.item, now);
  if (fresh == null) return false;
  const hasMemory = testContent(search, fresh);
  free(changetype<usize>(fresh));
  return hasMemory;
}

@inline
function countMatch(search: Search, content: Content): void {
  if (search.isCounted) return;
  search.total++;
  search.length += content.length;
}

function testContent(search: Search, content: Content): bool {
  const plan = search.plan;
  search.content = content;
  if (!search.isCounted) search.failures += <u32>(content.failure != 0);
  if (isOversized(content) && hasPlanFlag(search, PLAN_NEEDS_ALL)) search.hasMetOversized = true;
  if ((content.failure != 0) != hasPlanFlag(search, PLAN_FINDS_FAILED)) return true;
  if (hasPlanFlag(search, PLAN_COUNTS_WORDS)) {
    countMatch(search, content);
    countFormsOfRow(search);
    return true;
  }
  for (let i: u32 = 0; i < probeCount(search); i++) targetAt(search, i).distance = NaN;
  // Of the failed documents, FT.INFO names first one that fails the searches.
  const score = content.failure != 0 ? <f64>isOversized(content) : scoreOf(search, queryOf(search));
  if (score == NO_MATCH) return true;
  if (!hasPlanFlag(search, PLAN_IS_NEAREST)) {
    countMatch(search, content);
    return offer(search, plan.order == ORDER_DISTANCE ? targetAt(search, plan.probe).distance : score, score);
  }
  const target = targetAt(search, plan.probe);
  keepEstimate(target);
  if (!measure(search, target, target.limit)) return true;
  if (!offer(search, target.distance, score)) return false;
  search.total = search.heapCount;
  if (search.heapCount == plan.keep) target.limit = foundAt(search, 0).rank;
  return true;
}

/** Tests a document's content against a query. */
import { copyBytes } from "../base/bytes";
import { equalSpans, Span, span, spanData, spanLength } from "../base/span";
import {
  EXCLUDES_MAX, EXCLUDES_MIN, FIELD_KEEPS_CASE, FIELD_TEXT, QUERY_ALL, QUERY_AND, QUERY_GEO, QUERY_MISSING, QUERY_NONE,
  QUERY_NOT, QUERY_NUMERIC, QUERY_OPTIONAL, QUERY_OR, QUERY_PHRASE, QUERY_RANGE, QUERY_STEMMED,
} from "../layout/search";
import { distanceWithin, OUTSIDE, setCentre, Shape } from "../type/geo/shape";
import { fieldBytes, isPresent } from "./content";
import { addEffort } from "./effort";
import { measure, targetAt } from "./nearest";
import { childOf, Clause, fieldOfClause, indexOf, Search } from "./plan";
import { relevanceOf, slotOfClause } from "./ranking";
import { fieldAt, hasFieldFlag, locateTexts, Schema, textIn } from "./schema";
import { matchesTerm } from "./term-match";
import { endOfSpan, foldCase, isBoundary, stemOf, termAt, TEXT_SCRATCH_END } from "./text";

/** In place of a score, which is never negative. */
export const NO_MATCH: f64 = -1;

/** Turns the offsets in a copied query into addresses, and gives its words the form that terms have. */
export function prepareClause(clause: Clause, block: usize, schema: Schema): void {
  clause.fields += block;
  if (clause.kind < QUERY_PHRASE) {
    clause.items += block;
    for (let i: u32 = 0; i < spanLength(clause.items); i++) prepareClause(childOf(clause, i), block, schema);
    return;
  }
  clause.items = locateTexts(block, clause.items);
  if (spanLength(clause.fields) == 0) return;
  if (hasFieldFlag(fieldAt(schema, fieldOfClause(clause, 0)), FIELD_KEEPS_CASE)) return;
  for (let i: u32 = 0; i < spanLength(clause.items); i++) {
    store<Span>(spanData(clause.items) + (i << 3), foldCase(textIn(clause.items, i)));
  }
  if (clause.kind != QUERY_STEMMED) return;
  const copy = spanData(textIn(clause.items, 1));
  const stem = stemOf(textIn(clause.items, 0));
  copyBytes(copy, spanData(stem), spanLength(stem));
  store<Span>(spanData(clause.items), span(copy, spanLength(stem)), 8);
}

/** The score of the row that is being tested, or NO_MATCH. */
export function scoreOf(search: Search, clause: Clause): f64 {
  const score = unweightedScore(search, clause);
  addEffort(10);
  return score > 0 ? score * clause.weight : score;
}

function unweightedScore(search: Search, clause: Clause): f64 {
  switch (clause.kind) {
    case QUERY_ALL: return 0;
    case QUERY_NONE: return NO_MATCH;
    case QUERY_AND: return scoreOfAll(search, clause);
    case QUERY_OR: return scoreOfAny(search, clause);
    case QUERY_NOT: return zeroIf(scoreOf(search, childOf(clause, 0)) == NO_MATCH);
    case QUERY_OPTIONAL: return max<f64>(scoreOf(search, childOf(clause, 0)), 0);
    case QUERY_NUMERIC:
    case QUERY_GEO: return zeroIf(hasNumberIn(search, clause));
    case QUERY_MISSING: return zeroIf(!isPresent(search.content, fieldOfClause(clause, 0)));
    case QUERY_RANGE: return zeroIf(measure(search, targetAt(search, clause.parameter), clause.first));
    default: return scoreOfWord(search, clause);
  }
}

@inline
function zeroIf(matches: bool): f64 {
  return matches ? 0 : NO_MATCH;
}

function scoreOfAll(search: Search, clause: Clause): f64 {
  let sum: f64 = 0;
  for (let i: u32 = 0; i < spanLength(clause.items); i++) {
    const score = scoreOf(search, childOf(clause, i));
    if (score == NO_MATCH) return NO_MATCH;
    sum += score;
  }
  return sum;
}

/** It tests all alternatives, since each may add to the score or measure a distance. */
function scoreOfAny(search: Search, clause: Clause): f64 {
  let sum = NO_MATCH;
  for (let i: u32 = 0; i < spanLength(clause.items); i++) {
    const score = scoreOf(search, childOf(clause, i));
    if (score != NO_MATCH) sum = max<f64>(sum, 0) + score;
  }
  return sum;
}

function hasNumberIn(search: Search, clause: Clause): bool {
  const numbers = fieldBytes(indexOf(search).schema, search.content, fieldOfClause(clause, 0));
  for (let at = spanData(numbers); at < endOfSpan(numbers); at += 8) {
    if (clause.kind == QUERY_GEO ? isInCircle(clause, load<f64>(at)) : isInRange(clause, load<f64>(at))) return true;
  }
  return false;
}

function isInRange(clause: Clause, number: f64): bool {
  addEffort(3);
  return ((clause.parameter & EXCLUDES_MIN) != 0 ? number > clause.first : number >= clause.first)
    && ((clause.parameter & EXCLUDES_MAX) != 0 ? number < clause.second : number <= clause.second);
}

function isInCircle(clause: Clause, geohash: f64): bool {
  const circle = changetype<Shape>(TEXT_SCRATCH_END);
  setCentre(circle, clause.first, clause.second);
  circle.radius = circle.halfHeight = clause.third;
  circle.isBox = false;
  circle.vertexCount = 0;
  addEffort(100);
  return distanceWithin(circle, geohash) != OUTSIDE;
}

/** A clause without a slot among the statistics scores 0. */
function scoreOfWord(search: Search, clause: Clause): f64 {
  const schema = indexOf(search).schema;
  for (let i: u32 = 0; i < spanLength(clause.fields); i++) {
    const field = fieldAt(schema, fieldOfClause(clause, i));
    const terms = fieldBytes(schema, search.content, fieldOfClause(clause, i));
    const end = endOfSpan(terms);
    addEffort(50 + 2 * spanLength(terms));
    for (let at = spanData(terms); at < end; at = endOfSpan(termAt(at))) {
      if (!matchesTerm(clause, field, termAt(at)) || isBoundary(at)) continue;
      if (clause.kind == QUERY_PHRASE && !continuesPhrase(clause, endOfSpan(termAt(at)), end)) continue;
      return field.kind != FIELD_TEXT || slotOfClause(clause) == 0 ? 0 : relevanceOf(search, clause);
    }
  }
  return NO_MATCH;
}

function continuesPhrase(clause: Clause, at: usize, end: usize): bool {
  for (let i: u32 = 1; i < spanLength(clause.items); i++, at = endOfSpan(termAt(at))) {
    addEffort(5);
    if (at == end || !equalSpans(termAt(at), textIn(clause.items, i))) return false;
  }
  return true;
}

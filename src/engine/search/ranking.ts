/**
 * BM25, as Redis's scorer BM25STD computes it. A clause's score is the sum over its *forms*: the words of a phrase; or a
 * word itself, the other words with its stem, and that stem itself. Each form counts in all TEXT fields.
 *
 * Rarity and average length are those of the whole index. So a first round counts the documents with each form, and
 * coordinator/search/ranking.ts turns the sums of all shards into the statistics of the second.
 */
import { equalSpans, Span, spanData, spanLength } from "../base/span";
import {
  FIELD_STEMS, FIELD_TEXT, QUERY_PHRASE, QUERY_STEMMED, STEMMED_FORMS,
} from "../layout/search";
import { fieldBytes } from "./content";
import { addEffort, effort } from "./effort";
import { childOf, Clause, fieldOfClause, indexOf, queryOf, Search, setStatistic, statisticAt } from "./plan";
import { termKey } from "./postings";
import { findBetween } from "./ranges";
import { Field, fieldAt, fieldCount, hasFieldFlag, textIn } from "./schema";
import { matchesTerm } from "./term-match";
import { endOfSpan, hasStem, isBoundary, termAt } from "./text";

/** Redis computes with these as float32 numbers. */
const K1: f64 = <f32>1.2;
const K1_PLUS_1: f64 = <f32>2.2;
const B: f64 = 0.75;
/** So that any weights give a finite score. */
const FREQUENCY_MAX: f64 = 1e15;
/** The form of the other words with a word's stem. */
const INFLECTED: u32 = 1;

/** The clause's first place among the plan's statistics. 0 if it is not scored. */
@inline
export function slotOfClause(clause: Clause): u32 {
  return <u32>clause.first;
}

function formCount(clause: Clause): u32 {
  if (clause.kind == QUERY_PHRASE) return spanLength(clause.items);
  if (clause.kind != QUERY_STEMMED) return 1;
  return STEMMED_FORMS - <u32>equalSpans(textIn(clause.items, 0), textIn(clause.items, 1));
}

@inline
function wordOfForm(clause: Clause, form: u32): Span {
  return textIn(clause.items, clause.kind == QUERY_STEMMED ? min<u32>(form, 1) : form);
}

@inline
function isInflected(clause: Clause, form: u32): bool {
  return clause.kind == QUERY_STEMMED && form == INFLECTED;
}

@inline
function isOfForm(clause: Clause, form: u32, field: Field, term: Span): bool {
  const word = wordOfForm(clause, form);
  if (isInflected(clause, form)) return hasStem(term, word) && !equalSpans(term, word);
  return clause.kind <= QUERY_STEMMED ? equalSpans(term, word) : matchesTerm(clause, field, term);
}

/** How often the tested row has a form, with or without the fields' weights. */
function frequencyOf(search: Search, clause: Clause, form: u32, isWeighted: bool): f64 {
  const schema = indexOf(search).schema;
  let frequency: f64 = 0;
  for (let number: u32 = 0; number < fieldCount(schema); number++) {
    const field = fieldAt(schema, number);
    if (field.kind != FIELD_TEXT || (isInflected(clause, form) && !hasFieldFlag(field, FIELD_STEMS))) continue;
    const terms = fieldBytes(schema, search.content, number);
    let occurrences: u32 = 0;
    for (let at = spanData(terms), end = endOfSpan(terms); at < end; at = endOfSpan(termAt(at))) {
      occurrences += <u32>(isOfForm(clause, form, field, termAt(at)) && !isBoundary(at));
    }
    addEffort(20 + 2 * spanLength(terms));
    // As in Redis, another word with the stem gets a fifth of a large weight.
    const weight = isInflected(clause, form) ? min(field.weight, max(floor(field.weight / 5), 1)) : field.weight;
    frequency += (isWeighted ? weight : 1) * occurrences;
  }
  return min(frequency, FREQUENCY_MAX);
}

/** For a scored clause that the tested row matches. */
export function relevanceOf(search: Search, clause: Clause): f64 {
  const averageLength = statisticAt(search, 0);
  const saturation = K1 * (1 - B + (averageLength == 0 ? B : B * search.content.length / averageLength));
  let score: f64 = 0;
  for (let form: u32 = 0; form < formCount(clause); form++) {
    const rarity = statisticAt(search, slotOfClause(clause) + form);
    const frequency = rarity == 0 ? 0 : frequencyOf(search, clause, form, true);
    score += rarity * frequency * K1_PLUS_1 / (frequency + saturation);
  }
  return score;
}

// In the first round, the query is the union of the scored clauses other than patterns.

/** Counts the forms of the tested row. */
export function countFormsOfRow(search: Search): void {
  const query = queryOf(search);
  for (let i: u32 = 0; i < spanLength(query.items); i++) {
    const clause = childOf(query, i);
    for (let form: u32 = 0, slot = slotOfClause(clause); form < formCount(clause); form++, slot++) {
      if (frequencyOf(search, clause, form, false) != 0) setStatistic(search, slot, statisticAt(search, slot) + 1);
    }
  }
}

/** Counts the forms of all rows by their postings, until `until`. Returns true when that is done. */
export function countFormsAtOnce(search: Search, until: u64): bool {
  const index = indexOf(search);
  for (const query = queryOf(search); search.cursor < spanLength(query.items); search.cursor++) {
    if (effort >= until) return false;
    const clause = childOf(query, search.cursor);
    const field = fieldAt(index.schema, fieldOfClause(clause, 0));
    for (let form: u32 = 0; form < formCount(clause); form++) {
      const key = termKey(field, wordOfForm(clause, form), isInflected(clause, form));
      setStatistic(search, slotOfClause(clause) + form, findBetween(index, key, key));
    }
  }
  return true;
}

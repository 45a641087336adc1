/** The ranges of records (postings.ts) that name all rows which a clause without children may match. */
import { EMPTY_SPAN, Span, spanLength } from "../base/span";
import { now } from "../command/context";
import {
  EXCLUDES_MAX, EXCLUDES_MIN, QUERY_GEO, QUERY_NUMERIC, QUERY_PHRASE, QUERY_PREFIX, QUERY_STEMMED,
} from "../layout/search";
import { Tree } from "../tree/header";
import { AFTER_PREFIX, AT_KEY, searchTree } from "../tree/search";
import { cellCode, DEPTH_MAX, LATITUDE_LIMIT, LONGITUDE_LIMIT } from "../type/geo/grid";
import { cosineOf, EARTH_RADIUS, RADIANS_PER_DEGREE } from "../type/geo/shape";
import { addEffort } from "./effort";
import { Clause, fieldOfClause } from "./plan";
import { CUT, expiryField, numberKey, postingKey, SEARCH_EFFORT, STEM, withEnding } from "./postings";
import { Index } from "./rows";
import { fieldAt, textIn } from "./schema";
import { usesStem } from "./term-match";

/** A circle lies within three by three cells of a grid. */
const CELLS_ACROSS: u32 = 3;
const CELLS: u32 = CELLS_ACROSS * CELLS_ACROSS;

/** The range that was found last: the key of its start, and the ranks of its start and its end. */
export let rangeKey: Span = 0;
export let rangeStart: u32 = 0;
export let rangeEnd: u32 = 0;

/** Whether postings narrow down the rows of such a clause. */
@inline
export function hasRanges(clause: Clause): bool {
  return clause.kind >= QUERY_PHRASE || clause.kind == QUERY_NUMERIC || clause.kind == QUERY_GEO;
}

export function rangeCount(clause: Clause): u32 {
  if (clause.kind == QUERY_GEO) return CELLS + 1;
  return spanLength(clause.fields) == 0 ? 0 : clause.kind == QUERY_STEMMED ? 2 : 1;
}

@inline
export function treeOfClause(index: Index, clause: Clause): Tree {
  return clause.kind >= QUERY_PHRASE ? index.postings : index.numbers;
}

/** Finds one of a clause's ranges, and returns the number of its records. */
export function findRange(index: Index, clause: Clause, i: u32): u32 {
  if (clause.kind >= QUERY_PHRASE) return findTerms(index, clause, i);
  if (clause.kind == QUERY_GEO) return findCell(index, clause, i);
  return findNumbers(index, fieldOfClause(clause, 0), clause.first, clause.second, clause.parameter);
}

/** `excluded` has the bits EXCLUDES_... */
export function findNumbers(index: Index, field: u32, least: f64, most: f64, excluded: u32 = 0): u32 {
  const tree = index.numbers;
  rangeEnd = searchTree(tree, numberKey(field, most), EMPTY_SPAN, (excluded & EXCLUDES_MAX) != 0 ? AT_KEY : AFTER_PREFIX);
  rangeKey = numberKey(field, least);
  // No row has a number that begins with these bits.
  return findStart(tree, (excluded & EXCLUDES_MIN) != 0 ? withEnding(rangeKey, 0xff) : rangeKey);
}

/** Finds the range of the rows whose content may have expired, and returns its length. */
export function findExpired(index: Index): u32 {
  return findNumbers(index, expiryField(index.schema), -Infinity, <f64>now);
}

/** The records from `first` up to those that begin with `last`. */
export function findBetween(index: Index, first: Span, last: Span): u32 {
  rangeEnd = searchTree(index.postings, last, EMPTY_SPAN, AFTER_PREFIX);
  return findStart(index.postings, first);
}

function findStart(tree: Tree, key: Span): u32 {
  rangeKey = key;
  rangeStart = searchTree(tree, key, EMPTY_SPAN, AT_KEY);
  addEffort(2 * SEARCH_EFFORT);
  return rangeEnd - min(rangeStart, rangeEnd);
}

/**
 * A word with a stem has a range for the fields without stems, and one for those with them. A phrase uses its longest
 * word, which is likely to be rare. Suffixes, infixes and fuzzy words need all terms of the group.
 */
function findTerms(index: Index, clause: Clause, i: u32): u32 {
  let isUsed = false;
  for (let f: u32 = 0; f < spanLength(clause.fields) && !isUsed; f++) {
    isUsed = <u32>usesStem(clause, fieldAt(index.schema, fieldOfClause(clause, f))) == i;
  }
  if (!isUsed) return 0;
  let word = clause.kind > QUERY_PREFIX ? EMPTY_SPAN : textIn(clause.items, i);
  for (let w: u32 = 1; clause.kind == QUERY_PHRASE && w < spanLength(clause.items); w++) {
    if (spanLength(textIn(clause.items, w)) > spanLength(word)) word = textIn(clause.items, w);
  }
  const key = postingKey(fieldAt(index.schema, fieldOfClause(clause, 0)), word);
  return findBetween(index, key, clause.kind >= QUERY_PREFIX ? key : withEnding(key, i == 0 ? CUT : STEM));
}

/**
 * The cells are the smallest that are as wide and high as the radius. The last range has the positions on the map's
 * eastern and northern edges, which are just outside the grid.
 */
function findCell(index: Index, clause: Clause, i: u32): u32 {
  const field = fieldOfClause(clause, 0);
  if (i == CELLS) return findNumbers(index, field, <f64>(<u64>1 << <u64>(2 * DEPTH_MAX)), Infinity);
  // In degrees, with a margin for rounding.
  const rise = min(clause.third / EARTH_RADIUS / RADIANS_PER_DEGREE * 1.00001 + 0.00001, 180);
  const nearestPole = abs(clause.second) + rise;
  const reach = nearestPole < 89 ? min(rise / cosineOf(nearestPole), 360) : 360;
  let depth = DEPTH_MAX;
  while (depth != 0 && max(reach / LONGITUDE_LIMIT, rise / LATITUDE_LIMIT) * <f64>(1 << depth) > 2) depth--;
  const column = lineBefore(clause.first - reach, LONGITUDE_LIMIT, depth) + <i32>(i % CELLS_ACROSS);
  const row = lineBefore(clause.second - rise, LATITUDE_LIMIT, depth) + <i32>(i / CELLS_ACROSS);
  if (column > lineBefore(clause.first + reach, LONGITUDE_LIMIT, depth)) return 0;
  if (row < 0 || row >= 1 << depth || row > lineBefore(clause.second + rise, LATITUDE_LIMIT, depth)) return 0;
  const shift = <u64>(2 * (DEPTH_MAX - depth));
  const code = cellCode(<u32>column & ((1 << depth) - 1), <u32>row);
  return findNumbers(index, field, <f64>(code << shift), <f64>((code + 1) << shift), EXCLUDES_MAX);
}

/** `gridIndex` for a coordinate that may be outside the map. */
function lineBefore(degrees: f64, limit: f64, depth: u32): i32 {
  return <i32>floor((degrees + limit) / (2 * limit) * <f64>(1 << depth));
}

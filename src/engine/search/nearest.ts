/**
 * Measures distances to a query's vector. Most rows are ruled out by their bytes, which cannot rule out a wrong one.
 *
 * In a large HNSW field, the signs come first: a row is looked at only if its estimate is among the best so far. That
 * is several times faster, and may miss a row.
 */
import { spanData } from "../base/span";
import { now } from "../command/context";
import { QUERY_ALL } from "../layout/search";
import { allocateWork } from "../memory/heap";
import { Codes } from "./codes";
import { cellAt, endOfPage, placeOfCell } from "./column";
import { vectorsOf } from "./content";
import { addEffort } from "./effort";
import { indexOf, Probe, probeAt, queryOf, Search } from "./plan";
import { findExpired } from "./ranges";
import { CURRENT, findDocument } from "./rows";
import { Field, fieldAt } from "./schema";
import { endOfSpan } from "./text";
import {
  BYTE_LEVELS, estimateOf, exactDistance, isBeyond, paddedDimensions, queryLevels, Rounded, ROUNDED_HEADER, roundVector,
  signBytes, signCount, Signs, SIGNS_HEADER, writeCosines, writeSigns,
} from "./vectors";

/** The estimates that are kept, for each wanted neighbour or unit of EF_RUNTIME. */
const ESTIMATES_EACH: u64 = 20;
export const NEIGHBOURS_MIN: u32 = 10;
/** The signs pay only if there are this many rows for each kept estimate. */
const ROWS_PER_ESTIMATE: u64 = 50;

export const NEAR: u32 = 1 << 31;

/** Followed in memory by its parts. */
@unmanaged
export class Target {
  /** The row that `nextNear` returns is not certain to be farther than this. */
  limit: f64;
  vector: usize;
  field: Field;
  number: u32;
  codes: Codes;
  /** In 16-bit integers. */
  rounded: Rounded;
  /** Of the row that is being tested; NaN unless it is wanted. */
  distance: f32;

  /** Null unless the signs are used. They belong to that version of the centre. */
  signs: Signs | null;
  version: u32;
  cosines: usize;
  /** A heap of the lowest estimates of matching rows, with the highest on top. Unused places are infinite. */
  estimates: usize;
  estimateCount: u32;
  /** Of the row that `nextNear` has returned. */
  estimate: f32;
  /** All rows match, so an estimate is kept without the cache misses of testing its row. */
  isUnfiltered: bool;
}

@inline
export function targetAt(search: Search, i: u32): Target {
  return changetype<Target>(probeAt(search, i).target);
}

@inline
function estimatesFor(neighbours: u32): u64 {
  return ESTIMATES_EACH * max(neighbours, NEIGHBOURS_MIN);
}

/** Whether the field is large enough for its signs. */
export function isApproximate(codes: Codes, neighbours: u32): bool {
  return estimatesFor(neighbours) * ROWS_PER_ESTIMATE <= codes.signs.count;
}

/** `neighbours` is 0 if no row may be missed. Returns false if out of memory. */
export function addTarget(search: Search, probe: Probe, neighbours: u32): bool {
  const field = fieldAt(indexOf(search).schema, probe.field);
  const codes = changetype<Codes>(field.codes);
  const estimates = estimatesFor(neighbours);
  const usesSigns = neighbours != 0 && isApproximate(codes, neighbours) && codes.outdated == 0;
  const signsAt = <u32>offsetof<Target>() + ROUNDED_HEADER + 2 * paddedDimensions(field);
  const cosinesAt = signsAt + SIGNS_HEADER + signBytes(field);
  const estimatesAt = cosinesAt + 4 * (signCount(field) + 1);
  const block = allocateWork(usesSigns ? estimatesAt + 4 * <u32>estimates : signsAt);
  if (block == 0) return false;
  const target = changetype<Target>(block);
  target.limit = Infinity;
  target.vector = spanData(probe.vector);
  target.field = field;
  target.number = probe.field;
  target.codes = codes;
  target.rounded = changetype<Rounded>(block + offsetof<Target>());
  target.signs = null;
  if (usesSigns) {
    const signs = changetype<Signs>(block + signsAt);
    roundVector<i8>(target.rounded, target.vector, field, BYTE_LEVELS);
    writeSigns(signs, target.rounded, codes.centre, field);
    writeCosines(block + cosinesAt, signs, field);
    target.signs = signs;
    target.version = codes.version;
    target.cosines = block + cosinesAt;
    target.estimates = block + estimatesAt;
    target.estimateCount = <u32>estimates;
    target.isUnfiltered = queryOf(search).kind == QUERY_ALL && findExpired(indexOf(search)) == 0;
    for (let i: u32 = 0; i < target.estimateCount; i++) store<f32>(target.estimates + (i << 2), Infinity);
  }
  roundVector<i16>(target.rounded, target.vector, field, queryLevels(field));
  probe.target = block;
  return true;
}

/**
 * Looks for a row that may be near, from `id` on and before `end`. Returns its number with the bit NEAR, or else the
 * row at which to go on. It reads at most one page of codes.
 */
export function nextNear(target: Target, id: u32, end: u32): u32 {
  if (target.signs != null && target.version != target.codes.version) target.signs = null;
  const column = target.signs == null ? target.codes.bytes : target.codes.signs;
  const cell = placeOfCell(column, id);
  end = min(end, endOfPage(column, id));
  addEffort(20);
  if (cell == 0) return end;
  const found = target.signs == null ? scanBytes(target, cell, id, end) : scanSigns(target, cell, id, end);
  addEffort((found - id) * (4 + (column.cellBytes >> 3)));
  return found == end ? end : found | NEAR;
}

function scanBytes(target: Target, cell: usize, id: u32, end: u32): u32 {
  const rounded = target.rounded;
  const field = target.field;
  const limit = target.limit;
  for (const step = target.codes.bytes.cellBytes; id < end; id++, cell += step) {
    if (load<u32>(cell) != 0 && !isBeyond(rounded, changetype<Rounded>(cell), field, limit)) break;
  }
  return id;
}

function scanSigns(target: Target, cell: usize, id: u32, end: u32): u32 {
  const signs = changetype<Signs>(target.signs);
  const cosines = target.cosines;
  const bytes = signBytes(target.field);
  let limit = load<f32>(target.estimates);
  for (; id < end; id++, cell += SIGNS_HEADER + bytes) {
    if (load<u32>(cell) == 0) continue;
    const estimate = estimateOf(signs, changetype<Signs>(cell), cosines, bytes);
    if (estimate > limit) continue;
    target.estimate = estimate;
    if (!target.isUnfiltered || scanBytes(target, cellAt(target.codes.bytes, id), id, id + 1) == id) break;
    addEffort(target.field.dimensions / 4);
    keepEstimate(target);
    limit = load<f32>(target.estimates);
  }
  return id;
}

/** Call if the row that `nextNear` has returned matches the query. Other rows must not crowd those out that do. */
export function keepEstimate(target: Target): void {
  if (target.signs == null || !(target.estimate < Infinity)) return;
  const heap = target.estimates;
  let hole: u32 = 0;
  for (let child: u32 = 1; child < target.estimateCount; child = 2 * hole + 1) {
    const at = heap + (child << 2);
    if (child + 1 < target.estimateCount) child += <u32>(load<f32>(at, 4) > load<f32>(at));
    if (load<f32>(heap + (child << 2)) <= target.estimate) break;
    store<f32>(heap + (hole << 2), load<f32>(heap + (child << 2)));
    hole = child;
  }
  store<f32>(heap + (hole << 2), target.estimate);
  addEffort(100);
}

/** The item of the row that is being tested. */
export function itemOf(search: Search): usize {
  if (search.item == 0) search.item = findDocument(indexOf(search), search.row, now);
  assert(search.item != 0);
  return search.item;
}

/** Sets `distance` if the tested row's nearest vector is within the limit, and returns whether it is. */
export function measure(search: Search, target: Target, limit: f64): bool {
  const schema = indexOf(search).schema;
  const row = search.row;
  if (row.status == CURRENT) {
    const rounded = changetype<Rounded | null>(cellAt(target.codes.bytes, row.id));
    addEffort(100 + target.field.dimensions / 4);
    if (rounded == null || isBeyond(target.rounded, rounded, target.field, limit)) return false;
  }
  const vectors = vectorsOf(schema, search.content, target.number, schema.isJson ? 0 : itemOf(search));
  let distance: f32 = NaN;
  for (let at = spanData(vectors); at < endOfSpan(vectors); at += target.field.dimensions << 2) {
    const own = exactDistance(target.vector, at, target.field);
    if (!(distance <= own)) distance = own;
  }
  if (distance <= limit) target.distance = distance;
  return distance <= limit;
}

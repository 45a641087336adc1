/**
 * Estimates the recall of approximate searches, for FT.INFO. A sample of a field's own vectors serve as queries. One pass
 * over the codes finds a query's nearest rows by their bytes, and notes which of them the signs would have let through.
 * The estimate is kept for as long as the field's centre is (codes.ts).
 *
 * The plan has two statistics for each field. The first is its EF_RUNTIME, or 0 if it is exact. They are replaced by
 * the number of vectors times the recall, and by the number of vectors.
 */
import { span } from "../base/span";
import { allocateWork, free } from "../memory/heap";
import { failReply } from "../wire/reply";
import { Codes } from "./codes";
import { cellAt } from "./column";
import { addEffort, effort } from "./effort";
import { advance } from "./indexer";
import { addTarget, isApproximate, keepEstimate, NEIGHBOURS_MIN, Target } from "./nearest";
import { indexOf, Probe, Search, setStatistic, statisticAt } from "./plan";
import { Field, fieldAt, fieldCount } from "./schema";
import { estimateOf, fourOf, isBeyond, paddedDimensions, roughDistance, Rounded, signBytes, Signs } from "./vectors";

const QUERIES: u32 = 32;
/** Rows that are drawn for them at most, since a row may have no vector. */
const DRAWS_MAX: u32 = 4096;

/** Followed in memory by the distances of the query's nearest rows, in ascending order, and by its floats. */
@unmanaged
class Sample extends Probe {
  draws: u32;
  queries: u32;
  /** Of all finished queries: their nearest rows that would have been found. */
  hits: u32;
  /** Of the current query: its own row, and a bit for each of the nearest that would have been found. */
  ownRow: u32;
  found: u32;
}

const DISTANCES: u32 = <u32>offsetof<Sample>();
const FLOATS: u32 = DISTANCES + 4 * NEIGHBOURS_MIN;

/** Goes on until `until`. Returns true when it is done, or has failed the reply. */
export function estimateRecall(search: Search, until: u64): bool {
  const index = indexOf(search);
  for (; search.part < fieldCount(index.schema); search.part++) {
    const neighbours = <u32>statisticAt(search, 2 * search.part);
    if (neighbours == 0) continue;
    const field = fieldAt(index.schema, search.part);
    const codes = changetype<Codes>(field.codes);
    const mayMiss = isApproximate(codes, neighbours);
    while (mayMiss && codes.sampledVersion != codes.version) {
      if (effort >= until) return false;
      if (codes.outdated != 0) {
        advance(index, until);
      } else if (!sampleSome(search, field, codes, neighbours, until)) {
        failReply();
        return true;
      }
    }
    endSample(search);
    setStatistic(search, 2 * search.part, <f64>codes.bytes.count * (mayMiss ? codes.recall : 1));
    setStatistic(search, 2 * search.part + 1, codes.bytes.count);
  }
  return true;
}

export function endSample(search: Search): void {
  if (search.sample == 0) return;
  endQuery(changetype<Sample>(search.sample));
  free(search.sample);
  search.sample = 0;
}

function endQuery(sample: Sample): void {
  if (sample.target != 0) free(sample.target);
  sample.target = 0;
}

/** Returns false if out of memory. */
function sampleSome(search: Search, field: Field, codes: Codes, neighbours: u32, until: u64): bool {
  if (search.sample == 0) {
    search.sample = allocateWork(FLOATS + (paddedDimensions(field) << 2));
    if (search.sample == 0) return false;
    memory.fill(search.sample, 0, FLOATS);
  }
  const sample = changetype<Sample>(search.sample);
  const target = changetype<Target | null>(sample.target);
  if (target != null) {
    if (target.version != codes.version) endQuery(sample);
    else scanSome(search, sample, target, until);
  } else if (sample.queries < QUERIES && sample.draws < DRAWS_MAX) {
    return beginQuery(search, sample, field, codes, neighbours);
  } else {
    codes.recall = sample.queries == 0 ? 1 : <f64>sample.hits / (sample.queries * NEIGHBOURS_MIN);
    codes.sampledVersion = codes.version;
  }
  return true;
}

/** Draws a row, by the golden ratio. Returns false if out of memory. */
function beginQuery(search: Search, sample: Sample, field: Field, codes: Codes, neighbours: u32): bool {
  sample.ownRow = <u32>((<u64>(++sample.draws * 0x9e3779b9) * search.rowLimit) >> 32);
  const rounded = changetype<Rounded | null>(cellAt(codes.bytes, sample.ownRow));
  addEffort(100);
  if (rounded == null) return true;
  const block = changetype<usize>(sample);
  for (let i: u32 = 0; i < paddedDimensions(field); i += 4) v128.store(block + FLOATS + (i << 2), fourOf(rounded, i));
  for (let i: u32 = 0; i < NEIGHBOURS_MIN; i++) store<f32>(block + DISTANCES + (i << 2), Infinity);
  sample.vector = span(block + FLOATS, field.dimensions << 2);
  sample.field = search.part;
  sample.found = 0;
  search.cursor = 0;
  return addTarget(search, sample, neighbours);
}

function scanSome(search: Search, sample: Sample, target: Target, until: u64): void {
  const field = target.field;
  const distances = changetype<usize>(sample) + DISTANCES;
  for (; search.cursor < search.rowLimit; search.cursor++) {
    if (effort >= until) return;
    addEffort(20 + field.dimensions / 6);
    const signs = changetype<Signs | null>(cellAt(target.codes.signs, search.cursor));
    if (signs == null || search.cursor == sample.ownRow) continue;
    target.estimate = estimateOf(changetype<Signs>(target.signs), signs, target.cosines, signBytes(field));
    const isFound = !(target.estimate > load<f32>(target.estimates));
    if (isFound) keepEstimate(target);
    const rounded = changetype<Rounded>(cellAt(target.codes.bytes, search.cursor));
    if (isBeyond(target.rounded, rounded, field, load<f32>(distances + ((NEIGHBOURS_MIN - 1) << 2)))) continue;
    const distance = roughDistance(target.vector, rounded, field);
    let place = NEIGHBOURS_MIN;
    for (; place != 0 && distance < load<f32>(distances + ((place - 1) << 2)); place--) {
      if (place < NEIGHBOURS_MIN) store<f32>(distances + (place << 2), load<f32>(distances + ((place - 1) << 2)));
    }
    if (place == NEIGHBOURS_MIN) continue;
    store<f32>(distances + (place << 2), distance);
    const nearer = sample.found & ((1 << place) - 1);
    sample.found = (nearer | (<u32>isFound << place) | ((sample.found - nearer) << 1)) & ((1 << NEIGHBOURS_MIN) - 1);
  }
  sample.hits += popcnt(sample.found);
  sample.queries++;
  endQuery(sample);
}

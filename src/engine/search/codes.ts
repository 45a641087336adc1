/**
 * The compact forms (vectors.ts) of a vector field's values, by row. Signs need a centre near the mean of the vectors.
 * It is computed again once as many vectors have been written as there were the last time, and all signs then follow.
 */
import { Span, spanData, spanLength } from "../base/span";
import { FIELD_APPROXIMATE } from "../layout/search";
import { allocateWork, free } from "../memory/heap";
import { SLAB_SIZE } from "../memory/slab";
import { bytesOfCells, cellAt, claimCell, Column, formatColumn, freeDirectory, releaseCell } from "./column";
import { addEffort, effort } from "./effort";
import { Field, hasFieldFlag } from "./schema";
import {
  BYTE_LEVELS, centreBytes, fourOf, paddedDimensions, Rounded, ROUNDED_HEADER, roundVector, signBytes, Signs,
  SIGNS_HEADER, writeSigns,
} from "./vectors";

/** Fewer signs estimate too badly, and the bytes of so short a vector are scanned quickly. */
const SIGNED_DIMENSIONS_MIN: u32 = 256;
const FIRST_CENTRE_AFTER: u32 = 4096;
/** The centre is the mean of a sample with about this many numbers. */
const SAMPLED_NUMBERS: u32 = 1 << 20;

/** Followed in memory by its two columns and the centre. */
@unmanaged
export class Codes {
  /** recall.ts has estimated it for the centre `sampledVersion`. */
  recall: f64;
  sampledVersion: u32;
  bytes: Column;
  /** Empty unless there is a centre. */
  signs: Column;
  centre: usize;
  /** Counts the centres. */
  version: u32;
  writesUntilCentre: i32;
  /** The rows below this still have signs for the previous centre. */
  outdated: u32;
}

/** Null unless it is an indexed vector field. */
@inline
export function codesOf(field: Field): Codes | null {
  return changetype<Codes | null>(field.codes);
}

/** Returns false if out of memory. */
export function addCodes(field: Field): bool {
  const hasSigns = hasFieldFlag(field, FIELD_APPROXIMATE) && field.dimensions >= SIGNED_DIMENSIONS_MIN;
  const head = <u32>(offsetof<Codes>() + 2 * offsetof<Column>());
  const size = head + (hasSigns ? centreBytes(field) : 0);
  const block = allocateWork(size);
  if (block == 0) return false;
  memory.fill(block, 0, size);
  const codes = changetype<Codes>(block);
  codes.bytes = changetype<Column>(block + offsetof<Codes>());
  codes.signs = changetype<Column>(block + offsetof<Codes>() + offsetof<Column>());
  // Eviction frees runs of a slab's size, but hardly longer ones.
  formatColumn(codes.bytes, ROUNDED_HEADER + paddedDimensions(field), SLAB_SIZE);
  formatColumn(codes.signs, SIGNS_HEADER + signBytes(field), SLAB_SIZE);
  if (hasSigns) codes.centre = block + head;
  codes.writesUntilCentre = FIRST_CENTRE_AFTER;
  codes.recall = 1;
  field.codes = block;
  return true;
}

/** Call when no row has codes. */
export function freeCodes(codes: Codes): void {
  freeDirectory(codes.bytes);
  freeDirectory(codes.signs);
  free(changetype<usize>(codes));
}

/** Returns false if out of memory. The row must then be written again before a scan may rely on its codes. */
export function setCodes(codes: Codes, field: Field, id: u32, vectors: Span): bool {
  const rounded = changetype<Rounded | null>(claimCell(codes.bytes, id));
  if (rounded == null) return false;
  roundVector<i8>(rounded, spanData(vectors), field, BYTE_LEVELS);
  // The codes have only the first of several vectors, so they must never rule the row out.
  if (spanLength(vectors) > field.dimensions << 2) rounded.error = Infinity;
  if (codes.centre == 0) return true;
  const signs = changetype<Signs | null>(claimCell(codes.signs, id));
  if (signs == null) return false;
  writeSigns(signs, rounded, codes.centre, field);
  codes.writesUntilCentre--;
  return true;
}

export function clearCodes(codes: Codes, id: u32): void {
  releaseCell(codes.bytes, id);
  releaseCell(codes.signs, id);
}

export function bytesOfCodes(codes: Codes): u64 {
  return bytesOfCells(codes.bytes) + bytesOfCells(codes.signs);
}

/** Moves the centre if that is due, and renews signs for a step. Returns false if there was nothing to do. */
export function recentre(codes: Codes, field: Field, rowLimit: u32, until: u64): bool {
  if (codes.outdated == 0) {
    if (codes.writesUntilCentre > 0) return false;
    computeCentre(codes, field, rowLimit);
  }
  while (codes.outdated != 0 && effort < until) {
    const signs = changetype<Signs | null>(cellAt(codes.signs, --codes.outdated));
    if (signs != null) writeSigns(signs, changetype<Rounded>(cellAt(codes.bytes, codes.outdated)), codes.centre, field);
    addEffort(20);
  }
  return true;
}

function computeCentre(codes: Codes, field: Field, rowLimit: u32): void {
  const centre = codes.centre;
  const dimensions = paddedDimensions(field);
  let sampled: u32 = 0;
  memory.fill(centre, 0, dimensions << 2);
  // An odd stride does not keep in step with writers that alternate.
  for (let id: u32 = 0, stride = (rowLimit / (SAMPLED_NUMBERS / dimensions)) | 1; id < rowLimit; id += stride) {
    const rounded = changetype<Rounded | null>(cellAt(codes.bytes, id));
    if (rounded == null) continue;
    sampled++;
    const share = f32x4.splat(1 / <f32>sampled);
    for (let i: u32 = 0; i < dimensions; i += 4) {
      const mean = v128.load(centre + (i << 2));
      v128.store(centre + (i << 2), f32x4.add(mean, f32x4.mul(f32x4.sub(fourOf(rounded, i), mean), share)));
    }
    addEffort(dimensions / 2);
  }
  codes.version++;
  codes.writesUntilCentre = max(codes.bytes.count, FIRST_CENTRE_AFTER);
  codes.outdated = rowLimit;
}

/**
 * Arithmetic on float32 vectors and their two compact forms. *Bytes* are a vector scaled and rounded to 8 bits, with
 * the length of the rounding error, which gives a lower bound on any distance. *Signs* are a bit for each number of the
 * vector minus a centre, after a rotation, and give only an estimate. For the cosine, both describe the vector at length 1.
 */
import { METRIC_COSINE, METRIC_IP, METRIC_L2 } from "../layout/search";
import { addEffort } from "./effort";
import { rotate } from "./rotation";
import { Field } from "./schema";

/** The integers follow, padded with zeros to `paddedDimensions`. */
@unmanaged
export class Rounded {
  /** What an integer is multiplied by. Never 0, as columns require. */
  scale: f32;
  length: f32;
  error: f32;
}

/** The bits follow, `signCount` of them. */
@unmanaged
export class Signs {
  /** Of the vector minus the centre. Never 0, as columns require. */
  length: f32;
  /** The part of the estimate that is the same for every query. NaN if the signs tell nothing. */
  bias: f32;
}

export const ROUNDED_HEADER: u32 = 16;
export const SIGNS_HEADER: u32 = 8;
export const BYTE_LEVELS: f64 = 127;
/** Exceeds the relative error of a float32, for the numbers of a Rounded and for a rounded distance. */
const TOLERANCE: f64 = 1e-6;

@inline
export function paddedDimensions(field: Field): u32 {
  return (field.dimensions + 31) & ~31;
}

@inline
export function signCount(field: Field): u32 {
  return (field.dimensions + 127) & ~127;
}

@inline
export function signBytes(field: Field): u32 {
  return signCount(field) >> 3;
}

/** As many 16-bit levels as let a product with bytes fit 32 bits. */
export function queryLevels(field: Field): f64 {
  return min<f64>(i16.MAX_VALUE, floor(<f64>i32.MAX_VALUE / BYTE_LEVELS / field.dimensions));
}

export function areFinite(vector: usize, dimensions: u32): bool {
  for (let i: u32 = 0; i < dimensions; i++) if (!isFinite(load<f32>(vector + (i << 2)))) return false;
  return true;
}

/** Rounds a vector to integers of type T, from `-levels` to `levels`. */
export function roundVector<T>(to: Rounded, vector: usize, field: Field, levels: f64): void {
  const dimensions = field.dimensions;
  const integers = changetype<usize>(to) + ROUNDED_HEADER;
  let largest: u32 = 0;
  for (let i: u32 = 0; i < dimensions; i++) largest = max(largest, load<u32>(vector + (i << 2)) & 0x7fffffff);
  const step = largest == 0 ? 1 : <f64>reinterpret<f32>(largest) / levels;
  const perStep = 1 / step;
  let squares: f64 = 0;
  let errors: f64 = 0;
  for (let i: u32 = 0; i < dimensions; i++) {
    const exact = <f64>load<f32>(vector + (i << 2)) * perStep;
    const rounded = nearest(exact);
    store<T>(integers + i * sizeof<T>(), <i32>rounded);
    squares += exact * exact;
    errors += (exact - rounded) * (exact - rounded);
  }
  for (let i = dimensions; i < paddedDimensions(field); i++) store<T>(integers + i * sizeof<T>(), 0);
  const scale = field.metric == METRIC_COSINE && squares != 0 ? 1 / sqrt(squares) : step;
  to.scale = max(<f32>scale, f32.MIN_NORMAL_VALUE);
  to.length = <f32>(sqrt(squares) * scale);
  // A scale that is too small for a float32 has been raised, so the integers tell nothing.
  to.error = scale < f32.MIN_NORMAL_VALUE ? Infinity : <f32>((sqrt(errors) + TOLERANCE * sqrt(squares)) * scale);
  addEffort(4 * dimensions);
}

@inline
function sumOfLanes(lanes: v128): f32 {
  const pairs = f32x4.add(lanes, v128.shuffle<f32>(lanes, lanes, 2, 3, 0, 1));
  return f32x4.extract_lane(pairs, 0) + f32x4.extract_lane(pairs, 1);
}

/** The product of a query's 16-bit integers and a row's bytes. */
@inline
function integerProduct(query: usize, bytes: usize, count: u32): i32 {
  let even = i32x4.splat(0);
  let odd = even;
  for (const end = bytes + count; bytes < end; bytes += 32, query += 64) {
    even = i32x4.add(even, i32x4.dot_i16x8_s(v128.load8x8_s(bytes), v128.load(query)));
    odd = i32x4.add(odd, i32x4.dot_i16x8_s(v128.load8x8_s(bytes, 8), v128.load(query, 16)));
    even = i32x4.add(even, i32x4.dot_i16x8_s(v128.load8x8_s(bytes, 16), v128.load(query, 32)));
    odd = i32x4.add(odd, i32x4.dot_i16x8_s(v128.load8x8_s(bytes, 24), v128.load(query, 48)));
  }
  const sums = i32x4.add(even, odd);
  const pairs = i32x4.add(sums, v128.shuffle<i32>(sums, sums, 2, 3, 0, 1));
  return i32x4.extract_lane(pairs, 0) + i32x4.extract_lane(pairs, 1);
}

/** The product of the two rounded vectors. */
@inline
function roundedProduct(query: Rounded, row: Rounded, field: Field): f64 {
  const integers = integerProduct(
    changetype<usize>(query) + ROUNDED_HEADER, changetype<usize>(row) + ROUNDED_HEADER, paddedDimensions(field),
  );
  return <f64>integers * query.scale * row.scale;
}

/**
 * The distance to a row's bytes, from padded floats that have length 1 for the cosine. It sums differences, because
 * between near vectors the rounding error of a product can exceed their distance.
 */
export function roughDistance(query: usize, row: Rounded, field: Field): f32 {
  let sums = f32x4.splat(0);
  for (let i: u32 = 0; i < paddedDimensions(field); i += 4) {
    let a = v128.load(query + (i << 2));
    let b = fourOf(row, i);
    if (field.metric != METRIC_IP) a = b = f32x4.sub(a, b);
    sums = f32x4.add(sums, f32x4.mul(a, b));
  }
  addEffort(field.dimensions / 2);
  const sum = sumOfLanes(sums);
  if (field.metric == METRIC_IP) return 1 - sum;
  return field.metric == METRIC_COSINE ? sum / 2 : sum;
}

/** Whether `exactDistance` is certain to exceed the limit. An overflow gives NaN, and so no certainty. */
@inline
export function isBeyond(query: Rounded, row: Rounded, field: Field, limit: f64): bool {
  const own: f64 = query.length;
  const other: f64 = row.length;
  const error = own * row.error + <f64>query.error * (other + row.error);
  const most = roundedProduct(query, row, field) + error;
  const least = field.metric == METRIC_L2 ? (own * own + other * other) * (1 - TOLERANCE) - 2 * most : 1 - most;
  return least - limit > TOLERANCE * abs(limit) + f32.MIN_NORMAL_VALUE && least < Infinity;
}

@inline
function twoDoubles(at: usize): v128 {
  return f64x2.promote_low_f32x4(v128.load64_zero(at));
}

@inline
function sumOfDoubles(lanes: v128): f64 {
  return f64x2.extract_lane(lanes, 0) + f64x2.extract_lane(lanes, 1);
}

/** As in Redis: 1 minus the cosine, 1 minus the product, or the squared Euclidean distance. */
export function exactDistance(first: usize, second: usize, field: Field): f32 {
  const isEuclidean = field.metric == METRIC_L2;
  let products = f64x2.splat(0);
  let firstSquares = products;
  let secondSquares = products;
  for (let i: u32 = 0; i < field.dimensions; i += 2) {
    const isLast = i + 1 == field.dimensions;
    let a = isLast ? f64x2(load<f32>(first + (i << 2)), 0) : twoDoubles(first + (i << 2));
    let b = isLast ? f64x2(load<f32>(second + (i << 2)), 0) : twoDoubles(second + (i << 2));
    if (isEuclidean) a = b = f64x2.sub(a, b);
    products = f64x2.add(products, f64x2.mul(a, b));
    firstSquares = f64x2.add(firstSquares, f64x2.mul(a, a));
    secondSquares = f64x2.add(secondSquares, f64x2.mul(b, b));
  }
  addEffort(2 * field.dimensions);
  const product = sumOfDoubles(products);
  if (field.metric != METRIC_COSINE) return <f32>(isEuclidean ? product : 1 - product);
  const lengths = sqrt(sumOfDoubles(firstSquares) * sumOfDoubles(secondSquares));
  return lengths == 0 ? 1 : <f32>max<f64>(1 - product / lengths, 0);
}

/** Four numbers of a vector that is rounded to bytes. */
@inline
export function fourOf(rounded: Rounded, i: u32): v128 {
  const bytes = v128.load32_zero(changetype<usize>(rounded) + i, ROUNDED_HEADER);
  const integers = i32x4.extend_low_i16x8_s(i16x8.extend_low_i8x16_s(bytes));
  return f32x4.mul(f32x4.convert_i32x4_s(integers), f32x4.splat(rounded.scale));
}

/** The centre is followed by space for the rotation. */
export function centreBytes(field: Field): u32 {
  return 3 * (signCount(field) << 2);
}

export function writeSigns(to: Signs, rounded: Rounded, centre: usize, field: Field): void {
  const count = signCount(field);
  const centred = centre + (count << 2);
  const rotated = centred + (count << 2);
  let squares = f32x4.splat(0);
  let products = squares;
  for (let i: u32 = 0; i < count; i += 4) {
    const mean = v128.load(centre + (i << 2));
    const four = i < paddedDimensions(field) ? f32x4.sub(fourOf(rounded, i), mean) : f32x4.splat(0);
    squares = f32x4.add(squares, f32x4.mul(four, four));
    products = f32x4.add(products, f32x4.mul(four, mean));
    v128.store(centred + (i << 2), four);
  }
  rotate(rotated, centred, count);
  for (let i: u32 = 0, at = rotated; i < count >> 3; i++, at += 32) {
    const bits = i32x4.bitmask(v128.load(at)) | (i32x4.bitmask(v128.load(at, 16)) << 4);
    store<u8>(changetype<usize>(to) + i, bits, SIGNS_HEADER);
  }
  to.length = max(sqrt(sumOfLanes(squares)), f32.MIN_NORMAL_VALUE);
  to.bias = field.metric == METRIC_IP ? -sumOfLanes(products) : sumOfLanes(squares) / 2;
  if (rounded.error == Infinity) to.bias = NaN;
  addEffort(field.dimensions);
}

/**
 * The share of different signs estimates the angle between two vectors at the centre. For each number of them, writes
 * the query's length times the cosine of that angle.
 */
export function writeCosines(to: usize, query: Signs, field: Field): void {
  for (let differing: u32 = 0; differing <= signCount(field); differing++) {
    const angle = NativeMathf.PI * <f32>differing / <f32>signCount(field);
    store<f32>(to + (differing << 2), query.length * NativeMathf.cos(angle));
  }
  addEffort(16 * field.dimensions);
}

/** Orders rows about as their distances from the query do. It is no distance itself. */
@inline
export function estimateOf(query: Signs, row: Signs, cosines: usize, bytes: u32): f32 {
  let differing: u64 = 0;
  let own = changetype<usize>(query);
  for (let at = changetype<usize>(row), end = at + bytes; at < end; at += 16, own += 16) {
    differing += popcnt(load<u64>(at, SIGNS_HEADER) ^ load<u64>(own, SIGNS_HEADER));
    differing += popcnt(load<u64>(at, SIGNS_HEADER + 8) ^ load<u64>(own, SIGNS_HEADER + 8));
  }
  return row.bias - row.length * load<f32>(cosines + (<u32>differing << 2));
}

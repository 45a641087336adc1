/**
 * Positions as scores. At depth d the map is a grid of 2^d columns and 2^d rows, and a cell's code interleaves the bits
 * of both. A score is a code at DEPTH_MAX, so the members of any cell are one range of scores.
 *
 * An axis runs from -limit to limit degrees. The order of operations gives Redis's results to the last bit.
 */

export const DEPTH_MAX: u32 = 26;
export const LONGITUDE_LIMIT: f64 = 180;
/** Where the Web Mercator projection ends. */
export const LATITUDE_LIMIT: f64 = 85.05112878;

/** False for NaN. */
export function isOnMap(longitude: f64, latitude: f64): bool {
  return abs(longitude) <= LONGITUDE_LIMIT && abs(latitude) <= LATITUDE_LIMIT;
}

/** The column or row of a coordinate. That of `limit` itself is 2^depth, just outside the grid. */
export function gridIndex(degrees: f64, limit: f64, depth: u32): u32 {
  return <u32>((degrees + limit) / (2 * limit) * <f64>(1 << depth));
}

/** The coordinate at which a column or row begins. */
@inline
export function gridLine(index: u32, limit: f64, depth: u32): f64 {
  return <f64>index / <f64>(1 << depth) * (2 * limit) - limit;
}

export function cellCode(column: u32, row: u32): u64 {
  return (spreadBits(column) << 1) | spreadBits(row);
}

export function positionCode(longitude: f64, latitude: f64, latitudeLimit: f64 = LATITUDE_LIMIT): u64 {
  return cellCode(gridIndex(longitude, LONGITUDE_LIMIT, DEPTH_MAX), gridIndex(latitude, latitudeLimit, DEPTH_MAX));
}

export function longitudeOf(score: f64): f64 {
  return middleOf(evenBits(codeOfScore(score) >> 1), LONGITUDE_LIMIT);
}

export function latitudeOf(score: f64): f64 {
  return middleOf(evenBits(codeOfScore(score)), LATITUDE_LIMIT);
}

/** ZADD can store any score. Those out of range convert as they do on x86. */
@inline
function codeOfScore(score: f64): u64 {
  if (score < 9223372036854775808.0) return <i64>score;
  return score < 18446744073709551616.0 ? <u64>score : 0;
}

@inline
function middleOf(index: u32, limit: f64): f64 {
  return min((gridLine(index, limit, DEPTH_MAX) + gridLine(index + 1, limit, DEPTH_MAX)) / 2, limit);
}

/** Moves bit i to bit 2i. */
function spreadBits(n: u64): u64 {
  n = (n | (n << 16)) & 0x0000ffff0000ffff;
  n = (n | (n << 8)) & 0x00ff00ff00ff00ff;
  n = (n | (n << 4)) & 0x0f0f0f0f0f0f0f0f;
  n = (n | (n << 2)) & 0x3333333333333333;
  return (n | (n << 1)) & 0x5555555555555555;
}

/** The inverse of `spreadBits`. */
@inline
function evenBits(n: u64): u32 {
  n &= 0x5555555555555555;
  n = (n | (n >> 1)) & 0x3333333333333333;
  n = (n | (n >> 2)) & 0x0f0f0f0f0f0f0f0f;
  n = (n | (n >> 4)) & 0x00ff00ff00ff00ff;
  n = (n | (n >> 8)) & 0x0000ffff0000ffff;
  return <u32>(n | (n >> 16));
}

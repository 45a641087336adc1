/**
 * The cells that a search reads: that of the centre and up to 8 neighbours. Their size and order are Redis's, because
 * they decide the order of unsorted results and which members ANY finds.
 */
import { cellCode, DEPTH_MAX, gridIndex, gridLine, LATITUDE_LIMIT, LONGITUDE_LIMIT } from "./grid";
import { cosineOf, EARTH_RADIUS, RADIANS_PER_DEGREE, Shape } from "./shape";

/** Half the equator in the Web Mercator projection. */
const HALF_MAP_METRES: f64 = 20037726.37;

/** Sets of cells, as bits in reading order: centre, N, S, E, W, NE, NW, SE, SW. */
const ALL_CELLS: u32 = 0b111111111;
const NORTHERN: u32 = 0b001100010;
const SOUTHERN: u32 = 0b110000100;
const EASTERN: u32 = 0b010101000;
const WESTERN: u32 = 0b101010000;

@unmanaged
export class Cover extends Shape {
  /** The centre's cell. */
  depth: u32;
  column: u32;
  row: u32;
  /** The cells that are still to be read. */
  cells: u32;
}

/** Call once the shape is complete. */
export function chooseCells(cover: Cover): void {
  // The shape's extent in degrees. It is widest on the side of the nearer pole.
  const rise = cover.halfHeight / EARTH_RADIUS / RADIANS_PER_DEGREE;
  const reach = cover.halfWidth / EARTH_RADIUS / cosineOf(abs(cover.latitude) + rise) / RADIANS_PER_DEGREE;
  setDepth(cover, estimateDepth(cover));
  const isTooFine = exceedsNeighbours(cover.latitude, rise, LATITUDE_LIMIT, cover.depth)
    || exceedsNeighbours(cover.longitude, reach, LONGITUDE_LIMIT, cover.depth);
  if (isTooFine && cover.depth > 1) setDepth(cover, cover.depth - 1);

  const depth = cover.depth;
  // With two rows and two columns, opposite neighbours are the same cell.
  let unneeded = depth == 1 ? SOUTHERN | WESTERN : 0;
  if (depth > 1) {
    if (gridLine(cover.row, LATITUDE_LIMIT, depth) < cover.latitude - rise) unneeded |= SOUTHERN;
    if (gridLine(cover.row + 1, LATITUDE_LIMIT, depth) > cover.latitude + rise) unneeded |= NORTHERN;
    if (gridLine(cover.column, LONGITUDE_LIMIT, depth) < cover.longitude - reach) unneeded |= WESTERN;
    if (gridLine(cover.column + 1, LONGITUDE_LIMIT, depth) > cover.longitude + reach) unneeded |= EASTERN;
  }
  cover.cells = ALL_CELLS & ~unneeded;
}

/** Removes the next cell from `cells`, and returns its lowest score. */
export function takeCell(cover: Cover): f64 {
  const cell: u32 = 1 << ctz(cover.cells);
  cover.cells ^= cell;
  const column = neighbour(cover.column, <i32>((cell & EASTERN) != 0) - <i32>((cell & WESTERN) != 0), cover.depth);
  const row = neighbour(cover.row, <i32>((cell & NORTHERN) != 0) - <i32>((cell & SOUTHERN) != 0), cover.depth);
  return <f64>cellCode(column, row) * scoresPerCell(cover);
}

export function scoresPerCell(cover: Cover): f64 {
  return <f64>(<u64>1 << <u64>(2 * (DEPTH_MAX - cover.depth)));
}

function estimateDepth(shape: Shape): u32 {
  // Cells are narrower near the poles.
  let depth: i32 = -1 - <i32>(abs(shape.latitude) > 66) - <i32>(abs(shape.latitude) > 80);
  for (let metres = shape.radius; metres < HALF_MAP_METRES && depth < <i32>DEPTH_MAX; metres *= 2) depth++;
  return max(depth, 1);
}

function setDepth(cover: Cover, depth: u32): void {
  cover.depth = depth;
  cover.column = gridIndex(cover.longitude, LONGITUDE_LIMIT, depth);
  cover.row = gridIndex(cover.latitude, LATITUDE_LIMIT, depth);
}

function exceedsNeighbours(centre: f64, extent: f64, limit: f64, depth: u32): bool {
  const index = gridIndex(centre, limit, depth);
  return gridLine(neighbour(index, 1, depth) + 1, limit, depth) < centre + extent
    || gridLine(neighbour(index, -1, depth), limit, depth) > centre - extent;
}

/** Both axes wrap around. */
function neighbour(index: u32, offset: i32, depth: u32): u32 {
  return offset == 0 ? index : (index + offset) & ((1 << depth) - 1);
}

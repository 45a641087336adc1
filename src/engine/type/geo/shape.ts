/**
 * Distances on a sphere, and the circle or box of a search. Coordinates are in degrees, lengths in metres. NativeMath
 * is compiled into the module, so all replicas compute the same bits.
 */
import { latitudeOf, longitudeOf } from "./grid";

export const EARTH_RADIUS: f64 = 6372797.560856;
export const RADIANS_PER_DEGREE: f64 = NativeMath.PI / 180;
/** The `distanceWithin` of a position outside the shape. */
export const OUTSIDE: f64 = -1;

/** Exceeds the relative rounding error of a distance, which is largest between antipodes. */
const ERROR_MARGIN: f64 = 1.000001;

@unmanaged
export class Shape {
  /** The centre, and the cosine of its latitude. */
  longitude: f64;
  latitude: f64;
  cosine: f64;
  /** In a circle all three are equal. A box's radius is half its diagonal. */
  halfWidth: f64;
  halfHeight: f64;
  radius: f64;
  isBox: bool;
}

export function setCentre(shape: Shape, longitude: f64, latitude: f64): void {
  shape.longitude = longitude;
  shape.latitude = latitude;
  shape.cosine = cosineOf(latitude);
}

@inline
export function cosineOf(degrees: f64): f64 {
  return NativeMath.cos(degrees * RADIANS_PER_DEGREE);
}

/** The distance between the positions of two scores. */
export function distanceBetween(a: f64, b: f64): f64 {
  const from = latitudeOf(a);
  const to = latitudeOf(b);
  return haversine(angle(longitudeOf(a), longitudeOf(b)), angle(from, to), cosineOf(from) * cosineOf(to));
}

/** The distance of a score's position from the centre, or OUTSIDE. */
export function distanceWithin(shape: Shape, score: f64): f64 {
  const latitude = latitudeOf(score);
  const north = angle(shape.latitude, latitude);
  // This rejects many candidates without trigonometry.
  if (EARTH_RADIUS * abs(north) > shape.halfHeight * (shape.isBox ? 1 : ERROR_MARGIN)) return OUTSIDE;
  const east = angle(shape.longitude, longitudeOf(score));
  const cosine = cosineOf(latitude);
  if (shape.isBox && haversine(east, 0, cosine * cosine) > shape.halfWidth) return OUTSIDE;
  const distance = haversine(east, north, shape.cosine * cosine);
  return shape.isBox || distance <= shape.radius ? distance : OUTSIDE;
}

/** In radians. */
@inline
function angle(from: f64, to: f64): f64 {
  return to * RADIANS_PER_DEGREE - from * RADIANS_PER_DEGREE;
}

/** `cosines` is the product of the cosines of both latitudes. */
function haversine(east: f64, north: f64, cosines: f64): f64 {
  if (east == 0) return EARTH_RADIUS * abs(north);
  const across = NativeMath.sin(east / 2);
  const along = NativeMath.sin(north / 2);
  return 2 * EARTH_RADIUS * NativeMath.asin(min(sqrt(along * along + cosines * across * across), 1));
}

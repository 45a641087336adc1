/** Positions, units and distances in requests and replies. */
import { writeUnsigned } from "../../base/decimal";
import { parseDouble } from "../../base/parse-double";
import { exactPower } from "../../base/powers-of-ten";
import { writeDouble } from "../../base/print-double";
import { wordOf } from "../../base/words";
import { argData, argLength, command, nextArg } from "../../command/context";
import { error } from "../../command/errors";
import { GEO_INVALID_POSITION, GEO_INVALID_UNIT, NOT_A_FLOAT } from "../../generated/texts";
import { SCRATCH_TEXT } from "../../layout/memory";
import { countError } from "../../stats";
import { array, bulk, double, nilArray, textNaming } from "../../wire/resp";
import { latitudeOf, longitudeOf } from "./grid";

const UNIT_M: u64 = 0x6d;
const UNIT_KM: u64 = 0x6d6b;
const UNIT_FT: u64 = 0x7466;
const UNIT_MI: u64 = 0x696d;

/** NaN if invalid. */
export function doubleIn(arg: usize): f64 {
  return parseDouble(argData(arg), argLength(arg));
}

/** Returns the metres in a unit, or 0 after an error reply. */
export function readUnit(arg: usize): f64 {
  const word = wordOf(arg);
  if (word == UNIT_M) return 1;
  if (word == UNIT_KM) return 1000;
  if (word == UNIT_FT) return 0.3048;
  if (word == UNIT_MI) return 1609.34;
  error(GEO_INVALID_UNIT);
  return 0;
}

/** Replies with the error for a longitude and the latitude after it, which are not on the map. */
export function refusePosition(arg: usize): void {
  const longitude = doubleIn(arg);
  const latitude = doubleIn(nextArg(arg));
  if (isNaN(longitude) || isNaN(latitude)) {
    error(NOT_A_FLOAT);
    return;
  }
  const comma = writeFixed(SCRATCH_TEXT, longitude, 6);
  store<u8>(comma, 0x2c);
  countError(command, GEO_INVALID_POSITION);
  textNaming(GEO_INVALID_POSITION, SCRATCH_TEXT, <u32>(writeFixed(comma + 1, latitude, 6) - SCRATCH_TEXT));
}

/** `score` is NaN for a missing member. */
export function replyPosition(score: f64): void {
  if (isNaN(score)) {
    nilArray();
    return;
  }
  array(2);
  double(longitudeOf(score));
  double(latitudeOf(score));
}

export function replyDistance(distance: f64): void {
  bulk(SCRATCH_TEXT, <u32>(writeFixed(SCRATCH_TEXT, distance, 4) - SCRATCH_TEXT));
}

/** Writes a number with that many decimals, or like a score if it has no such precision. Returns the end. */
function writeFixed(to: usize, x: f64, decimals: i32): usize {
  const scaled = nearest(abs(x) * exactPower(decimals));
  if (scaled > f64.MAX_SAFE_INTEGER) return writeDouble(to, x);
  if (reinterpret<i64>(x) < 0) store<u8>(to++, 0x2d);
  const one = <u64>exactPower(decimals);
  const point = writeUnsigned(to, <u64>scaled / one);
  // A leading 1 keeps the zeros, and the point replaces it.
  const end = writeUnsigned(point, one + <u64>scaled % one);
  store<u8>(point, 0x2e);
  return end;
}

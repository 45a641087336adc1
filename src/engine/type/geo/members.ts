/** GEOADD, GEOPOS, GEOHASH, GEODIST. */
import { CH, NX, wordOf, XX } from "../../base/words";
import { argc, argSpan, firstArg, nextArg } from "../../command/context";
import { syntaxError } from "../../command/errors";
import { SCRATCH_TEXT } from "../../layout/memory";
import { readTrees } from "../../value/tree-jobs";
import { skipArguments } from "../../wire/key-run";
import { bulk, nil } from "../../wire/resp";
import { ADD_CH, ADD_NX, ADD_XX, addMembers } from "../zset/add";
import { replyScores } from "../zset/lookup";
import { zsetFormat } from "../zset/record";
import { findScore } from "../zset/search";
import { isOnMap, latitudeOf, longitudeOf, positionCode } from "./grid";
import { distanceBetween } from "./shape";
import { doubleIn, readUnit, refusePosition, replyDistance, replyPosition } from "./values";

export function geoadd(): void {
  let flags: u32 = 0;
  let arg = nextArg(firstArg);
  let left = argc - 1;
  for (; left != 0; left--, arg = nextArg(arg)) {
    const word = wordOf(arg);
    if (word == NX) flags |= ADD_NX;
    else if (word == XX) flags |= ADD_XX;
    else if (word == CH) flags |= ADD_CH;
    else break;
  }
  if (left == 0 || left % 3 != 0 || ((flags & ADD_NX) != 0 && (flags & ADD_XX) != 0)) syntaxError();
  else addMembers(flags, arg, left / 3, 3, scoreOfPosition, refusePosition);
}

function scoreOfPosition(arg: usize): f64 {
  const longitude = doubleIn(arg);
  const latitude = doubleIn(nextArg(arg));
  return isOnMap(longitude, latitude) ? <f64>positionCode(longitude, latitude) : NaN;
}

export function geopos(): void {
  replyScores(nextArg(firstArg), argc - 1, replyPosition);
}

export function geohash(): void {
  replyScores(nextArg(firstArg), argc - 1, replyGeohash);
}

/** A standard geohash has latitudes up to 90 degrees. Redis gives 10 digits and a 0. */
function replyGeohash(score: f64): void {
  if (isNaN(score)) {
    nil();
    return;
  }
  const code = positionCode(longitudeOf(score), latitudeOf(score), 90);
  for (let i: u32 = 0; i < 10; i++) store<u8>(SCRATCH_TEXT + i, geohashDigit(<u32>(code >> <u64>(47 - 5 * i)) & 31));
  store<u8>(SCRATCH_TEXT + 10, 0x30);
  bulk(SCRATCH_TEXT, 11);
}

/** 0 to 9, then the letters without a, i, l and o. */
function geohashDigit(n: u32): u32 {
  return n < 10 ? 0x30 + n : 0x62 + (n - 10) + <u32>(n >= 17) + <u32>(n >= 19) + <u32>(n >= 21);
}

export function geodist(): void {
  if (argc > 4) {
    syntaxError();
    return;
  }
  const unit = argc == 4 ? readUnit(skipArguments(firstArg, 3)) : 1;
  if (unit == 0) return;
  const zset = readTrees(zsetFormat());
  if (zset == null) return;
  const from = findScore(zset, argSpan(nextArg(firstArg)));
  const to = findScore(zset, argSpan(skipArguments(firstArg, 2)));
  if (isNaN(from) || isNaN(to)) nil();
  else replyDistance(distanceBetween(from, to) / unit);
}

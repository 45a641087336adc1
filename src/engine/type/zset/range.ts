/** Parses a range of a sorted set with its options, and finds its ranks. ZRANGE in all forms, ZCOUNT, ZLEXCOUNT. */
import { firstOf, Pair, pair, secondOf } from "../../base/pair";
import { parseLooseDouble } from "../../base/parse-double";
import { clampRanks } from "../../base/rank-range";
import { span } from "../../base/span";
import { BYLEX, BYSCORE, isWithScores, LIMIT, REV, wordOf } from "../../base/words";
import { lastInteger, readInteger } from "../../command/arguments";
import { argc, argData, argLength, firstArg, nextArg } from "../../command/context";
import { error, syntaxError } from "../../command/errors";
import { BOUND_NOT_A_FLOAT, BOUND_NOT_LEXICAL, LIMIT_BY_RANK, WITHSCORES_BY_LEX } from "../../generated/texts";
import { SCRATCH_TEXT } from "../../layout/memory";
import { TreeValue } from "../../tree/header";
import { readTrees } from "../../value/tree-jobs";
import { integer } from "../../wire/resp";
import { zsetFormat, zsetSize } from "./record";
import { replyRanks, REVERSED, WITH_SCORES } from "./reply";
import { rankOfName, rankOfScore } from "./search";

// What the bounds of a range are.
export const BY_RANK: u32 = 0;
export const BY_SCORE: u32 = 1;
export const BY_LEX: u32 = 2;
/** The options decide, also about the direction. */
export const BY_OPTIONS: u32 = 3;

const EXCLUSIVE: u8 = 0x28; // (
const INCLUSIVE: u8 = 0x5b; // [
const LOWEST: u8 = 0x2d; // -
const HIGHEST: u8 = 0x2b; // +

@unmanaged
export class Range {
  /** The bounds of BY_RANK, and those of BY_SCORE. */
  start: i64;
  stop: i64;
  lowScore: f64;
  highScore: f64;
  /** LIMIT. A negative count means all. */
  limitOffset: i64;
  limitCount: i64;
  /** The arguments with the bounds. */
  lowArg: usize;
  highArg: usize;
  by: u32;
  /** See reply.ts. */
  style: u32;
}

export function zrange(by: u32, style: u32): void {
  const range = readRange(firstArg, by, style);
  if (range == null) return;
  const zset = readTrees(zsetFormat());
  if (zset == null) return;
  const ranks = ranksOfRange(zset, range);
  replyRanks(zset, firstOf(ranks), secondOf(ranks), range.style);
}

export function zcount(by: u32): void {
  const range = readRange(firstArg, by, 0);
  if (range == null) return;
  const zset = readTrees(zsetFormat());
  if (zset != null) integer(secondOf(ranksOfRange(zset, range)));
}

/**
 * Parses the arguments after `key`, which is the first argument or, in ZRANGESTORE, the second. The result is in
 * scratch memory. Null after an error reply.
 */
export function readRange(key: usize, by: u32, style: u32): Range | null {
  const range = changetype<Range>(SCRATCH_TEXT);
  range.by = by;
  range.style = style;
  range.limitOffset = 0;
  range.limitCount = -1;
  const first = nextArg(key);
  const second = nextArg(first);
  if (!readOptions(range, nextArg(second), key != firstArg)) return null;
  if (range.by == BY_OPTIONS) range.by = BY_RANK;
  const isSwapped = range.by != BY_RANK && (range.style & REVERSED) != 0;
  range.lowArg = isSwapped ? second : first;
  range.highArg = isSwapped ? first : second;
  if (range.by == BY_RANK && range.limitCount != -1) error(LIMIT_BY_RANK);
  else if (range.by == BY_LEX && (range.style & WITH_SCORES) != 0) error(WITHSCORES_BY_LEX);
  else if (readBounds(range)) return range;
  return null;
}

function readOptions(range: Range, arg: usize, isStore: bool): bool {
  const mayReverse = range.by == BY_OPTIONS;
  for (let left = argc - 3 - <u32>isStore; left != 0; left--, arg = nextArg(arg)) {
    const word = wordOf(arg);
    if (!isStore && isWithScores(arg)) {
      range.style |= WITH_SCORES;
    } else if (word == LIMIT && left > 2) {
      arg = nextArg(arg);
      if (!readInteger(arg)) return false;
      range.limitOffset = lastInteger();
      arg = nextArg(arg);
      if (!readInteger(arg)) return false;
      range.limitCount = lastInteger();
      left -= 2;
    } else if (word == REV && mayReverse && (range.style & REVERSED) == 0) {
      range.style |= REVERSED;
    } else if ((word == BYSCORE || word == BYLEX) && range.by == BY_OPTIONS) {
      range.by = word == BYLEX ? BY_LEX : BY_SCORE;
    } else {
      syntaxError();
      return false;
    }
  }
  return true;
}

function readBounds(range: Range): bool {
  if (range.by == BY_SCORE) {
    range.lowScore = scoreOfBound(range.lowArg);
    range.highScore = scoreOfBound(range.highArg);
    if (!isNaN(range.lowScore) && !isNaN(range.highScore)) return true;
    error(BOUND_NOT_A_FLOAT);
    return false;
  }
  if (range.by == BY_LEX) {
    if (isLexicalBound(range.lowArg) && isLexicalBound(range.highArg)) return true;
    error(BOUND_NOT_LEXICAL);
    return false;
  }
  if (!readInteger(range.lowArg)) return false;
  range.start = lastInteger();
  if (!readInteger(range.highArg)) return false;
  range.stop = lastInteger();
  return true;
}

function markOf(bound: usize): u8 {
  return argLength(bound) == 0 ? 0 : load<u8>(argData(bound));
}

function scoreOfBound(bound: usize): f64 {
  const skipped = <u32>(markOf(bound) == EXCLUSIVE);
  return parseLooseDouble(argData(bound) + skipped, argLength(bound) - skipped);
}

function isLexicalBound(bound: usize): bool {
  const mark = markOf(bound);
  return mark == INCLUSIVE || mark == EXCLUSIVE || ((mark == LOWEST || mark == HIGHEST) && argLength(bound) == 1);
}

/** The lowest rank in the range, and the number of its members. */
export function ranksOfRange(zset: TreeValue, range: Range): Pair {
  const isReversed = (range.style & REVERSED) != 0;
  if (range.by == BY_RANK) {
    const ranks = clampRanks(range.start, range.stop, zsetSize(zset));
    return isReversed ? pair(zsetSize(zset) - firstOf(ranks) - secondOf(ranks), secondOf(ranks)) : ranks;
  }
  const from = rankOfBound(zset, range, false);
  const end = rankOfBound(zset, range, true);
  if (range.limitOffset < 0 || range.limitOffset >= <i64>end - <i64>from) return 0;
  const skipped = <u32>range.limitOffset;
  const members = <u32>min<u64>(end - from - skipped, <u64>range.limitCount);
  return pair(isReversed ? end - skipped - members : from + skipped, members);
}

function rankOfBound(zset: TreeValue, range: Range, isHigh: bool): u32 {
  const bound = isHigh ? range.highArg : range.lowArg;
  const mark = markOf(bound);
  const isAfter = (mark == EXCLUSIVE) != isHigh;
  if (range.by == BY_SCORE) return rankOfScore(zset, isHigh ? range.highScore : range.lowScore, isAfter);
  if (mark == LOWEST) return 0;
  return mark == HIGHEST ? zsetSize(zset) : rankOfName(zset, span(argData(bound) + 1, argLength(bound) - 1), isAfter);
}

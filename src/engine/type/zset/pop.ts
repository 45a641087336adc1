/**
 * ZPOPMIN, ZPOPMAX, ZMPOP and their blocking forms. No member is lost for lack of memory: a short pop replies before it
 * removes, and a long one replies afterwards from the old version, which needs no memory.
 */
import { pair } from "../../base/pair";
import { MAX, MIN } from "../../base/words";
import { isInteger, lastInteger } from "../../command/arguments";
import { argc, argData, argLength, firstArg, frame, nextArg } from "../../command/context";
import { error, syntaxError } from "../../command/errors";
import { NOT_POSITIVE } from "../../generated/texts";
import { TYPE_ZSET } from "../../keyspace/item";
import { NOTE_ZPOPMAX, NOTE_ZPOPMIN } from "../../layout/note";
import { ELEMENTS_AT_ONCE } from "../../value/edit";
import { blockingPop, hashOfKey, multiPop } from "../../value/multi-pop";
import { closeTrees, leaveTrees, openTrees } from "../../value/tree-edit";
import { failed } from "../../wire/reply";
import { array, bulk } from "../../wire/resp";
import { removeRanks } from "./change";
import { CutJob, cutSome, isShortCut, noteRemoval, purgeSome, startCut, storeCut } from "./cut";
import { zsetFormat, zsetSize } from "./record";
import { continueRanks, membersHeader, NESTED, replySomeRanks, REVERSED, styleForProtocol, WITH_SCORES } from "./reply";

/** A style beside those of reply.ts: the reply begins with the key. */
const WITH_KEY: u32 = 8;

export function zpop(fromEnd: bool): void {
  if (argc == 1) pop(firstArg, 1, fromEnd, WITH_SCORES);
  else if (argc > 2) syntaxError();
  else if (!isInteger(nextArg(firstArg)) || lastInteger() < 0) error(NOT_POSITIVE);
  else pop(firstArg, <u32>min<i64>(lastInteger(), u32.MAX_VALUE), fromEnd, styleForProtocol(WITH_SCORES));
}

export function bzpop(fromEnd: bool): void {
  blockingPop(TYPE_ZSET, fromEnd, popWithKey);
}

export function zmpop(isBlocking: bool): void {
  multiPop(TYPE_ZSET, isBlocking, MIN, MAX, popWithKey);
}

function popWithKey(key: usize, most: u32, fromEnd: bool): void {
  pop(key, max<u32>(most, 1), fromEnd, WITH_KEY | WITH_SCORES | (most == 0 ? 0 : NESTED));
}

function pop(key: usize, most: u32, fromEnd: bool, style: u32): void {
  const zset = openTrees(key, hashOfKey(key), zsetFormat(), min(most, ELEMENTS_AT_ONCE) + 1, 0);
  if (zset == null) return;
  const pops = min(most, zsetSize(zset));
  const from = fromEnd ? zsetSize(zset) - pops : 0;
  const event = fromEnd ? NOTE_ZPOPMAX : NOTE_ZPOPMIN;
  if (fromEnd) style |= REVERSED;
  if (!isShortCut(zset, from, pops)) {
    startCut(key, pair(from, pops), style, event, stepPop);
    return;
  }
  beginReply(key, pops, style);
  replySomeRanks(zset, from, pops, style, false);
  if (failed) {
    leaveTrees();
    return;
  }
  removeRanks(zset, from, pops);
  noteRemoval(key, closeTrees(), event, pops);
}

function beginReply(key: usize, pops: u32, style: u32): void {
  if ((style & WITH_KEY) != 0) {
    const isNested = (style & NESTED) != 0;
    array(isNested ? 2 : 3);
    bulk(argData(key), argLength(key));
    if (!isNested) return;
  }
  membersHeader(pops, style);
}

function stepPop(job: CutJob): bool {
  if (job.unpurged != 0) purgeSome(job);
  if (job.isStored) return job.unpurged == 0 && continueRanks(job);
  if (!cutSome(job)) return false;
  beginReply(frame + job.keyOffset, job.left, job.style);
  return failed || !storeCut(job);
}

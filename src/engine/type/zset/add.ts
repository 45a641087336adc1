/** ZADD and ZINCRBY, and the part of GEOADD that adds. With many members they run as a job that changes a draft. */
import { firstOf, Pair, secondOf } from "../../base/pair";
import { parseDouble } from "../../base/parse-double";
import { Span } from "../../base/span";
import { CH, GT, INCR, LT, NX, wordOf, XX } from "../../base/words";
import { argc, argData, argLength, argSpan, firstArg, frame, hash, nextArg } from "../../command/context";
import { error, syntaxError, wrongType } from "../../command/errors";
import { findKey } from "../../command/key";
import { NOT_A_FLOAT, SCORE_IS_NAN, ZADD_GT_LT_AND_NX, ZADD_INCR_PAIRS, ZADD_XX_AND_NX } from "../../generated/texts";
import { TYPE_ZSET, typeOf } from "../../keyspace/item";
import { noteChange, noteChanges } from "../../keyspace/keys";
import { FRAME_SIZE } from "../../layout/batch";
import { SCRATCH_TEXT } from "../../layout/memory";
import { NOTE_ZADD, NOTE_ZINCR } from "../../layout/note";
import { hasTreeFailed } from "../../tree/change";
import { TreeValue } from "../../tree/header";
import { WRITE_FAILED } from "../../value/edit";
import { REPLY_BUDGET } from "../../value/read";
import { closeTrees, openTrees } from "../../value/tree-edit";
import { beginTreeStep, endTreeWrite, startTreeWrite, TreeJob } from "../../value/tree-jobs";
import { double, integer, nil } from "../../wire/resp";
import { addMissing, CHANGE_COST, CHANGES_PER_MEMBER, DRAFT_CHANGE_COST, expectSize, rescoreFound } from "./change";
import { zsetFormat } from "./record";
import { findScore } from "./search";

export const ADD_NX: u32 = 1;
export const ADD_XX: u32 = 2;
export const ADD_CH: u32 = 4;
const ADD_GT: u32 = 8;
const ADD_LT: u32 = 16;
const ADD_INCR: u32 = 32;

/** The score that a group of arguments gives; NaN if they are invalid. */
type ScoreOf = (group: usize) => f64;
/** Replies with the error for such a group. */
type Refuse = (group: usize) => void;

/** Results of `applyScore`. Their sum is a Pair of the members that were added and rescored. */
const ONE_ADDED: u64 = 1;
const ONE_RESCORED: u64 = 0x100000000;

export function zadd(): void {
  parseAndAdd(0);
}

export function zincrby(): void {
  parseAndAdd(ADD_INCR);
}

function parseAndAdd(flags: u32): void {
  let arg = nextArg(firstArg);
  let left = argc - 1;
  for (; left != 0 && flagOf(arg) != 0; left--, arg = nextArg(arg)) flags |= flagOf(arg);
  if (left == 0 || left % 2 != 0) syntaxError();
  else if ((flags & ADD_NX) != 0 && (flags & ADD_XX) != 0) error(ZADD_XX_AND_NX);
  else if (popcnt(flags & (ADD_NX | ADD_GT | ADD_LT)) > 1) error(ZADD_GT_LT_AND_NX);
  else if ((flags & ADD_INCR) == 0) addMembers(flags, arg, left / 2, 2, scoreIn, refuseScore);
  else if (left > 2) error(ZADD_INCR_PAIRS);
  else increment(flags, arg);
}

function flagOf(arg: usize): u32 {
  // Digits and signs come before letters.
  if (load<u8>(argData(arg)) < 0x41) return 0;
  const word = wordOf(arg);
  if (word == NX) return ADD_NX;
  if (word == XX) return ADD_XX;
  if (word == GT) return ADD_GT;
  if (word == LT) return ADD_LT;
  if (word == CH) return ADD_CH;
  return word == INCR ? ADD_INCR : 0;
}

function scoreIn(arg: usize): f64 {
  return parseDouble(argData(arg), argLength(arg));
}

function refuseScore(_: usize): void {
  error(NOT_A_FLOAT);
}

/** `old` is NaN for a missing member. */
@inline
function isAllowed(flags: u32, old: f64, score: f64): bool {
  const forbidding = (isNaN(old) ? ADD_XX : ADD_NX) | (score <= old ? ADD_GT : 0) | (score >= old ? ADD_LT : 0);
  return (flags & forbidding) == 0;
}

/** `old` is what `findScore` has just returned for the member. */
function applyScore(zset: TreeValue, flags: u32, member: Span, old: f64, score: f64): u64 {
  if (score == old || !isAllowed(flags, old, score)) return 0;
  if (isNaN(old)) addMissing(zset, member, score);
  else rescoreFound(zset, member, score);
  return isNaN(old) ? ONE_ADDED : ONE_RESCORED;
}

function increment(flags: u32, arg: usize): void {
  const amount = scoreIn(arg);
  if (isNaN(amount)) {
    refuseScore(arg);
    return;
  }
  const zset = openTrees(firstArg, hash, zsetFormat(), CHANGES_PER_MEMBER, load<u32>(frame, FRAME_SIZE));
  if (zset == null) return;
  const member = argSpan(nextArg(arg));
  const old = findScore(zset, member);
  const score = isNaN(old) ? amount : old + amount;
  const isChanged = !isNaN(score) && applyScore(zset, flags, member, old, score) != 0;
  if (closeTrees() == WRITE_FAILED) return;
  if (isChanged) noteChange(NOTE_ZINCR);
  if (!isAllowed(flags, old, score)) nil();
  else if (isNaN(score)) error(SCORE_IS_NAN);
  else double(score);
}

/** Adds to the frame's first key. There are `groups` groups of `stride` arguments; each ends with its member. */
export function addMembers(flags: u32, first: usize, groups: u32, stride: u32, scoreOf: ScoreOf, refuse: Refuse): void {
  let budget = REPLY_BUDGET;
  for (let i: u32 = 0, arg = first; i < groups; i++, arg = nextArg(arg)) {
    const score = scoreOf(arg);
    if (isNaN(score)) {
      refuse(arg);
      return;
    }
    store<f64>(SCRATCH_TEXT + (i << 3), score);
    arg = memberIn(arg, stride);
    budget -= CHANGE_COST + argLength(arg);
    if (budget < 0) {
      startAdding(flags, first, groups, stride, scoreOf, refuse);
      return;
    }
  }
  const zset = openTrees(firstArg, hash, zsetFormat(), groups * CHANGES_PER_MEMBER, load<u32>(frame, FRAME_SIZE));
  if (zset == null) return;
  expectSize(zset, groups);
  let changes: Pair = 0;
  for (let i: u32 = 0, arg = first; i < groups && !hasTreeFailed; i++, arg = nextArg(arg)) {
    arg = memberIn(arg, stride);
    const member = argSpan(arg);
    changes += applyScore(zset, flags, member, findScore(zset, member), load<f64>(SCRATCH_TEXT + (i << 3)));
  }
  if (closeTrees() != WRITE_FAILED) finish(flags, changes);
}

@inline
function memberIn(arg: usize, stride: u32): usize {
  for (; stride > 1; stride--) arg = nextArg(arg);
  return arg;
}

function finish(flags: u32, changes: Pair): void {
  const changed = firstOf(changes) + secondOf(changes);
  noteChanges(NOTE_ZADD, changed);
  integer((flags & ADD_CH) != 0 ? changed : firstOf(changes));
}

@unmanaged
class AddJob extends TreeJob {
  changes: Pair;
  flags: u32;
  scoreOf: usize;
  refuse: usize;
  /** Offset of the next group in the frame, the groups from there on, and the arguments of each. */
  argOffset: u32;
  left: u32;
  stride: u32;
  /** The job only checks the scores, whose errors take precedence. */
  isWrongType: bool;
}

function startAdding(flags: u32, first: usize, groups: u32, stride: u32, scoreOf: ScoreOf, refuse: Refuse): void {
  const item = findKey();
  const isWrongType = item != 0 && typeOf(item) != TYPE_ZSET;
  const job = startTreeWrite<AddJob>(isWrongType ? 0 : item, zsetFormat(), stepAdding);
  if (job == null) return;
  expectSize(changetype<TreeValue>(job.draft), groups);
  job.flags = flags;
  job.scoreOf = changetype<usize>(scoreOf);
  job.refuse = changetype<usize>(refuse);
  job.argOffset = <u32>(first - frame);
  job.left = groups;
  job.stride = stride;
  job.isWrongType = isWrongType;
}

function stepAdding(job: AddJob): bool {
  const draft = changetype<TreeValue>(job.draft);
  beginTreeStep(!job.isWrongType);
  for (let budget = REPLY_BUDGET; job.left != 0 && !hasTreeFailed; job.left--) {
    if (budget <= 0) return false;
    const group = frame + job.argOffset;
    const score = changetype<ScoreOf>(job.scoreOf)(group);
    if (isNaN(score)) {
      changetype<Refuse>(job.refuse)(group);
      return true;
    }
    const arg = memberIn(group, job.stride);
    const member = argSpan(arg);
    if (!job.isWrongType) job.changes += applyScore(draft, job.flags, member, findScore(draft, member), score);
    budget -= DRAFT_CHANGE_COST + argLength(group) + argLength(arg);
    job.argOffset = <u32>(nextArg(arg) - frame);
  }
  if (job.isWrongType) wrongType();
  else if (endTreeWrite(job, argSpan(firstArg), hash) != WRITE_FAILED) finish(job.flags, job.changes);
  return true;
}

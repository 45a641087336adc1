/**
 * The conditions IFEQ, IFNE, IFDEQ and IFDNE of SET and DELEX; DELEX itself, and DELIFEQ. A long string is compared in
 * a job, which then runs the command again with the verdict.
 */
import { equalBytes } from "../../base/bytes";
import { wordOf } from "../../base/words";
import { argc, argData, argLength, command, firstArg, frame, hash, nextArg, root } from "../../command/context";
import { error, outOfMemory } from "../../command/errors";
import { endLease, findKey } from "../../command/key";
import { isCompressed } from "../../compression/value";
import { DELEX, DELIFEQ } from "../../generated/commands";
import { DELEX_CONDITION, DELEX_NOT_STRING, DIGEST_LENGTH, WRONG_ARITY_DELEX, WRONG_TYPE } from "../../generated/texts";
import { startBlobJob } from "../../job/blob-job";
import { SLICE } from "../../job/job";
import { blobData } from "../../keyspace/blob";
import { blobOfItem, flagsOf, SEPARATE } from "../../keyspace/item";
import { lastSlot, noteChange, removeItem } from "../../keyspace/keys";
import { stringData, stringLength } from "../../keyspace/string-bytes";
import { NOTE_DEL, NOTE_MISS } from "../../layout/note";
import { noteKey } from "../../notify";
import { boolean } from "../../wire/resp";
import { DIGEST_DIGITS, digestAtOnce, digestSome, HashingJob } from "./digest";
import { isString } from "./value";

const IFEQ: u64 = 0x71656669;
const IFNE: u64 = 0x656e6669;
const IFDEQ: u64 = 0x7165646669;
const IFDNE: u64 = 0x656e646669;

/** Verdicts. */
export const UNDECIDED: u32 = 0;
export const CONDITION_MET: u32 = 1;
const CONDITION_FAILED: u32 = 2;

type Rerun = (verdict: u32) => void;

@unmanaged
class ConditionJob extends HashingJob {
  /** Offset of the condition's word in the frame. */
  argOffset: u32;
  rerun: usize;
}

export function isValueCondition(word: u64): bool {
  return word == IFEQ || word == IFNE || isByDigest(word);
}

/** Such a condition is also met by a missing key. */
export function isNegatedCondition(word: u64): bool {
  return word == IFNE || word == IFDNE;
}

function isByDigest(word: u64): bool {
  return word == IFDEQ || word == IFDNE;
}

/**
 * Tests the current key's `item` against the argument `condition` and its operand. Returns UNDECIDED after an error
 * reply, or after starting a job that will call `rerun`.
 */
export function testCondition(item: usize, condition: usize, rerun: Rerun): u32 {
  const word = wordOfCondition(condition);
  const operand = nextArg(condition);
  if (!isString(item)) {
    error(command == DELEX ? DELEX_NOT_STRING : WRONG_TYPE);
  } else if (!isValueCondition(word)) {
    error(DELEX_CONDITION);
  } else if (isByDigest(word) && argLength(operand) != DIGEST_DIGITS) {
    error(DIGEST_LENGTH);
  } else if (!isByDigest(word) && argLength(operand) != stringLength(item)) {
    return verdictOf(word, false);
  } else if (stringLength(item) > SLICE && !isCompressed(item)) {
    startComparing(item, condition, rerun);
  } else if (isByDigest(word)) {
    return verdictOf(word, isSameDigest(digestAtOnce(item), operand));
  } else {
    return verdictOf(word, equalBytes(stringData(item), argData(operand), argLength(operand)));
  }
  return UNDECIDED;
}

/** In DELIFEQ, the key stands where the word would. */
function wordOfCondition(condition: usize): u64 {
  return command == DELIFEQ ? IFEQ : wordOf(condition);
}

function verdictOf(word: u64, isEqual: bool): u32 {
  return isEqual != isNegatedCondition(word) ? CONDITION_MET : CONDITION_FAILED;
}

/** Ignores the case of the operand's letters. */
function isSameDigest(digits: usize, operand: usize): bool {
  for (let i: u32 = 0; i < DIGEST_DIGITS; i++) {
    const c: u32 = load<u8>(argData(operand) + i);
    if ((c >= 0x41 ? c | 0x20 : c) != <u32>load<u8>(digits + i)) return false;
  }
  return true;
}

function startComparing(item: usize, condition: usize, rerun: Rerun): void {
  const job = startBlobJob<ConditionJob>(item, stepCondition);
  if (job == null) {
    outOfMemory();
    return;
  }
  job.argOffset = <u32>(condition - frame);
  job.rerun = changetype<usize>(rerun);
}

function stepCondition(job: ConditionJob): bool {
  const verdict = compareSome(job);
  if (verdict == UNDECIDED) return false;
  // The key is held, but it may have expired, been evicted or flushed, or been replaced by SWAPDB.
  const item = findKey();
  const isSame = item != 0 && (flagsOf(item) & SEPARATE) != 0 && blobOfItem(item) == job.blob;
  changetype<Rerun>(job.rerun)(isSame ? verdict : UNDECIDED);
  return true;
}

function compareSome(job: ConditionJob): u32 {
  const word = wordOfCondition(frame + job.argOffset);
  const operand = nextArg(frame + job.argOffset);
  if (isByDigest(word)) {
    const digits = digestSome(job);
    return digits == 0 ? UNDECIDED : verdictOf(word, isSameDigest(digits, operand));
  }
  const bytes = min(argLength(operand) - job.bytesDone, SLICE);
  const isEqual = equalBytes(blobData(job.blob) + job.bytesDone, argData(operand) + job.bytesDone, bytes);
  job.bytesDone += bytes;
  return isEqual && job.bytesDone < argLength(operand) ? UNDECIDED : verdictOf(word, isEqual);
}

export function delex(): void {
  if (argc == 1) deleteIf(CONDITION_MET);
  else if (argc == 3) deleteIf(UNDECIDED);
  else error(WRONG_ARITY_DELEX);
}

export function delifeq(): void {
  deleteIf(UNDECIDED);
}

function deleteIf(verdict: u32): void {
  const item = findKey();
  const condition = command == DELIFEQ ? firstArg : nextArg(firstArg);
  if (item == 0 && argc == 1) endLease();
  if (item == 0 && argc == 3) noteKey(NOTE_MISS);
  if (item == 0) verdict = CONDITION_FAILED;
  else if (verdict == UNDECIDED) verdict = testCondition(item, condition, deleteIf);
  if (verdict == CONDITION_MET) {
    removeItem(root, lastSlot(), hash, item);
    noteChange(NOTE_DEL);
  }
  if (verdict != UNDECIDED) boolean(verdict == CONDITION_MET);
}

/** PFDEBUG and PFSELFTEST. */
import { equalBytes } from "../../base/bytes";
import { writeUnsigned } from "../../base/decimal";
import { wordOf } from "../../base/words";
import { argData, argLength, firstArg, hash, nextArg, root } from "../../command/context";
import { error, errorNaming, outOfMemory } from "../../command/errors";
import {
  HLL_CORRUPT, PFDEBUG_DENSE, PFDEBUG_NO_KEY, PFDEBUG_NOT_SPARSE, PFDEBUG_SPARSE, PFDEBUG_UNKNOWN, PFDEBUG_UNKNOWN_END,
  PFSELFTEST_ESTIMATE, PFSELFTEST_REGISTERS,
} from "../../generated/texts";
import { BLOB_HEADER, blobData, blobLength, dropBlob, formatBlob } from "../../keyspace/blob";
import { find, noteChangeOf } from "../../keyspace/keys";
import { stringData, stringLength } from "../../keyspace/string-bytes";
import { SCRATCH_TEXT } from "../../layout/memory";
import { NOTE_RECODED } from "../../layout/note";
import { allocateWork } from "../../memory/heap";
import { moveOut, out } from "../../wire/reply";
import { array, boolean, bulkOfBlob, integer, ok, text } from "../../wire/resp";
import { denseRegister } from "./dense";
import { murmur, registerIndex, registerValue } from "./element";
import { estimateCount, unpackRegisters } from "./estimate";
import { Hll, HLL_SPARSE, hllBody, hllOf, REGISTERS } from "./format";
import { beginWithSketch, HLL_STEP, HllJob, raiseCost, startHllJob } from "./job";
import { freeSketch, makeDense, newSketch, raiseRegister, Sketch, sketchHll, storeSketch } from "./sketch";
import { hasRun, runRegisters, runSize, runValue } from "./sparse";

const DECODE: u64 = 0x65646f636564;
const ENCODING: u64 = 0x676e69646f636e65;
const GETREG: u64 = 0x676572746567;
const TODENSE: u64 = 0x65736e65646f74;

export function pfdebug(): void {
  const key = nextArg(firstArg);
  const item = find(root, argData(key), argLength(key), hash);
  if (item == 0) {
    error(PFDEBUG_NO_KEY);
    return;
  }
  const hll = hllOf(item);
  if (hll == null) return;
  const word = wordOf(firstArg);
  const isSparse = hll.encoding == HLL_SPARSE;
  if (word == ENCODING) text(isSparse ? PFDEBUG_SPARSE : PFDEBUG_DENSE);
  else if (word == DECODE && isSparse) replyRuns(hll, stringLength(item));
  else if (word == DECODE) error(PFDEBUG_NOT_SPARSE);
  else if (word != GETREG && word != TODENSE) refuseSubcommand();
  else if (isSparse && !convert(key, item)) return;
  else if (word == TODENSE) boolean(isSparse);
  else replyRegisters(changetype<Hll>(stringData(find(root, argData(key), argLength(key), hash))));
}

function refuseSubcommand(): void {
  errorNaming(PFDEBUG_UNKNOWN, firstArg);
  // The closing quote goes before the CR LF.
  moveOut(out - 2);
  text(PFDEBUG_UNKNOWN_END);
}

/** Makes the key dense. Returns false after an error reply. */
function convert(key: usize, item: usize): bool {
  const sketch = newSketch(item);
  if (sketch == null) return false;
  let isStored = false;
  if (makeDense(sketch)) isStored = storeSketch(sketch, key, item);
  else error(HLL_CORRUPT);
  freeSketch(sketch);
  if (isStored) noteChangeOf(NOTE_RECODED, key);
  return isStored;
}

function replyRegisters(hll: Hll): void {
  array(REGISTERS);
  for (let i: u32 = 0; i < REGISTERS; i++) integer(denseRegister(hll, i));
}

/** Replies like "Z:100 v:3,1 z:20". A byte of the string gives at most 7 characters. */
function replyRuns(hll: Hll, length: u32): void {
  const blob = allocateWork(BLOB_HEADER + 7 * length);
  if (blob == 0) {
    outOfMemory();
    return;
  }
  let to = blobData(blob);
  for (let run = hllBody(hll); hasRun(run, changetype<usize>(hll) + length); run += runSize(run)) {
    if (to != blobData(blob)) store<u8>(to++, 0x20);
    store<u8>(to++, runValue(run) != 0 ? 0x76 : runSize(run) == 1 ? 0x7a : 0x5a);
    store<u8>(to++, 0x3a);
    if (runValue(run) != 0) {
      to = writeUnsigned(to, runValue(run));
      store<u8>(to++, 0x2c);
    }
    to = writeUnsigned(to, runRegisters(run));
  }
  formatBlob(blob, <u32>(to - blobData(blob)));
  bulkOfBlob(blob, blobLength(blob));
  dropBlob(blob);
}

const TEST_ELEMENTS: u32 = 1 << 20;
/** Six standard errors of 1.04 / sqrt(REGISTERS). */
const TEST_TOLERANCE: f64 = 0.04875;

@unmanaged
class SelfTestJob extends HllJob {
  added: u32;
}

/** Adds elements to a sketch and to plain registers. At each power of 2 both must agree, and estimate well. */
export function pfselftest(): void {
  const job = startHllJob<SelfTestJob>(stepSelfTest, true);
  if (job != null) beginWithSketch(job, 0);
}

function stepSelfTest(job: SelfTestJob): bool {
  const sketch = changetype<Sketch>(job.sketch);
  let budget = HLL_STEP;
  do {
    if (budget <= 0) return false;
    budget -= raiseCost(sketch);
    store<u64>(SCRATCH_TEXT, ++job.added);
    const h = murmur(SCRATCH_TEXT, 8);
    const plain = job.unpacked + registerIndex(h);
    store<u8>(plain, max<u32>(load<u8>(plain), registerValue(h)));
    raiseRegister(sketch, registerIndex(h), registerValue(h));
  } while (popcnt(job.added) != 1);

  const unpacked = unpackRegisters(sketchHll(sketch), sketch.length);
  if (unpacked == 0 || !equalBytes(unpacked, job.unpacked, REGISTERS)) error(PFSELFTEST_REGISTERS);
  else if (abs(<f64>estimateCount(unpacked) / <f64>job.added - 1) > TEST_TOLERANCE) error(PFSELFTEST_ESTIMATE);
  else if (job.added == TEST_ELEMENTS) ok();
  else return false;
  return true;
}

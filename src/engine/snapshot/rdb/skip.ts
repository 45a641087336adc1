/**
 * Skips unsupported and expired values. A string of letters describes each type's layout, and is run with a stack
 * of loops. A chunk may end between any two letters; the next chunk resumes there.
 *
 *   S string   L length   D number as text   4, B, I: fixed bytes (4, 8, 16)   M a module's value, up to its end
 *   ( )  a length, then that many repetitions
 *   N    the repeat count for the next [ ), which need not follow at once
 *   O    1 and a length, or 0   E an array's element: its kind and a value   T a hash template's number and its length
 *   R    a template's number, whose length counts for the next [ )   A a stream's active times, if they follow
 *
 * Since their fork, Redis and Valkey have assigned the same numbers to different types.
 */
import {
  flagCorrupt, isStopped, openChunk, readByte, readBytes, readPlainLength, readPosition, skipString,
} from "./read";
import { codec, LOOPS, TEMPLATES, TEMPLATES_MAX } from "./state";
import { takeActiveTimesHead } from "./stream/active-times";

const STRING: u16 = 0x53;
const LENGTH: u16 = 0x4c;
const TEXT_NUMBER: u16 = 0x44;
const BYTES_4: u16 = 0x34;
const BYTES_8: u16 = 0x42;
const BYTES_16: u16 = 0x49;
const MODULE: u16 = 0x4d;
const OPEN: u16 = 0x28;
const CLOSE: u16 = 0x29;
const COUNT: u16 = 0x4e;
const OPEN_COUNTED: u16 = 0x5b;
const OPTION: u16 = 0x4f;
const ELEMENT: u16 = 0x45;
const TEMPLATE: u16 = 0x54;
const REFERENCE: u16 = 0x52;
const ACTIVE_TIMES: u16 = 0x41;

/** The layout of a value of this RDB type; empty if the type is unknown. */
export function layoutOf(type: u32): string {
  if (type > LAST_COMMON) return codec().isValkey != 0 ? layoutOfValkey(type) : layoutOfRedis(type);
  switch (type) {
    case 1: case 2: case 14: return "(S)"; // list, set, quicklist
    case 3: return "(SD)"; // sorted set
    case 4: return "(SS)"; // hash
    case 5: return "(SB)"; // sorted set, binary numbers
    case 7: return "LM"; // module
    // In one string: zipmap, ziplists, intset, listpacks.
    case 9: case 10: case 11: case 12: case 13: case 16: case 17: case 20: return "S";
    case 18: return "(LS)"; // quicklist of listpacks
    case 15: return "(SS)LLL(SLL(IBL)(SB(I)))"; // stream
    case 19: return "(SS)LLLLLLLL(SLLL(IBL)(SB(I)))A";
    case 21: return "(SS)LLLLLLLL(SLLL(IBL)(SBB(I)))";
    default: return "";
  }
}
/** The highest type number on which Redis and Valkey agree. */
export const LAST_COMMON: u32 = 21;

function layoutOfRedis(type: u32): string {
  switch (type) {
    case 22: return "(LSS)"; // hash whose fields expire, before Redis 7.4
    case 24: return "B(LSS)";
    case 23: case 30: return "S"; // the same in one string; hash with a template
    case 25: case 34: return "BS"; // hash and set whose members expire, in one string
    case 26: return "(SS)LLLLLLLL(SLLL(IBL)(SBB(I)))LL(S(SLL))LL"; // stream that knows its producers
    case 27: return "(SS)LLLLLLLL(SLLL(IBL)(SBB(I))(I))LL(S(SLL))LL";
    case 28: return "NO[LE)"; // array
    case 32: return "R[S)"; // hash with a template
    case 35: return "B(LS)"; // set whose members expire
    default: return "";
  }
}

function layoutOfValkey(type: u32): string {
  switch (type) {
    case 22: return "(SSB)"; // hash whose fields expire
    case 23: return "(S(SS))"; // hash of hashes
    default: return "";
  }
}

export const MODULE_AUX_LAYOUT: string = "LLLM";
/** Cluster slot sizes: slot number, keys, volatile keys. */
export const SLOT_LAYOUT: string = "LLL";
/** Module metadata for the next key. */
export const KEY_META_LAYOUT: string = "(4M)";
export const TEMPLATE_LAYOUT: string = "T[S)";
/** Slots that the file's writer was importing. */
export const SLOT_IMPORT_LAYOUT: string = "S(LL)";

/** Starts skipping a value with this layout. */
export function beginSkip(layout: string): void {
  const c = codec();
  c.step = <u32>changetype<usize>(layout);
  c.lastStep = c.step + (layout.length << 1);
  c.loops = 0;
  c.bytesToSkip = 0;
}

/** Continues skipping. Returns true when done. The unread input starts at `codecConsumed`. */
export function skip(end: usize): bool {
  const c = codec();
  while (true) {
    c.consumed = <u32>readPosition();
    if (c.bytesToSkip != 0) {
      const count = min<u64>(c.bytesToSkip, end - readPosition());
      c.bytesToSkip -= count;
      openChunk(readPosition() + <usize>count, end);
      if (c.bytesToSkip == 0) continue;
      c.consumed = <u32>readPosition();
      return false;
    }
    if (c.step == c.lastStep) {
      c.step = 0;
      return true;
    }
    const letter = load<u16>(c.step);
    const bytes = stepOver(letter);
    if (isStopped()) return false;
    c.bytesToSkip = bytes;
  }
}

/** Interprets one letter and advances. Returns the number of bytes to skip after it. */
function stepOver(letter: u16): u64 {
  const c = codec();
  let bytes: u64 = 0;
  if (letter == OPEN || letter == OPEN_COUNTED) {
    const count = letter == OPEN ? readPlainLength() : c.count;
    if (isStopped()) return 0;
    if (count == 0) c.step = <u32>afterLoop(c.step);
    else beginLoop(count);
    return 0;
  }
  if (letter == CLOSE) {
    endRound();
    return 0;
  }
  if (letter == STRING) bytes = skipString();
  else if (letter == LENGTH) readPlainLength();
  else if (letter == TEXT_NUMBER) {
    // 253 to 255 encode NaN and the infinities, with no further bytes.
    const length = readByte();
    bytes = length < 253 ? length : 0;
  } else if (letter == BYTES_4) readBytes(4);
  else if (letter == BYTES_8) readBytes(8);
  else if (letter == BYTES_16) readBytes(16);
  else if (letter == MODULE) {
    const kind = <u32>readPlainLength();
    if (isStopped()) return 0;
    if (kind != 0) return skipModuleField(kind);
  } else if (letter == COUNT) c.count = readPlainLength();
  else if (letter == OPTION) {
    if (readPlainLength() != 0) readPlainLength();
  } else if (letter == ELEMENT) bytes = skipElement();
  else if (letter == TEMPLATE) readTemplate();
  else if (letter == REFERENCE) findTemplate(readPlainLength());
  else if (letter == ACTIVE_TIMES && takeActiveTimesHead()) bytes = skipString();
  if (!isStopped()) c.step += 2;
  return bytes;
}

/** An element of an array: a string (0, 3) or 8 bytes of a number (1, 2). */
function skipElement(): u64 {
  const kind = readPlainLength();
  if (isStopped()) return 0;
  if (kind == 0 || kind == 3) return skipString();
  if (kind == 1 || kind == 2) return 8;
  flagCorrupt();
  return 0;
}

function readTemplate(): void {
  const template = readPlainLength();
  const fields = readPlainLength();
  if (isStopped()) return;
  if (template >= TEMPLATES_MAX || fields > u32.MAX_VALUE) flagCorrupt();
  else store<u32>(TEMPLATES + (<u32>template << 2), <u32>fields);
  codec().count = fields;
}

function findTemplate(template: u64): void {
  if (isStopped()) return;
  const fields = template < TEMPLATES_MAX ? load<u32>(TEMPLATES + (<u32>template << 2)) : 0;
  if (fields == 0) flagCorrupt();
  codec().count = fields;
}

/** Skips one field of a module's value. */
function skipModuleField(kind: u32): u64 {
  if (kind == 1 || kind == 2) readPlainLength();
  else if (kind == 3) readBytes(4);
  else if (kind == 4) readBytes(8);
  else if (kind == 5) return skipString();
  else flagCorrupt();
  return 0;
}

@unmanaged
class Loop {
  /** Iterations left. */
  rounds: u64;
  /** The step at which each iteration starts. */
  first: u32;
  spare: u32;
}

@inline
function loopAt(depth: u32): Loop {
  return changetype<Loop>(LOOPS + depth * <u32>offsetof<Loop>());
}

function beginLoop(rounds: u64): void {
  const c = codec();
  const loop = loopAt(c.loops++);
  loop.rounds = rounds;
  c.step += 2;
  loop.first = c.step;
}

function endRound(): void {
  const c = codec();
  const loop = loopAt(c.loops - 1);
  if (--loop.rounds != 0) {
    c.step = loop.first;
    return;
  }
  c.loops--;
  c.step += 2;
}

/** The letter after the loop that starts at `step`. */
function afterLoop(step: usize): usize {
  let depth = 0;
  do {
    const letter = load<u16>(step);
    if (letter == OPEN || letter == OPEN_COUNTED) depth++;
    else if (letter == CLOSE) depth--;
    step += 2;
  } while (depth != 0);
  return step;
}

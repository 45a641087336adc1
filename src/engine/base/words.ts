/** Option words of up to 8 letters as numbers, in lower case: comparing one is comparing two integers. */
import { argData, argLength, isExternal } from "../command/context";

/** Packs an argument into a word; 0 if it is longer than 8 bytes. Trailing NULs are lost, also in stored logs. */
export function wordOf(arg: usize): u64 {
  const length = argLength(arg);
  if (length == 0 || length > 8 || isExternal(arg)) return 0;
  const data = argData(arg);
  let word: u64 = 0;
  for (let i: u32 = 0; i < length; i++) {
    let c: u64 = load<u8>(data + i);
    if (c - 0x41 < 26) c |= 0x20;
    word |= c << (<u64>i << 3);
  }
  return word;
}

export const ABSTTL: u64 = 0x6c7474736261;
export const AFTER: u64 = 0x7265746661;
export const AND: u64 = 0x646e61;
export const APPROX: u64 = 0x786f72707061;
export const ASYNC: u64 = 0x636e797361;
export const BEFORE: u64 = 0x65726f666562;
export const BIT: u64 = 0x746962;
export const BYLEX: u64 = 0x78656c7962;
export const BYSCORE: u64 = 0x65726f63737962;
export const BYTE: u64 = 0x65747962;
export const CH: u64 = 0x6863;
export const COUNT: u64 = 0x746e756f63;
export const BLOCK: u64 = 0x6b636f6c62;
export const GROUP: u64 = 0x70756f7267;
export const STREAMS: u64 = 0x736d6165727473;
export const DB: u64 = 0x6264;
export const EX: u64 = 0x7865;
export const EXAT: u64 = 0x74617865;
export const FAIL: u64 = 0x6c696166;
export const FIELDS: u64 = 0x73646c656966;
export const FNX: u64 = 0x786e66;
export const FREQ: u64 = 0x71657266;
export const FXX: u64 = 0x787866;
export const GET: u64 = 0x746567;
export const GT: u64 = 0x7467;
export const IDX: u64 = 0x786469;
export const IDLETIME: u64 = 0x656d6974656c6469;
export const MCFLAGS: u64 = 0x7367616c66636d;
export const INCR: u64 = 0x72636e69;
export const INCRBY: u64 = 0x796272636e69;
export const KEEPTTL: u64 = 0x6c74747065656b;
export const LEASE: u64 = 0x657361656c;
export const LEFT: u64 = 0x7466656c;
export const LEN: u64 = 0x6e656c;
export const LIMIT: u64 = 0x74696d696c;
export const LT: u64 = 0x746c;
export const MATCH: u64 = 0x686374616d;
export const MAX: u64 = 0x78616d;
export const MIN: u64 = 0x6e696d;
export const NOT: u64 = 0x746f6e;
export const NOVALUES: u64 = 0x7365756c61766f6e;
export const NX: u64 = 0x786e;
export const OR: u64 = 0x726f;
export const OVERFLOW: u64 = 0x776f6c667265766f;
export const OUTDATED: u64 = 0x646574616474756f;
export const PERSIST: u64 = 0x74736973726570;
export const PX: u64 = 0x7870;
export const PXAT: u64 = 0x74617870;
export const REPLACE: u64 = 0x6563616c706572;
export const REV: u64 = 0x766572;
export const RIGHT: u64 = 0x7468676972;
export const SAMPLES: u64 = 0x73656c706d6173;
export const SAT: u64 = 0x746173;
export const SET: u64 = 0x746573;
export const STALE_WORD: u64 = 0x656c617473;
export const STRICT: u64 = 0x746369727473;
export const SYNC: u64 = 0x636e7973;
export const TAGS: u64 = 0x73676174;
export const TURN: u64 = 0x6e727574;
export const TYPE: u64 = 0x65707974;
export const WRAP: u64 = 0x70617277;
export const WRITE: u64 = 0x6574697277;
export const XOR: u64 = 0x726f78;
export const XX: u64 = 0x7878;

/** Compares an argument with a word of 9 to 16 letters, given as its first 8 and its last 8. */
export function hasEnds(arg: usize, length: u32, first: u64, last: u64): bool {
  const lowerCase: u64 = 0x2020202020202020;
  return argLength(arg) == length && (load<u64>(argData(arg)) | lowerCase) == first
    && (load<u64>(argData(arg) + length - 8) | lowerCase) == last;
}

export function isWithScore(arg: usize): bool {
  return hasEnds(arg, 9, 0x726f637368746977, 0x65726f6373687469);
}

export function isWithScores(arg: usize): bool {
  return hasEnds(arg, 10, 0x726f637368746977, 0x7365726f63736874);
}

export function isWithValues(arg: usize): bool {
  return hasEnds(arg, 10, 0x756c617668746977, 0x7365756c61766874);
}

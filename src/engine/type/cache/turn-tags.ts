/**
 * The two kinds of tags that a key has while writes to it are under way (turns.ts). As tags, they reach snapshots and
 * other groups with the key. Stored format: a prefix of 16 bytes, and numbers of 16 hexadecimal digits.
 */
import { Span, span, spanData, spanLength } from "../../base/span";
import { unkeyedHashOf } from "../../index/hash";
import { hasTagSet } from "../../keyspace/extension";
import { SCRATCH_TEXT } from "../../layout/memory";
import { nameOfTag } from "../../tags/tag";
import { linkAt, tagsOf } from "../../tags/tag-set";

/** "ringshar", which "d:turns:" or "d:watch:" follows. */
const PREFIX: u64 = 0x72616873676e6972;
const COUNTER_KIND: u64 = 0x3a736e7275743a64;
const WATCH_KIND: u64 = 0x3a68637461773a64;
/** The bytes of the prefix, and of each number. */
const FIELD: u32 = 16;

/** The counter of a key's turns. The name is at SCRATCH_TEXT. */
export function counterName(token: u64, used: u32, issued: u32): Span {
  writeName(COUNTER_KIND, token);
  writeHex(SCRATCH_TEXT + 2 * FIELD, (<u64>used << 32) | issued);
  return span(SCRATCH_TEXT, 3 * FIELD);
}

/** The tag that is invalidated together with `tag`, but does not satisfy a strict read. The name is at SCRATCH_TEXT. */
export function watchName(tag: Span): Span {
  writeName(WATCH_KIND, unkeyedHashOf(spanData(tag), spanLength(tag)));
  return span(SCRATCH_TEXT, 2 * FIELD);
}

export function isCounter(name: Span): bool {
  const data = spanData(name);
  return spanLength(name) == 3 * FIELD && load<u64>(data) == PREFIX && load<u64>(data, 8) == COUNTER_KIND;
}

/** The address of the name of a string's counter, or 0. Any change of the item's tags may free that name. */
export function counterOf(item: usize): usize {
  if (!hasTagSet(item)) return 0;
  for (let i: u32 = 0; i < <u32>tagsOf(item).count; i++) {
    const name = nameOfTag(linkAt(tagsOf(item), i).tag);
    if (isCounter(name)) return spanData(name);
  }
  return 0;
}

export function tokenOf(counter: usize): u64 {
  return readHex(counter + FIELD);
}

/** The latest turn that has stored its value. */
export function usedOf(counter: usize): u32 {
  return <u32>(readHex(counter + 2 * FIELD) >> 32);
}

export function issuedOf(counter: usize): u32 {
  return <u32>readHex(counter + 2 * FIELD);
}

function writeName(kind: u64, first: u64): void {
  store<u64>(SCRATCH_TEXT, PREFIX);
  store<u64>(SCRATCH_TEXT, kind, 8);
  writeHex(SCRATCH_TEXT + FIELD, first);
}

function writeHex(to: usize, n: u64): void {
  for (let i = FIELD; i != 0; n >>= 4) {
    const digit = <u32>n & 15;
    store<u8>(to + --i, digit + (digit < 10 ? 0x30 : 0x57));
  }
}

function readHex(at: usize): u64 {
  let n: u64 = 0;
  for (let i: u32 = 0; i < FIELD; i++) {
    const digit = <u32>load<u8>(at + i);
    n = (n << 4) | ((digit + 9 * (digit >> 6)) & 15);
  }
  return n;
}

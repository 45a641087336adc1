/**
 * Estimates what a disk cache would save, on a server without one. A value that returns from the file joins memory like
 * one that its client stores again, so the file would be given today's victims in today's order. It is a circular log, so
 * a record is still there if less than its size has been written since. An unchanged value keeps its record.
 *
 * Each size of file has a clock of *epochs*, in each of which 1/EPOCHS of it is written. Bytes are those of the sample.
 *
 *   for each slot   u16 the bytes of its stub, or 0 if it has no record | for each file, u16 the epoch of that record
 */
import { INDEX_BYTES, isTooSmallForFile, STUB_SHARE, stubSizeFor } from "../disk/stub";
import { flagsOf, HAS_EXTENSION, storedLength, TYPE_HASH, TYPE_STRING, typeOf } from "../keyspace/item";
import { CURVE_FILE_BYTES, CURVE_FILES, CURVE_SMALLEST_FILE } from "../layout/curve";
import { RECORD_MAX } from "../layout/disk";
import { PAGE } from "../layout/memory";
import { STAT_CURVE } from "../layout/stats";
import { sharePages } from "../memory/grant";
import { countMany } from "../stats";
import { weightOfItem } from "../value/value";
import { FILES, RECORD_ENTRY, RECORDS, sample, WAITING_TAGS } from "./sample";

export const EPOCHS: u32 = 64;

/** It is followed by an i32 for each epoch: the bytes of the stubs that have their records there. */
@unmanaged
class File {
  epoch: u32;
  partOfEpoch: f32;
  /** The oldest epochs, whose stubs would not fit into memory. */
  crowdedEpochs: u32;
  /** The share of the memory that the stubs would take. */
  stubShare: f32;
}

const FILE_SIZE: u32 = <u32>offsetof<File>() + 4 * EPOCHS;

@inline
export function fileAt(file: u32): File {
  if (FILES + CURVE_FILES * FILE_SIZE > WAITING_TAGS) ERROR("The files exceed their page.");
  return changetype<File>(FILES + file * FILE_SIZE);
}

@inline
function stubsOf(file: u32, epoch: u32): usize {
  return changetype<usize>(fileAt(file)) + offsetof<File>() + ((epoch & (EPOCHS - 1)) << 2);
}

@inline
function stubAt(slot: u32): usize {
  return RECORDS + slot * RECORD_ENTRY;
}

@inline
function epochAt(slot: u32, file: u32): usize {
  return stubAt(slot) + 2 + (file << 1);
}

/** The epochs since the key's record was written, or since it went without one. */
@inline
export function ageOf(slot: u32, file: u32): u32 {
  return (fileAt(file).epoch - load<u16>(epochAt(slot, file))) & 0xffff;
}

/** For a key that gets another value. */
@inline
export function forgetRecord(slot: u32): void {
  store<u16>(stubAt(slot), 0);
}

/** For a key that goes, and leaves no record. */
export function noteDeparture(slot: u32): void {
  forgetRecord(slot);
  for (let file: u32 = 0; file < CURVE_FILES; file++) store<u16>(epochAt(slot, file), fileAt(file).epoch);
}

/** `sign` is 1 for a victim, and -1 when it is stored again, or no file would have kept it. */
export function countStubInFiles(slot: u32, sign: i32): void {
  for (let file: u32 = 0; file < CURVE_FILES; file++) {
    const at = stubsOf(file, load<u16>(epochAt(slot, file)));
    if (ageOf(slot, file) < EPOCHS) store<i32>(at, max(load<i32>(at) + sign * <i32>load<u16>(stubAt(slot)), 0));
  }
}

/** For a victim. */
export function enterFiles(slot: u32, item: usize): void {
  const bytes = recordBytes(item);
  if (bytes == 0) return noteDeparture(slot);
  for (let file: u32 = 0; file < CURVE_FILES; file++) {
    if (load<u16>(stubAt(slot)) != 0 && ageOf(slot, file) < EPOCHS) continue;
    store<u16>(epochAt(slot, file), fileAt(file).epoch);
    append(file, bytes);
  }
  store<u16>(stubAt(slot), min(stubSizeFor(item) + INDEX_BYTES, 0xffff));
  countStubInFiles(slot, 1);
}

function append(file: u32, bytes: u32): void {
  const own = fileAt(file);
  const memory = <f32>sharePages() * <f32>PAGE / <f32>(sample().mask + 1);
  countMany(STAT_CURVE + ((CURVE_FILE_BYTES + file) << 3), <u64>bytes * (sample().mask + 1));
  own.partOfEpoch += min(epochsPerMemory(file) * <f32>bytes / memory, <f32>EPOCHS);
  if (own.partOfEpoch < 1) return;
  for (; own.partOfEpoch >= 1; own.partOfEpoch -= 1) store<i32>(stubsOf(file, ++own.epoch), 0);
  let share: f32 = 0;
  own.crowdedEpochs = 0;
  for (let age: u32 = 0; age < EPOCHS; age++) {
    share += <f32>load<i32>(stubsOf(file, own.epoch - age)) / memory;
    own.crowdedEpochs += <u32>(share > STUB_SHARE);
  }
  own.stubShare = min(share, STUB_SHARE);
}

@inline
function epochsPerMemory(file: u32): f32 {
  return <f32>EPOCHS / <f32>(CURVE_SMALLEST_FILE << file);
}

/** 0 if the file would not take the value. The rarer reasons of disk/spill.ts are left out. */
function recordBytes(item: usize): u32 {
  const weight = weightOfItem(item);
  if (isTooSmallForFile(item, weight) || weight > RECORD_MAX) return 0;
  if (typeOf(item) == TYPE_STRING) return storedLength(item);
  return typeOf(item) == TYPE_HASH && (flagsOf(item) & HAS_EXTENSION) == 0 ? weight : 0;
}

/** For an evicted key. The stubs' memory is lost to the values, which therefore enter the file that much earlier. */
export function isInFile(slot: u32, file: u32): bool {
  const own = fileAt(file);
  const lost = max(own.stubShare * epochsPerMemory(file), <f32>own.crowdedEpochs);
  return load<u16>(stubAt(slot)) != 0 && <f32>ageOf(slot, file) + lost < <f32>EPOCHS;
}

/** Whether the file would take this value. */
@inline
export function isForFile(item: usize): bool {
  return recordBytes(item) != 0;
}

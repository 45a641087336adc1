/**
 * What this node's writes in flight have been charged (charge.ts), and the limits that replication/memory/admission.ts
 * sets for that. Charges are made in the open period. The acceptor closes it from time to time, and releases the closed
 * charges when their writes have been applied (replication/memory/charges.ts). Sizes are in bytes.
 */
import { UNIT } from "../layout/memory";
import { DATABASES_MAX } from "../layout/placement";
import { areaNext, areaStart, framer } from "./staging";

/** Calls `largestAt` (memory/largest.ts) of a shard. */
@external("env", "storedSize")
export declare function storedSize(shard: u32, keyHash: u32): f64;

/** What this node has proposed or reserved, and not yet answered. */
@external("env", "bytesInFlight")
export declare function bytesInFlight(): f64;

/** An f64 allowance for each database follows it. */
@unmanaged
class Account {
  isOn: bool;
  /** The numbers of the open period, and of the first one that has not been released. */
  period: u32;
  firstHeld: u32;
  /** The limits on `spent` and `worst`. The last charge may exceed the first. */
  allowance: f64;
  most: f64;
  /** The growth of sources that the shards can take from all copies together, and `maxmemory` from one. */
  tolerance: f64;
  toleranceOfOne: f64;
  largestStored: f64;
  largestElement: f64;
  /** What an edit may have to copy. */
  sharedBytes: f64;
  /** Part of each key in charge.ts's table of lengths. A new one empties the table. */
  era: u64;
}

/** An f64 of `spent` for each database follows it, and then a u32 for each key hash: the largest result there. */
@unmanaged
class Charges {
  /** This guards `maxmemory`. */
  spent: f64;
  /** This guards the shards: it assumes that all writes in flight add to the sources. */
  worst: f64;
  /** What moves within a shard add to their keys. That takes no memory. */
  moved: f64;
  /** The sources and new values together. No result is larger. */
  inputs: f64;
  /** The most that a write has found in flight before it, and so may pass on to its result. */
  unseen: f64;
  copies: f64;
}

/** All this lies in the UNIT area, which only shards use otherwise. */
const BY_DATABASE: u32 = 128;
const RESULTS: u32 = BY_DATABASE + DATABASES_MAX * 8;
const RESULT_SLOTS: u32 = 1024;
const CHARGES_SIZE: u32 = RESULTS + RESULT_SLOTS * 4;
const OPEN: usize = UNIT + RESULTS;
const CLOSED: usize = OPEN + CHARGES_SIZE;
export const ACCOUNT_END: usize = CLOSED + CHARGES_SIZE;

/** Each copy may find its source this much larger, unless that leaves no tolerance for COPIES_MIN of them. */
const EVEN_TOLERANCE: f64 = 128 * 1024;
const COPIES_MIN: f64 = 1024;

@inline
export function account(): Account {
  return changetype<Account>(UNIT);
}

@inline
export function open(): Charges {
  return changetype<Charges>(OPEN);
}

@inline
function closed(): Charges {
  return changetype<Charges>(CLOSED);
}

export function limitGrowth(
  isOn: bool, allowance: f64, most: f64, largestStored: f64, largestElement: f64, sharedBytes: f64,
): void {
  const a = account();
  a.isOn = isOn;
  a.allowance = allowance;
  a.most = most;
  a.largestStored = largestStored;
  a.largestElement = largestElement;
  a.sharedBytes = sharedBytes;
}

export function limitGrowthIn(database: u32, allowance: f64): void {
  store<f64>(UNIT + (database << 3), allowance, BY_DATABASE);
}

export function limitTolerance(ofAll: f64, ofOne: f64): void {
  account().tolerance = ofAll;
  account().toleranceOfOne = ofOne;
}

/** The rest of a database's own allowance. */
export function allowanceLeft(database: u32): f64 {
  const at = BY_DATABASE + (database << 3);
  return load<f64>(UNIT + at) - load<f64>(OPEN + at) - load<f64>(CLOSED + at);
}

export function chargedGrowth(): f64 {
  return open().spent + closed().spent;
}

export function worstGrowth(): f64 {
  return open().worst + closed().worst + open().moved + closed().moved;
}

export function chargedCopies(): f64 {
  return open().copies + closed().copies;
}

/** Adds the open period's charges to the closed ones, and begins another. */
export function closeCharges(): void {
  const unseen = max(open().unseen, closed().unseen);
  for (let at: u32 = 0; at < RESULTS; at += 8) store<f64>(CLOSED + at, load<f64>(CLOSED + at) + load<f64>(OPEN + at));
  for (let at = RESULTS; at < CHARGES_SIZE; at += 4) {
    store<u32>(CLOSED + at, max(load<u32>(CLOSED + at), load<u32>(OPEN + at)));
  }
  closed().unseen = unseen;
  memory.fill(OPEN, 0, CHARGES_SIZE);
  account().period++;
}

/** Call when the writes of all closed periods have been applied. */
export function releaseCharges(): void {
  memory.fill(CLOSED, 0, CHARGES_SIZE);
  account().firstHeld = account().period;
}

/** Keeps a closed charge until the open period is released. */
export function renewCharge(worst: f64): void {
  closed().worst -= worst;
  open().worst += worst;
}

/** Returns false, and charges nothing, if a limit forbids it. */
export function spend(database: u32, bytes: f64, worst: f64): bool {
  if (chargedGrowth() >= account().allowance || allowanceLeft(database) <= 0 || !hasRoomFor(worst)) return false;
  const at = OPEN + BY_DATABASE + (database << 3);
  store<f64>(at, load<f64>(at) + bytes);
  open().spent += bytes;
  open().worst += worst;
  return true;
}

function hasRoomFor(worst: f64): bool {
  return open().worst + closed().worst + worst <= account().most;
}

@inline
function resultSlot(keyHash: u32): u32 {
  return RESULTS + ((keyHash & (RESULT_SLOTS - 1)) << 2);
}

/** An upper bound on a key's value after the charged writes. It counts as an input of the next result. */
export function valueBound(shard: u32, keyHash: u32): f64 {
  const earlier = max(storedSize(shard, keyHash), <f64>load<u32>(CLOSED + resultSlot(keyHash)));
  open().inputs += earlier;
  return max(earlier, <f64>load<u32>(OPEN + resultSlot(keyHash)));
}

export function noteResult(keyHash: u32, bytes: f64): void {
  const slot = OPEN + resultSlot(keyHash);
  store<u32>(slot, max(load<u32>(slot), <u32>min(min(bytes, open().inputs), <f64>u32.MAX_VALUE)));
}

/** What this node's uncharged writes in flight may add to any value. It is remembered with the period. */
export function unseenGrowth(): f64 {
  let bytes = bytesInFlight();
  for (let shard: u32 = 0; shard < framer().shards; shard++) bytes += <f64>(areaNext(shard) - areaStart(shard));
  open().unseen = max(open().unseen, bytes);
  return max(open().unseen, closed().unseen);
}

/** A move passes these bytes on to another key, and with them what is in flight to its source. */
export function notePassedOn(bytes: f64): void {
  open().moved += bytes;
  unseenGrowth();
}

function evenTolerance(): f64 {
  return min(EVEN_TOLERANCE, account().tolerance / 2 / COPIES_MIN);
}

export function hasToleranceFor(copies: f64): bool {
  return (chargedCopies() + copies) * evenTolerance() <= account().tolerance / 2;
}

/**
 * Returns by how much the source of each of these copies may grow unseen. Nobody knows how many more will follow. So
 * half of the tolerance is given out evenly, and the other in falling parts, whose sum never reaches it.
 */
export function takeTolerance(copies: f64): f64 {
  const half = account().tolerance / 2;
  const before = chargedCopies();
  const even = min(evenTolerance(), max(0, half - before * evenTolerance()) / copies);
  const falling = half * (1 / sqrt(sqrt(1 + before)) - 1 / sqrt(sqrt(1 + before + copies))) / copies;
  open().copies += copies;
  return even + min(falling, account().toleranceOfOne / (before + copies));
}

export function mayChargeCopies(copies: f64): bool {
  return hasToleranceFor(copies) && hasRoomFor(copies * unseenGrowth());
}

/** For copies that the acceptor has estimated. Returns by how much each source may exceed its estimate. */
export function chargeCopies(copies: f64): f64 {
  const unseen = min(unseenGrowth(), account().most / copies);
  open().worst += copies * unseen;
  return unseen + takeTolerance(copies);
}

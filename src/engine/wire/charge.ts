/**
 * The framer's side of replication/memory/admission.ts. With a log, each request that can store far more than its own
 * size is charged an upper bound. Once the allowance is spent, such requests go to the acceptor.
 */
import { parsedInteger, readSigned } from "../base/decimal";
import { GET, wordOf } from "../base/words";
import { argLength, isExternal, nextArg } from "../command/context";
import { APPEND, BITFIELD, BLMOVEM, LMOVEM, SETBIT, SUNIONSTORE, ZUNIONSTORE } from "../generated/commands";
import { FRAME_ARGC, FRAME_COMMAND, FRAME_EXTERNALS, FRAME_HEADER, FRAME_JOIN, FRAME_SIZE } from "../layout/batch";
import { CHUNK_HEADER } from "../layout/chunk";
import { COMMAND_GROWTH } from "../layout/command";
import { CONN_DATABASE } from "../layout/connection";
import {
  BLOOM_ITEM_BYTES, COMPUTED_FACTOR, FOUND_MEMORY_MAX, GROWTH_BITS, GROWTH_COMPUTED, GROWTH_EDIT, GROWTH_ELEMENT,
  GROWTH_MOVE, GROWTH_PATH, GROWTH_PAYLOAD, GROWTH_SORT, JSON_MEMORY_MAX, PAYLOAD_FACTOR, STREAM_TYPES,
} from "../layout/growth-kinds";
import { UNIT } from "../layout/memory";
import { beginGauge, endGauge, stepGauge } from "../serial/gauge";
import { hasPatterns } from "./key-patterns";
import { firstKey, frameKeyCount, isKeyWritten, keyArgument, keysLeft, nextKey } from "./keys";
import { frameAt } from "./request";
import { hashOfArgument } from "./sharding";
import { areaNext, areaStart, framer } from "./staging";

/** It lies in the UNIT area, which only shards use otherwise. Sizes are in bytes. */
@unmanaged
class Account {
  isOn: bool;
  /** This guards `maxmemory`. The last charge may exceed `allowance`. */
  spent: f64;
  allowance: f64;
  /** This guards the shards: it assumes that all writes in flight add to the sources. It never exceeds `most`. */
  worst: f64;
  most: f64;
  largestStored: f64;
  largestElement: f64;
  largestCharged: f64;
  /** What unions and moves may have brought together in one value. */
  gathered: f64;
  /** What an edit may have to copy. */
  sharedBytes: f64;
  /** Part of each key in the table of lengths. A new one empties the table. */
  era: u64;
}

/** A direct-mapped table, u64 key | f64 length, so that many edits of one string are charged once. */
const LENGTHS: usize = UNIT + 128;
const LENGTH_SLOTS: u32 = 1024;
/** A bit for the hash of each key that may hold what has been gathered. */
const GATHERING: usize = LENGTHS + (LENGTH_SLOTS << 4);
const GATHERING_BYTES: u32 = 8192;
/** A BITFIELD or SORT with more arguments is not searched. */
const SEARCHED_MAX: u32 = 8192;
/** Enough for a stream of about as many nodes. */
const GAUGE_STEPS: u32 = 16;

@inline
function account(): Account {
  return changetype<Account>(UNIT);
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

export function chargedGrowth(): f64 {
  return account().spent;
}

export function worstGrowth(): f64 {
  return account().worst + account().gathered;
}

/** How much the requests that have been framed may add to one value, beyond `largestStored`. */
export function unseenGrowth(): f64 {
  return account().largestCharged + account().gathered + stagedBytes();
}

function stagedBytes(): f64 {
  let bytes: f64 = 0;
  for (let shard: u32 = 0; shard < framer().shards; shard++) bytes += <f64>(areaNext(shard) - areaStart(shard));
  return bytes;
}

/** Call when all charged requests have been applied. */
export function clearGrowth(): void {
  const a = account();
  a.spent = 0;
  a.worst = 0;
  a.largestCharged = 0;
  a.gathered = 0;
  memory.fill(GATHERING, 0, GATHERING_BYTES);
  a.era++;
}

/** Charges the sealed request. Returns false if the acceptor must admit it. */
@inline
export function admitGrowth(connection: usize, entry: usize): bool {
  const kind: u32 = load<u8>(entry, COMMAND_GROWTH);
  return kind == 0 || !account().isOn || charge(connection, kind);
}

function charge(connection: usize, kind: u32): bool {
  if (kind == GROWTH_EDIT) return chargeEdit(connection);
  if (kind == GROWTH_PAYLOAD) return spendOnValue(payloadBound(nextArg(nextArg(frameAt + FRAME_HEADER))));
  if (kind == GROWTH_PATH) return chargePaths();
  if (kind == GROWTH_BITS) return spendOnValue(<f64>load<u32>(frameAt, FRAME_ARGC) * <f64>BLOOM_ITEM_BYTES);
  if (kind == GROWTH_ELEMENT) {
    gather(account().largestElement);
    return true;
  }
  if (kind != GROWTH_SORT) return chargeSources(kind);
  return (!hasLookups() || spendOnValue(<f64>FOUND_MEMORY_MAX)) && spendOnCopies(COMPUTED_FACTOR, true);
}

function largestSource(): f64 {
  return max(account().largestStored, account().largestCharged);
}

/** A document has fewer places than bytes, and each gets less than the request. */
function chargePaths(): bool {
  const keys = frameKeyCount(frameAt);
  if (keys > SEARCHED_MAX) return false;
  let documents: u32 = 0;
  for (let key = firstKey(frameAt); key != 0; key = nextKey(frameAt, key)) {
    // JSON.STRAPPEND may have no path, and JSON.MSET an incomplete last triple.
    const hasPath = (keys - keysLeft(key) + 1) * 3 <= load<u32>(frameAt, FRAME_ARGC);
    documents += <u32>(hasPath && maySelectSeveral(nextArg(keyArgument(key))));
  }
  if (documents == 0) return true;
  const isLong = (load<u32>(frameAt, FRAME_JOIN) & FRAME_EXTERNALS) != 0;
  const each = isLong ? Infinity : (largestSource() + stagedBytes()) * <f64>load<u32>(frameAt, FRAME_SIZE);
  return spendOnValue(min(each, <f64>JSON_MEMORY_MAX) * <f64>documents);
}

/** Whether a path has `..` or one of `*?:,`. */
function maySelectSeveral(path: usize): bool {
  if (isExternal(path)) return true;
  for (let at = path + 4, end = at + argLength(path); at < end; at++) {
    const byte = load<u8>(at);
    if (byte == 0x2a || byte == 0x3f || byte == 0x3a || byte == 0x2c || load<u16>(at) == 0x2e2e) return true;
  }
  return false;
}

/** Whether a SORT may have a pattern, or `GET #`. */
function hasLookups(): bool {
  let left = load<u32>(frameAt, FRAME_ARGC);
  if (left > SEARCHED_MAX) return true;
  for (let arg = nextArg(frameAt + FRAME_HEADER); left > 2; left--, arg = nextArg(arg)) {
    if (wordOf(arg) == GET) return true;
  }
  return hasPatterns(frameAt);
}

/** Infinity if the acceptor has to find out. */
function payloadBound(payload: usize): f64 {
  const type: u32 = load<u8>(isExternal(payload) ? load<u32>(payload, 4) + CHUNK_HEADER : payload + 4);
  if (type < 32 && ((STREAM_TYPES >> type) & 1) == 0) return <f64>argLength(payload) * <f64>PAYLOAD_FACTOR;
  if (isExternal(payload)) return Infinity;
  const gauge = beginGauge(payload + 4, argLength(payload));
  if (gauge == null) return Infinity;
  let steps = GAUGE_STEPS;
  while (steps != 0 && stepGauge(gauge)) steps--;
  const bytes = endGauge(gauge);
  return steps == 0 ? f64.POSITIVE_INFINITY : bytes;
}

function chargeSources(kind: u32): bool {
  const a = account();
  const keys = frameKeyCount(frameAt);
  if (kind == GROWTH_MOVE) a.era++;
  if (keys < 2) return true;
  if (kind == GROWTH_MOVE) {
    const gathered = gatheredInSources(true);
    return framer().shards == 1 || spend(largestSource(), gathered);
  }
  const id: u32 = load<u16>(frameAt, FRAME_COMMAND);
  const moves = id == LMOVEM || id == BLMOVEM;
  if (!spendOnCopies(kind == GROWTH_COMPUTED ? (keys - 1) * COMPUTED_FACTOR : 1, moves)) return false;
  if (moves) gather(largestSource());
  else if (id == SUNIONSTORE || id == ZUNIONSTORE) gather(largestSource() * <f64>(keys - 2));
  return true;
}

/** The keys that the request writes may hold this much more than any value so far. */
function gather(bytes: f64): void {
  account().gathered += bytes;
  for (let key = firstKey(frameAt); key != 0; key = nextKey(frameAt, key)) {
    if (!isKeyWritten(frameAt, key)) continue;
    const bit = gatheringBit(keyArgument(key));
    store<u8>(GATHERING + (bit >> 3), <u32>load<u8>(GATHERING + (bit >> 3)) | (<u32>1 << (bit & 7)));
  }
}

/** What a source of the request may hold of that. If one does, so may its result. */
function gatheredInSources(readsWrittenKeys: bool): f64 {
  if (account().gathered == 0) return 0;
  for (let key = firstKey(frameAt); key != 0; key = nextKey(frameAt, key)) {
    if (!readsWrittenKeys && isKeyWritten(frameAt, key)) continue;
    const bit = gatheringBit(keyArgument(key));
    if (((<u32>load<u8>(GATHERING + (bit >> 3)) >> (bit & 7)) & 1) == 0) continue;
    gather(0);
    return account().gathered;
  }
  return 0;
}

function gatheringBit(key: usize): u32 {
  return <u32>hashOfArgument(key) & (GATHERING_BYTES * 8 - 1);
}

function chargeEdit(connection: usize): bool {
  const a = account();
  const key = hashOfArgument(frameAt + FRAME_HEADER) + (a.era << 8) + <u64>load<u8>(connection, CONN_DATABASE);
  const slot = LENGTHS + ((<u32>key & (LENGTH_SLOTS - 1)) << 4);
  const known = load<u64>(slot) == key ? load<f64>(slot, 8) : 0;
  const length = max(min(editedOffset(), <f64>framer().protoMaxBulk), a.sharedBytes);
  if (length <= known) return true;
  if (!spend(length - known, 0)) return false;
  store<u64>(slot, key);
  store<f64>(slot, length, 8);
  a.largestCharged = max(a.largestCharged, length);
  return true;
}

/** For a new value, which may be the source of the next write. */
function spendOnValue(bytes: f64): bool {
  if (!spend(bytes, 0)) return false;
  account().largestCharged = max(account().largestCharged, bytes);
  return true;
}

function spendOnCopies(copies: u32, readsWrittenKeys: bool): bool {
  return spend(largestSource() * <f64>copies, (gatheredInSources(readsWrittenKeys) + stagedBytes()) * <f64>copies);
}

function spend(bytes: f64, moreAtWorst: f64): bool {
  const a = account();
  if (a.spent >= a.allowance || a.worst + bytes + moreAtWorst > a.most) return false;
  a.spent += bytes;
  a.worst += bytes + moreAtWorst;
  return true;
}

/** The highest byte offset that the request writes to. */
function editedOffset(): f64 {
  const id: u32 = load<u16>(frameAt, FRAME_COMMAND);
  let arg = nextArg(frameAt + FRAME_HEADER);
  if (id == APPEND) return 0;
  if (id != BITFIELD) return numberAfter(arg, 0) / (id == SETBIT ? 8 : 1);
  let left = load<u32>(frameAt, FRAME_ARGC) - 1;
  if (left > SEARCHED_MAX) return Infinity;
  let bits: f64 = 0;
  for (; left >= 4; left--, arg = nextArg(arg)) {
    // In a valid request, these can only be SET and INCRBY.
    const start = load<u16>(arg, 4) | 0x2020;
    if (start != 0x6573 && start != 0x6e69) continue;
    const type = nextArg(arg);
    const offset = nextArg(type);
    const isIndex = load<u8>(offset, 4) == 0x23;
    bits = max(bits, isIndex ? numberAfter(offset, 1) * numberAfter(type, 1) : numberAfter(offset, 0));
  }
  return bits / 8;
}

/** 0 if the argument's rest is no integer. */
function numberAfter(arg: usize, skipped: u32): f64 {
  if (isExternal(arg) || argLength(arg) <= skipped) return 0;
  return readSigned(arg + 4 + skipped, argLength(arg) - skipped) ? <f64>parsedInteger() : 0;
}

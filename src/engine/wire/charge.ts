/**
 * The framer's side of replication/memory/admission.ts. With a log, each request that can store far more than its own
 * size is charged an upper bound (account.ts). If that depends on stored values, its frame gets the bound too
 * (command/bound.ts). Once the allowance is spent, such requests go to the acceptor.
 */
import { parsedInteger, readSigned } from "../base/decimal";
import { sizeCode } from "../base/size-code";
import { GET, wordOf } from "../base/words";
import { argLength, isExternal, nextArg } from "../command/context";
import {
  APPEND, BITFIELD, BLMOVEM, LMOVEM, SETBIT, SORT, ZDIFFSTORE, ZINTERSTORE, ZUNIONSTORE,
} from "../generated/commands";
import { FRAME_ARGC, FRAME_BOUND, FRAME_COMMAND, FRAME_HEADER, FRAME_SIZE } from "../layout/batch";
import { CHUNK_HEADER } from "../layout/chunk";
import { COMMAND_GROWTH } from "../layout/command";
import { CONN_DATABASE } from "../layout/connection";
import {
  BLOOM_ITEM_BYTES, COMPUTED_FACTOR, FOUND_MEMORY_MAX, GROWTH_BITS, GROWTH_EDIT, GROWTH_ELEMENT, GROWTH_MOVE,
  GROWTH_PATH, GROWTH_PAYLOAD, GROWTH_SORT, JSON_MEMORY_MAX, PAYLOAD_FACTOR, SMALL_VALUE, STREAM_TYPES,
} from "../layout/growth-kinds";
import { beginGauge, endGauge, stepGauge } from "../serial/gauge";
import {
  account, ACCOUNT_END, bytesInFlight, hasToleranceFor, notePassedOn, noteResult, open, renewCharge, spend,
  storedSize, takeTolerance, unseenGrowth, valueBound,
} from "./account";
import { hasPatterns } from "./key-patterns";
import { firstKey, frameKeyCount, isKeyWritten, keyArgument, keysLeft, nextKey } from "./keys";
import { frameAt, isWhole } from "./request";
import { hashOfArgument, shardOfArgument } from "./sharding";
import { sourcesSize } from "./sources";
import { framer } from "./staging";

/** An entry of a direct-mapped table, by which many edits of one string are charged once. */
@unmanaged
class Length {
  key: u64;
  bytes: u32;
  period: u32;
}

const LENGTH_SLOTS: u32 = 1024;
/** A request with more keys, or a BITFIELD or SORT with more arguments, is not searched. */
const SEARCHED_MAX: u32 = 8192;
/** Enough for a stream of about as many nodes. */
const GAUGE_STEPS: u32 = 16;
/** A busy node always has this many bytes in flight. Against `maxmemory`, they do not count as part of each source. */
const USUAL_IN_FLIGHT: f64 = 256 * 1024;

/** Charges the sealed request. Returns false if the acceptor must admit it. */
@inline
export function admitGrowth(connection: usize, entry: usize): bool {
  const kind: u32 = load<u8>(entry, COMMAND_GROWTH);
  return kind == 0 || !account().isOn || charge(connection, kind);
}

function charge(connection: usize, kind: u32): bool {
  const database: u32 = load<u8>(connection, CONN_DATABASE);
  if (kind == GROWTH_EDIT) return chargeEdit(database);
  if (kind == GROWTH_PAYLOAD) return chargeValue(database, payloadBound(nextArg(nextArg(frameAt + FRAME_HEADER))));
  if (kind == GROWTH_BITS) return chargeValue(database, <f64>load<u32>(frameAt, FRAME_ARGC) * <f64>BLOOM_ITEM_BYTES);
  if (kind == GROWTH_MOVE) return chargeRename(database);
  const id: u32 = load<u16>(frameAt, FRAME_COMMAND);
  if (kind == GROWTH_ELEMENT || id == LMOVEM || id == BLMOVEM) return chargeElements(database, kind == GROWTH_ELEMENT);
  const keys = frameKeyCount(frameAt);
  if (keys > SEARCHED_MAX) return false;
  if (kind == GROWTH_PATH) return chargePaths(database, keys, isWhole(connection));
  if (keys < 2 && kind != GROWTH_SORT) return true;
  return chargeSources(database, kind == GROWTH_SORT && hasLookups() ? <f64>FOUND_MEMORY_MAX : 0);
}

function boundOfKey(key: usize): f64 {
  return valueBound(shardOfArgument(framer(), key), <u32>hashOfArgument(key));
}

/** The key's value may be the source of the next write. */
function addTo(key: usize, bytes: f64): void {
  const keyHash = <u32>hashOfArgument(key);
  noteResult(keyHash, valueBound(shardOfArgument(framer(), key), keyHash) + bytes);
}

function chargeValue(database: u32, bytes: f64): bool {
  if (!spend(database, bytes, bytes)) return false;
  open().inputs += bytes;
  addTo(frameAt + FRAME_HEADER, bytes);
  return true;
}

/** The upper bound of a path write is the document's size times the request's. */
function chargePaths(database: u32, keys: u32, isShort: bool): bool {
  const request = isShort ? <f64>load<u32>(frameAt, FRAME_SIZE) : Infinity;
  let documents: f64 = 0;
  let largest: f64 = 0;
  for (let key = firstKey(frameAt); key != 0; key = nextKey(frameAt, key)) {
    // JSON.STRAPPEND may have no path, and JSON.MSET an incomplete last triple.
    const hasPath = (keys - keysLeft(key) + 1) * 3 <= load<u32>(frameAt, FRAME_ARGC);
    const name = keyArgument(key);
    if (!hasPath || !maySelectSeveral(nextArg(name))) continue;
    const bytes = min((boundOfKey(name) + unseenGrowth() + request) * request, <f64>JSON_MEMORY_MAX);
    if (!hasToleranceFor(++documents) || !spend(database, bytes, bytes)) return false;
    open().inputs += bytes;
    addTo(name, bytes);
    largest = max(largest, bytes);
  }
  if (documents != 0) store<u8>(frameAt, sizeCode(largest + takeTolerance(documents)), FRAME_BOUND);
  return true;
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

/** `found`: what the request may store beside its sources. */
function chargeSources(database: u32, found: f64): bool {
  const id: u32 = load<u16>(frameAt, FRAME_COMMAND);
  const factor = id == SORT || id == ZUNIONSTORE || id == ZINTERSTORE || id == ZDIFFSTORE ? <f64>COMPUTED_FACTOR : 1;
  const size = sourcesSize(frameAt, boundOfKey);
  const worst = size + unseenGrowth();
  const likely = size + max(0, bytesInFlight() - USUAL_IN_FLIGHT);
  if (!hasToleranceFor(1) || !spend(database, likely * factor + found, worst * factor + found)) return false;
  store<u8>(frameAt, sizeCode(worst + found + takeTolerance(1)), FRAME_BOUND);
  open().inputs += found;
  for (let key = firstKey(frameAt); key != 0; key = nextKey(frameAt, key)) {
    if (isKeyWritten(frameAt, key)) noteResult(<u32>hashOfArgument(keyArgument(key)), size + found);
  }
  return true;
}

function isBetweenShards(from: usize): bool {
  return shardOfArgument(framer(), from) != shardOfArgument(framer(), nextArg(from));
}

/** MOVE and SWAPDB change no bound, since that of a key holds in all databases. */
function chargeRename(database: u32): bool {
  const from = frameAt + FRAME_HEADER;
  if (frameKeyCount(frameAt) < 2) {
    account().era++;
    return true;
  }
  lengthAt(lengthKey(hashOfArgument(from), database)).key = 0;
  if (isBetweenShards(from)) return chargeSources(database, 0);
  const bytes = boundOfKey(from);
  notePassedOn(bytes);
  noteResult(<u32>hashOfArgument(nextArg(from)), bytes);
  return true;
}

/** These may wait for their source, so they get no bound. The acceptor admits long elements when it proposes them. */
function chargeElements(database: u32, isOne: bool): bool {
  const from = frameAt + FRAME_HEADER;
  const bytes = isOne ? min(boundOfKey(from), account().largestElement) : boundOfKey(from);
  if (!isOne && !spend(database, bytes, isBetweenShards(from) ? max(bytes, account().largestStored) : bytes)) return false;
  notePassedOn(bytes);
  addTo(nextArg(from), bytes);
  return true;
}

@inline
function lengthKey(keyHash: u64, database: u32): u64 {
  return keyHash + (account().era << 8) + <u64>database;
}

@inline
function lengthAt(key: u64): Length {
  return changetype<Length>(ACCOUNT_END + (<u32>key & (LENGTH_SLOTS - 1)) * offsetof<Length>());
}

function chargeEdit(database: u32): bool {
  const a = account();
  const name = frameAt + FRAME_HEADER;
  const keyHash = hashOfArgument(name);
  const key = lengthKey(keyHash, database);
  const entry = lengthAt(key);
  const known = entry.key == key ? <f64>entry.bytes : 0;
  const charged = <i32>(entry.period - a.firstHeld) >= 0 ? known : 0;
  const offset = ceil(min(editedOffset(), <f64>framer().protoMaxBulk));
  if (max(offset, a.sharedBytes) <= (entry.period == a.period ? known : 0)) return true;
  const stored = storedSize(shardOfArgument(framer(), name), <u32>keyHash);
  const copied = stored > <f64>SMALL_VALUE ? min(stored, a.sharedBytes) : 0;
  const length = max(max(offset, copied), charged);
  if (length == 0) return true;
  // A string that was this long before most likely still is. Only the shards' limit must be sure.
  const likely = copied == 0 && stored >= known ? known : charged;
  if (length > charged && !spend(database, max(0, length - likely), length - charged)) return false;
  if (entry.period != a.period) renewCharge(charged);
  entry.key = key;
  entry.bytes = <u32>length;
  entry.period = a.period;
  open().inputs += length;
  noteResult(<u32>keyHash, length);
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

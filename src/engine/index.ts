/**
 * The engine's Wasm exports. The same module is instantiated over every memory; which exports apply depends on the
 * memory's role. Requests enter at wire/resp-framer.ts on the acceptor, and at command/execute.ts on a shard.
 */
import { visibleShare } from "./bins/table";
import { initEncodings } from "./command/encodings";
import { initSample } from "./curve/sample";
import { forgetNames } from "./dict/hashed-names";
import { initWheels } from "./expiry/wheel";
import { forgetSuspended } from "./job/suspended";
import { initAging } from "./keyspace/aging";
import { initDatabases, physicalOf, rootOf } from "./keyspace/databases";
import { initCas } from "./keyspace/extension";
import { HEAP, LOCKS, LOCKS_SIZE, PAGE_SHIFT, STATE, STATE_SIZE } from "./layout/memory";
import { setCurrentPart } from "./cross-shard/remote";
import { allocateWork, free } from "./memory/heap";
import { clearPageTable, initPages } from "./memory/pages";
import { initSlabs } from "./memory/slab";
import { checkState, state } from "./state";
import { initConnections } from "./wire/connections";
import { framer, initStaging } from "./wire/staging";

// Both roles.
export { commandEntry, defineCommand } from "./wire/commands";
export { levelOfRdbType, setLevel } from "./level";
export { hashOf } from "./index/hash";
export { refusedGrowths } from "./memory/commit";

// A shard's memory. The caller must hold the ownership word.
export { setEncodings } from "./command/encodings";
export * from "./disk/exports";
export { addDatabaseRule, configure, setMeasuring } from "./command/configure";
export { logFailures, logIndex, logMs, setMark, setReplicated, suspendedLogged } from "./command/logged";
export { refuseData } from "./lost-write";
export { largestAt, largestRun, largestShared, largestValue } from "./memory/largest";
export { committedCapacity } from "./memory/commit";
export { longestFreeRun, trimHeap } from "./memory/pages";
export { keepAdmitted } from "./memory/reads";
export { countSlots } from "./index/slot-counts";
export { execute } from "./command/execute";
export { runJobs } from "./job/resume";
export { expiringHashesIn } from "./expiry/field-timer";
export { expireDue, nextExpiry } from "./expiry/expire";
export { keepUp } from "./keep-up";
export { housekeep } from "./background";
export { setJsonSlices, setJsonWorkMax } from "./type/json/budgets";
export { checkValues } from "./value/check";
export { setQuota } from "./eviction/limits";
export { bytesIn } from "./eviction/pools";
export { plainCopyBytes } from "./compression/copies";
export { hasIdleWork, setCompressesWhileIdle } from "./compression/schedule";
export { compressWhileIdle } from "./background";
export { compressesToLoad } from "./snapshot/overdraft";
export { setBehind } from "./compression/serving";
export { compressedValues, savedBytes } from "./compression/value";
export { victimIdleSeconds } from "./eviction/victim-age";
export { hasGarbage, liveBytes, unsharedBytes, usedBytes } from "./eviction/usage";
export { areReadsUrgent, listedReads, setReplica } from "./eviction/shared-reads";
export { canFree } from "./eviction/victims";
export { pagesTouchedOutsideLoans, residentPages, touchPages } from "./memory/resident";
export { databaseBytesError, queueError } from "./eviction/check";
export { snapshotBytes } from "./snapshot/allowance";
export { releasePieces, walk } from "./snapshot/walk";
export { abandonLoad, firstLoad, loadBegin, loadFrame, loadLength, loadNext, loadSource } from "./job/load";

// A shard's memory in a partitioned cluster.
export { changedKeys } from "./bins/follow";
export { flushedImport, setFlushedImport } from "./bins/states";
export { isPartitioned, keysIn, keysInBin, ownsBin, requestsInBin } from "./bins/table";

// A locked shard's memory.
export { holdPart, nextUnanswered, queuePart, reviewParts } from "./cross-shard/holds";
export { loadPart, openPart } from "./cross-shard/load";
export { closePart, mayStartPart, pinsReads, runPart, serveCall } from "./cross-shard/run";
export { runShortPart } from "./cross-shard/short";
export { existsElsewhere, isUnsettled, nextExpiryOf } from "./watch/probe";
export { tagBytes } from "./tags/tag";
export { indexBytes } from "./search/commands";
export { stopIndexing } from "./search/indexer";
export { describeKey } from "./wait/describe";

// A shard's memory during a transaction or a script.
export * from "./unit/exports";

// The acceptor's memory.
export { sizeCode } from "./base/size-code";
export { begunBytes, recordParcels, routeRecords } from "./bins/frames";
export { setPartitioned } from "./bins/states";
export { listShards } from "./cross-shard/shards";
export { beginGauge, endGauge, stepGauge } from "./serial/gauge";
export {
  allowanceLeft, chargeCopies, chargedCopies, chargedGrowth, closeCharges, limitGrowth, limitGrowthIn,
  limitTolerance, mayChargeCopies, releaseCharges, valueBound, worstGrowth,
} from "./wire/account";
export { setLongLocks } from "./wire/long-locks";
export { setLeaderless } from "./wire/leaderless";
export { enterScript } from "./wire/known-scripts";
export { locateFrame, meetsLock, setRoutes } from "./wire/owners";
export { takeForwarded } from "./wire/forward";
export { routeParked } from "./wire/unpark";
export { setMonitored } from "./wire/monitor";
export { claimExternal, reservedBytes, reserveExternal } from "./wire/request";
export { frameResp } from "./wire/resp-framer";
export { beginScripts, frameBurst, peekScripts, scriptsEnd } from "./wire/burst-framer";
export { beginQueue, freeQueue, setMayBeFull } from "./wire/queue";
export { continuesUnits } from "./wire/units";
export { frameMemcached } from "./wire/memcached/framer";
export { areaNext, areaStart, cutArea, emptyArea } from "./wire/staging";
export { closeConnection, openConnection, recordOf, releaseRequest } from "./wire/connections";
export { hasDollar, listHashes, mayBlock } from "./wait/route";
export { gather } from "./wire/gather";
export { frameKeyCount } from "./wire/keys";
export {
  beginDivision, endDivision, fillShares, locateKeys, makeShares, shareFrame, turnsEnd, turnsOf,
} from "./wire/divide";
export { shardOfKey } from "./wire/sharding";

// The consensus thread's memory.
export { addSource, newRerouter, reroute, stoppedBatch, takeParcels } from "./wire/reroute";

// The RDB codec's memory.
export { codecArea } from "./snapshot/rdb/areas";
export {
  initCodec, setCodecAhead, codecConsumed, codecCrc, codecDigest, codecKeys, codecKeysInBin, codecVersion,
  countCodecBins,
} from "./snapshot/rdb/state";
export {
  addToCrc, amendCrc, countPart, digestLong, digestPiece, digestRecords, encodeAux, encodeCompressed, encodeLong,
  encodePart, encodeRecords, encodeWith, setDatabaseSize, setFragments,
} from "./snapshot/rdb/encode";
export { beginNodes, encodeNodes } from "./snapshot/rdb/encode-nodes";
export { fingerprintRecord } from "./snapshot/rdb/fingerprint";
export { recordKey } from "./snapshot/rdb/record";
export { roomEnd, setRoom } from "./snapshot/rdb/record-buffer";
export { keysSet, requestCount, writeRequests } from "./snapshot/rdb/request";
export {
  beginDecode, decode, expiredKeys, foundFirst, foundFirstBytes, foundSecond, foundSecondBytes, foundShard,
  missingBytes, passedValues,
} from "./snapshot/rdb/decode";

function initMemory(limitPages: u32, reservePages: u32, key0: u64, key1: u64): void {
  checkState();
  // A new memory is zero already, and a fill would make these pages resident.
  if (state().topPage != 0) memory.fill(LOCKS, 0, LOCKS_SIZE);
  memory.fill(STATE, 0, STATE_SIZE);
  initPages(limitPages, reservePages);
  initSlabs();
  const s = state();
  s.hashKey0 = key0;
  s.hashKey1 = key1;
}

/** Initialises or resets a memory as an empty shard. */
export function initShard(
  shard: u32, shards: u32, databases: u32, limitPages: u32, reservePages: u32, nowMs: f64, key0: u64, key1: u64,
): void {
  // CAS ids are never reused: an id from before the reset must not match a new item.
  const lastCas = state().lastCas;
  // Neither are those of compressed strings, which other shards may still have.
  const lastCompressedId = state().lastCompressedId;
  clearPageTable();
  initMemory(limitPages, reservePages, key0, key1);
  initDatabases(databases);
  initSample(shards);
  initEncodings();
  initWheels(<i64>nowMs);
  initAging(<u32>(<i64>nowMs / 1000));
  // A failure may have interrupted a cross-shard command, or a pipeline.
  setCurrentPart(0);
  forgetNames();
  const s = state();
  initCas(lastCas, <u64>nowMs);
  s.lastCompressedId = lastCompressedId;
  s.shard = shard;
  s.shards = shards;
  s.randomState = (key0 ^ rotl<u64>(key1, 32) ^ (<u64>shard << 17)) | 1;
  s.activeExpire = 1;
  s.nowMs = <i64>nowMs;
  s.victimsUsedAt = nowMs / 1000;
  s.measuredFrom = u32.MAX_VALUE;
  s.hotNext = 1;
  s.hotEvery = 1;
  s.hotRandom = <u32>key0 | 1;
  s.hotPaced = <i64>nowMs;
  s.hotHalved = <i64>nowMs;
}

/** Initialises the acceptor's memory. Returns false if the limit is too small. */
export function initAcceptor(
  shards: u32, connections: u32, readBytes: u32, limitPages: u32, key0: u64, key1: u64,
): bool {
  initMemory(limitPages, 0, key0, key1);
  const f = framer();
  f.protoMaxBulk = 512 * 1024 * 1024;
  f.maxArguments = 1024 * 1024;
  f.maxHeld = 1024 * 1024 * 1024;
  return initConnections(connections, readBytes) && initStaging(shards);
}

/** Sets the hash key. The shard must be empty. */
export function setHashKey(key0: u64, key1: u64): void {
  const s = state();
  s.hashKey0 = key0;
  s.hashKey1 = key1;
}

/** The two halves of that key. */
export function hashKeyLow(): u64 {
  return state().hashKey0;
}

export function hashKeyHigh(): u64 {
  return state().hashKey1;
}

/** Initialises a memory that serves only as a heap for `takeRoom`. */
export function initRooms(limitPages: u32): void {
  initMemory(limitPages, 0, 0, 0);
}

/** Allocates a buffer for the host; 0 if out of memory. `giveRoom` frees it. */
export function takeRoom(bytes: u32): usize {
  return allocateWork(bytes);
}

export function giveRoom(buffer: usize): void {
  free(buffer);
}

// Settings.
export function setActiveExpire(on: bool): void {
  state().activeExpire = <u32>on;
}

/** Makes `execute` return after every frame. */
export function setSingle(on: bool): void {
  state().single = <u32>on;
}

export function setFramerLimits(protoMaxBulk: u32, maxArguments: u32, maxHeld: u32): void {
  const f = framer();
  f.protoMaxBulk = protoMaxBulk;
  f.maxArguments = maxArguments;
  f.maxHeld = maxHeld;
}

/** Bytes that an item of memcached's protocols may take, as memcached counts them. */
export function setMemcachedItemMax(bytes: u32): void {
  framer().memcachedItemMax = bytes;
}

/**
 * Makes the framer return commands with any of these flags (COMMAND_...) as LOCAL_PAUSED; 0 for none. COMMAND_NEWER
 * spares the ids up to `lastAllowed`.
 */
export function setPaused(flags: u32, lastAllowed: u32): void {
  framer().lastAllowed = lastAllowed;
  framer().paused = flags;
}

/** Does the same for COMMAND_DENY_OOM in the databases with these bits. */
export function setFullDatabases(databases: u64): void {
  framer().fullDatabases = databases;
}

// Results of the last call.
export function consumed(): u32 {
  return state().consumed;
}

export function hasMore(): bool {
  return state().resumeFrame != 0;
}

export function wantsRescan(): bool {
  const s = state();
  return (s.rescan | s.running) != 0;
}

export function suspendedBatches(): u32 {
  return state().suspendedCount;
}

/** 1 while data is being changed: a thread that dies then leaves a shard that can't be trusted. */
export function isChanging(): bool {
  return state().changing != 0;
}

export function currentBatch(): u32 {
  return state().currentBatch;
}

export function recordsEnd(): u32 {
  return state().recordsEnd;
}

/** Discards the batch that was running when the thread died between two commands. */
export function abandonBatch(): void {
  const s = state();
  forgetSuspended(s.currentBatch);
  s.currentBatch = 0;
  s.resumeFrame = 0;
  s.startedJob = 0;
}

export function stoppedAt(): u32 {
  return framer().stoppedAt;
}

export function stoppedFrame(): u32 {
  return framer().stoppedFrame;
}

export function stoppedReason(): u32 {
  return framer().stoppedReason;
}

export function stoppedInHeap(): bool {
  return framer().stoppedInHeap != 0;
}

export function brokenReason(): u32 {
  return framer().brokenReason;
}

export function brokenByte(): u32 {
  return framer().brokenByte;
}

/** Number of the exchange that the last framer call opened. */
export function exchangeOpened(): u32 {
  return framer().exchange;
}

/** Whether that exchange contains writes. */
export function stagedWrites(): bool {
  return framer().written != 0;
}

/** Number of replies that the exchange expects. */
export function replyCount(): u32 {
  return framer().index;
}

/** The flags (COMMAND_...) of the requests that were split by key. */
export function splitFlags(): u32 {
  return framer().splitFlags;
}

export function touchedCount(): u32 {
  return framer().touchedCount;
}

export function touchedLow(): u32 {
  return <u32>framer().touched;
}

export function touchedHigh(): u32 {
  return <u32>(framer().touched >> 32);
}

export function readBuffer(): u32 {
  return framer().readBuffer;
}

export function endedJobs(): u32 {
  return state().endedJobs;
}

export function endedConnection(): u32 {
  return state().endedConnection;
}

export function endedMs(): u32 {
  return state().endedMs;
}

export function currentFrame(): u32 {
  return state().currentFrame;
}

// The snapshot that is being taken (snapshot/).
/** Whether a snapshot is open, or the last one still needs cleaning up. */
export function hasSnapshot(): bool {
  return (state().snapshotNumber | state().snapshotPhase | state().firstChunk | state().keptNodePages) != 0;
}

export function snapshotNumber(): u32 {
  return state().snapshotNumber;
}

/** The snapshot's outcome (SNAPSHOT_... in layout/snapshot.ts); 0 while it runs. */
export function snapshotEnd(): u32 {
  return state().snapshotEnd;
}

/** Keys that the walk visited but a lookup cannot find. If not 0, the shard's memory is corrupt. */
export function snapshotUnfound(): u32 {
  return state().snapshotUnfound;
}

/** Number of chunks filled so far. `firstPiece` is the oldest that is not yet freed. */
export function filledPieces(): u32 {
  return state().chunks;
}

export function firstPiece(): u32 {
  return state().firstChunk;
}

/** The most extra memory that the latest snapshot has used. */
export function snapshotPeak(): u32 {
  return state().chunkPeak;
}

// Statistics. Any thread may read them at any time.
export function usedPages(): u32 {
  return state().usedPages;
}

/** Size of the heap, including its free runs. */
export function heapPages(): u32 {
  return state().topPage - (HEAP >> PAGE_SHIFT);
}

export function volatileKeysIn(logical: u32): u32 {
  return visibleShare(logical, rootOf(physicalOf(logical)).volatileKeys);
}

/** Removed keys whose memory is not freed yet. Those of invalidated tags count as one. */
export function garbageKeys(): u32 {
  return state().garbageKeys + state().garbageValues + <u32>(state().sweptTag != 0);
}

/** For tests of recovery: dies as if in the middle of a change. */
export function trap(): void {
  state().changing = 1;
  unreachable();
}

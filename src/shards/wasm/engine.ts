/**
 * The TypeScript binding of the engine (engine/index.ts). An `Engine` is an instance of the Wasm module over one
 * memory. Several threads may have instances over the same memory, but only its owner (rings/shard-lock.ts) may call
 * functions that modify it.
 */

import { performance } from 'node:perf_hooks';
import { bufferOf, lacksMemory } from '../../base/system/growing-memory.js';
import type { DiskPort } from '../../disk/port.js';
import { FRAME_EXTERNALS, FRAME_JOIN, FRAME_SIZE } from '../../engine/layout/batch.js';
import { HEAP, PAGE, PAGES } from '../../engine/layout/memory.js';
import type { BudgetAccount } from '../../rings/budget.js';
import type { GrowthExports, GrowthImports } from './admission-exports.js';
import type { BinExports } from './bins.js';
import { type BudgetExports, budgetImports } from './budget.js';
import type { CodecExports } from './codec-exports.js';
import { copyBytes } from './copy.js';
import type { CrossShardExports, ShardLinks } from './cross-shard.js';
import { type DiskExports, diskImports } from './disk.js';
import { growTo, SPARE_BESIDE_DATA } from './memory.js';
import type { PlacementExports } from './placement.js';
import type { TransactionExports } from './transactions.js';
import type { UnitExports } from './units.js';
import { isSignal, type MayWake, type OnSignal, type WaitingExports } from './waiting.js';

/**
 * The module's exports. Addresses and sizes are unsigned but are returned signed, so apply `>>> 0`. Booleans are
 * returned as 0 or 1. Times are milliseconds since 1970.
 */
export interface EngineExports
  extends CrossShardExports,
    UnitExports,
    BudgetExports,
    DiskExports,
    CodecExports,
    PlacementExports,
    BinExports,
    WaitingExports,
    GrowthExports,
    TransactionExports {
  // Shard and acceptor memories.
  /** Address of a command's table entry, for the host to fill in. */
  commandEntry(id: number): number;
  /** Registers the entry written at `commandEntry(id)`. */
  defineCommand(id: number): void;
  /** Hashes the key at address `key` with this memory's hash key. */
  hashOf(key: number, length: number): bigint;
  /** The address of a snapshot record's key. */
  recordKey(record: number): number;
  /** First half of the hash key. */
  hashKeyLow(): bigint;
  /** Second half of the hash key. */
  hashKeyHigh(): bigint;
  /** Replaces the hash key. The memory must hold no keys. */
  setHashKey(key0: bigint, key1: bigint): void;
  /** Sets the feature level (commands/levels.ts). No log entry may be running. */
  setLevel(level: number): void;
  levelOfRdbType(type: number): number;
  /** How often the memory could not grow. It needs no lock. */
  refusedGrowths(): number;

  // Allocation for the host.
  /** Initializes a memory that serves only as a heap. */
  initRooms(limitPages: number): void;
  /** Allocates a block. Returns its address, or 0 if out of memory. */
  takeRoom(bytes: number): number;
  /** Frees a block. */
  giveRoom(room: number): void;
  /** Shortens the heap by the free pages at its end. */
  trimHeap(): void;

  // Shard: setup.
  /** Initializes the memory as an empty shard, discarding its data. */
  initShard(
    shard: number,
    shards: number,
    databases: number,
    limitPages: number,
    reservePages: number,
    nowMs: number,
    key0: bigint,
    key1: bigint,
  ): void;
  /** Sets the memory limits (in pages), eviction policy (POLICY_...), argument size limit and key event classes. */
  setEncodings(...limits: number[]): void;
  /** See engine/hot/measure.ts. */
  setMeasuring(largeRequest: number, largeReply: number, sampleRatio: number): void;
  configure(
    pages: number,
    target: number,
    reserve: number,
    policy: number,
    byFrequency: number,
    protoMaxBulk: number,
  ): void;
  /** Gives a database its own policy, and a limit unless that is 0. The next `configure` replaces all rules by these. */
  addDatabaseRule(database: number, policy: number, limit: number): void;
  /** Sets the bytes that a database with a limit may have in this shard. Needs no lock. */
  setQuota(database: number, bytes: number): void;
  /** Turns active expiry on or off. */
  setActiveExpire(on: number): void;
  /** Makes `execute` return after every frame, for timing. */
  setSingle(on: number): void;

  // Shard: execution.
  /**
   * Runs the batches up to `end`, writes reply records into the area, and returns their size. Stops early if the area
   * is full, a frame must be fetched first, or a batch from the log has to wait. See `consumed`.
   */
  execute(batches: number, end: number, area: number, areaEnd: number, nowMs: number): number;
  /** Address of the first batch that the last `execute` did not consume. */
  consumed(): number;
  /** Whether `execute` stopped inside a batch, which the next call resumes. */
  hasMore(): number;
  /** Address of the frame that is running or ran last; 0 if the last `execute` ran none. */
  currentFrame(): number;
  /** Runs one round of suspended batches. Returns the size of the reply records written. */
  runJobs(area: number, areaEnd: number, nowMs: number): number;
  /** Whether another `runJobs` could make progress. */
  wantsRescan(): number;
  /** Number of suspended batches. */
  suspendedBatches(): number;
  /** Number of jobs finished so far. */
  endedJobs(): number;
  /** Connection of the last finished job. */
  endedConnection(): number;
  /** Duration of the last finished job. */
  endedMs(): number;
  /** Frees expired keys for up to `budget` steps. Returns whether more are due. */
  expireDue(nowMs: number, budget: number): number;
  /** Unix milliseconds before which `expireDue` has nothing to do; Infinity if no key or field expires. */
  nextExpiry(): number;
  /** Runs one step of housekeeping. Returns false if there was nothing to do. */
  housekeep(): number;

  // Shard: the log.
  /** Sets whether data may be changed only by the log: 0, 1 or REPLICATED_IN_MEMORY. */
  setReplicated(on: number): void;
  /** Number of unfinished batches from the log. Later ones must wait for them. */
  suspendedLogged(): number;
  /** Number of commands from the log that ran out of memory. Nonzero means that this replica has diverged. */
  logFailures(): number;
  /** Makes all further commands on data fail, as they do after such a failure. Needs no lock. */
  refuseData(): void;
  setMark(index: number, timeMs: number, aheadMs: number, databases: number, stringMax: number): void;
  /** Frees expired and deleted data if the shard has grown. Marks in a commit ring do so by themselves. */
  keepUp(): void;
  /** Index of the last log entry that was started, or of the first one that counts in `logFailures`. */
  logIndex(): number;
  /** Time of the last log entry that was started. */
  logMs(): number;

  // Shard: fetching large requests (wasm/loader.ts).
  /** Suspends a batch until its frame of `bytes` bytes is copied in. Returns an entry, or 0 if out of memory. */
  loadBegin(batch: number, bytes: number): number;
  /** Destination address of the frame. */
  loadFrame(entry: number): number;
  /** Destination address of the next argument. 0: done or out of memory. LOAD_MORE: call again. */
  loadNext(entry: number): number;
  /** Address of the current argument's first chunk in the source memory. */
  loadSource(entry: number): number;
  /** Length of the current argument. */
  loadLength(entry: number): number;

  // Shard: recovery after a failure (lifecycle/supervisor.ts).
  /** Whether a write was in progress, in which case the data cannot be trusted. */
  isChanging(): number;
  /** Address of the batch that was running, or 0. */
  currentBatch(): number;
  /** End of the last complete reply record. */
  recordsEnd(): number;
  /** Drops the batch that was running. */
  abandonBatch(): void;
  /** The oldest batch that is still being fetched, or 0. */
  firstLoad(): number;
  /** Drops such a batch and frees its memory. */
  abandonLoad(batch: number): void;

  // Shard: snapshots (src/shards/shard-walker.ts).
  /** Whether a snapshot is in progress or needs cleaning up. */
  hasSnapshot(): number;
  /** Number of the current snapshot, or 0. */
  snapshotNumber(): number;
  /** The snapshot's final status (SNAPSHOT_...), or 0 while it runs. */
  snapshotEnd(): number;
  /** Number of walked keys that a lookup by name misses. Nonzero means that the memory is corrupt. */
  snapshotUnfound(): number;
  /** Extra memory that the snapshot uses now. */
  snapshotBytes(): number;
  /** Peak extra memory of the latest snapshot. */
  snapshotPeak(): number;
  /** Number of chunks filled so far. */
  filledPieces(): number;
  /** Address of the oldest chunk that has not been freed. */
  firstPiece(): number;
  /** Releases one of the first `count` chunks, which have been read. Returns false if none is left. */
  releasePieces(count: number): number;
  /** Runs one step of the index walk. Returns false if it is done or too many chunks are unread. */
  walk(): number;

  // Shard: statistics. These need no ownership.
  /** Bytes in allocated blocks. */
  usedBytes(): number;
  /** Heap pages in use. */
  usedPages(): number;
  /** Size of the heap, including its free runs. */
  heapPages(): number;
  /** With a log: the bytes of data that fit since the system has refused more memory, or else Infinity. */
  committedCapacity(): number;
  /** Bytes of a logical database's keys, values and index. */
  bytesIn(database: number): number;
  /** Number of keys in a logical database. */
  keysIn(database: number): number;
  /** Number of keys with an expiry in a logical database. */
  volatileKeysIn(database: number): number;
  expiringHashesIn(database: number): number;
  /** Number of flushed keys that have yet to be freed. */
  garbageKeys(): number;
  tagBytes(): number;
  /** The memory of the search indexes. */
  indexBytes(): number;
  /** With a log: whether search indexes must not grow. It needs no lock. */
  stopIndexing(stops: boolean): void;

  // Shard: for tests.
  /** Asserts the invariants of all values. Returns the number of nodes in use. */
  checkValues(): number;
  /** Replaces the budget of a JSON command, in an engine with assertions. */
  setJsonWorkMax(units: number): void;
  /** Likewise, the work after which it becomes a job, and that of each step. */
  setJsonSlices(atOnce: number, perStep: number): void;
  /** Error of an eviction queue's byte count. NaN if items are not where the policy requires. */
  queueError(isMain: number): number;
  /** Error of the databases' byte counts. */
  databaseBytesError(): number;
  /** Traps as if in the middle of a write. */
  trap(): never;

  // Acceptor: setup and connections.
  /** Initializes the memory as the acceptor's. Returns false if `limitPages` is too small. */
  initAcceptor(
    shards: number,
    connections: number,
    readBytes: number,
    limitPages: number,
    key0: bigint,
    key1: bigint,
  ): number;
  /** Limits an argument's size, a request's argument count, and the bytes buffered for a connection. */
  setFramerLimits(protoMaxBulk: number, maxArguments: number, maxHeld: number): void;
  /** Limits the size of a memcached item, counted as memcached does. */
  setMemcachedItemMax(bytes: number): void;
  /** Makes the framer stop with LOCAL_PAUSED at commands that have one of these COMMAND_... flags. */
  setPaused(flags: number, lastAllowed: number): void;
  /** Also holds back COMMAND_DENY_OOM in the databases with these bits. */
  setFullDatabases(databases: bigint): void;
  /** Makes the framer call `onMonitored` with each request that it sends to shards. */
  setMonitored(on: boolean): void;
  /** Address of the buffer that the framers read from. */
  readBuffer(): number;
  /** Initializes a connection's record with CONN_... flags. */
  openConnection(id: number, flags: number): void;
  /** Frees the memory that a closed connection still holds. */
  closeConnection(id: number): void;
  /** Address of a connection's record (engine/layout/connection.ts). */
  recordOf(id: number): number;

  // Acceptor: framing. The getters describe the last call of a framer.
  /** Frames and stages a range of the read buffer. `connection` is `recordOf(id)`. Returns FRAMED_... */
  frameResp(connection: number, id: number, start: number, end: number, replies: number): number;
  /** Like `frameResp`, for memcached's protocols. */
  frameMemcached(connection: number, id: number, start: number, end: number, replies: number): number;
  /** Makes space for the next bytes of a long argument (engine/wire/request.ts). Returns its address, or 0. */
  claimExternal(connection: number, arrived: number): number;
  reserveExternal(connection: number, expected: number): number;
  reservedBytes(connection: number): number;
  /** Address at which to resume, unless the result was FRAMED_ALL. */
  stoppedAt(): number;
  /** Address of the frame that the host must handle. */
  stoppedFrame(): number;
  /** Why the host must handle it (LOCAL_...). */
  stoppedReason(): number;
  /** Whether the host must free that frame with `releaseRequest`. */
  stoppedInHeap(): number;
  /** Frees a heap-allocated frame and the chunks of its arguments. */
  releaseRequest(frame: number): void;
  /** The kind of protocol error (BROKEN_...). */
  brokenReason(): number;
  /** The unexpected byte, for the error message. */
  brokenByte(): number;
  /** Number of the exchange that was opened. */
  exchangeOpened(): number;
  /** Whether the exchange contains a write. */
  stagedWrites(): number;
  /** Number of replies that the exchange expects. */
  replyCount(): number;
  /** The flags (COMMAND_...) of the requests that were split by key. */
  splitFlags(): number;
  /** Number of shards that got frames. */
  touchedCount(): number;
  /** Bit mask of those shards, for shards 0 to 31. */
  touchedLow(): number;
  /** Bit mask of those shards, for shards 32 to 63. */
  touchedHigh(): number;

  // Acceptor: staging areas and replies.
  /** The shard that owns the key at address `key`. */
  shardOfKey(key: number, length: number): number;
  /** Start of a shard's staging area. */
  areaStart(shard: number): number;
  /** End of the batches staged for a shard. */
  areaNext(shard: number): number;
  /** Drops a shard's staged batches after `end`. */
  cutArea(shard: number, end: number): void;
  /** Drops all of a shard's staged batches. */
  emptyArea(shard: number): void;
  /** Merges the replies of `shards` shards into `to`, which needs 32 spare bytes. Returns the end address. */
  gather(list: number, shards: number, to: number): number;

  // Acceptor: dividing a request with very many keys into one frame per shard (engine/wire/divide.ts).
  /** Starts a division. Returns its handle, or 0 if out of memory. */
  beginDivision(frame: number): number;
  /** Finds the shards of the next keys. Returns true when all are done. */
  locateKeys(division: number): number;
  /** Allocates the shards' frames. Returns false, with none allocated, if out of memory. */
  makeShares(division: number): number;
  /** Copies the next keys into their shards' frames. Returns true when all are done. */
  fillShares(division: number): number;
  /** A shard's frame, or 0 if it has none. The caller must free it. */
  shareFrame(division: number, shard: number): number;
  /** Start of the list of the keys' shards. Valid until `endDivision`. */
  turnsOf(division: number): number;
  /** End of that list. */
  turnsEnd(division: number): number;
  /** Frees the division. */
  endDivision(division: number): void;
}

/** The two 64-bit halves of the hash function's secret key. */
export type HashKey = readonly [bigint, bigint];

/**
 * Receives an enabled key event (NOTE_...). `database` is the logical number. The bytes at `key` are valid only during
 * the call. `connection` sent the command, or is 0 if no client did.
 */
export type OnNote = (event: number, database: number, key: number, keyBytes: number, connection: number) => void;

const micros = (): number => performance.now() * 1000;

/** Views of a memory from its first byte on. */
export interface Views {
  readonly bytes: Uint8Array;
  readonly words: Int32Array;
  readonly unsigned: Uint32Array;
  readonly halves: Uint16Array;
  readonly view: DataView;
}

/** Its own views grow with the memory, which makes them slower than those of `low` (base/system/growing-memory.ts). */
export class Engine implements Views {
  readonly #module: WebAssembly.Module;
  #lowBytes = HEAP;
  readonly #followers: (() => void)[] = [];
  readonly account: BudgetAccount | undefined;
  /** Set for a shard with a disk cache. */
  readonly disk: DiskPort | undefined;
  // `use` replaces these together when the engine moves to a new memory.
  memory!: WebAssembly.Memory;
  exports!: EngineExports;
  bytes!: Uint8Array;
  words!: Int32Array;
  unsigned!: Uint32Array;
  halves!: Uint16Array;
  view!: DataView;
  /** The areas before the page table, for conversions from and to strings. */
  fixed!: Buffer;
  /**
   * Fast views of the areas before the heap. In the acceptor's memory they also have the connections' records, the read
   * buffer and the staging areas. Any other address may be beyond their end.
   */
  low!: Views;
  onNote: OnNote | undefined;
  /** Without it, signals are notes like others. */
  onSignal: OnSignal | undefined;
  /** Takes the place of both during a transaction or a script. */
  onUnitNote: OnNote | undefined;
  onMonitored: ((connection: number, frame: number) => void) | undefined;
  mayWake: MayWake | undefined;
  /** See engine/lost-write.ts. It is called from inside a command. */
  onLostWrite: (() => void) | undefined;
  /** Set on the acceptor's engine before `limitGrowth` turns charging on. */
  growth: GrowthImports | undefined;
  /** Set while the shard is locked. */
  links: ShardLinks | undefined;

  constructor(module: WebAssembly.Module, memory: WebAssembly.Memory, account?: BudgetAccount, disk?: DiskPort) {
    this.#module = module;
    this.account = account;
    this.disk = disk;
    this.use(memory);
  }

  /** Switches to `memory`. Callers must recreate anything derived from the old views that does not `follow`. */
  use(memory: WebAssembly.Memory): void {
    this.memory = memory;
    const note: OnNote = (event, database, key, keyBytes, connection) =>
      this.onSignal !== undefined && this.onUnitNote === undefined && isSignal(event)
        ? this.onSignal(event, this.view, key)
        : (this.onUnitNote ?? this.onNote)?.(event, database, key >>> 0, keyBytes >>> 0, connection >>> 0);
    const callShard: ShardLinks['callShard'] = (shard, task, a, b, c) =>
      (this.links as ShardLinks).callShard(shard, task, a, b, c);
    const copyFrom = (to: number, shard: number, from: number, bytes: number): void =>
      (this.links as ShardLinks).copyFrom(this, to, shard, from, bytes);
    const copyWithin = (to: number, from: number, bytes: number): void =>
      copyBytes(this.bytes, to >>> 0, this.bytes, from >>> 0, bytes);
    const monitor = (connection: number, frame: number): void => this.onMonitored?.(connection, frame >>> 0);
    const mayWake: MayWake = (connection, command, low, high) =>
      this.mayWake?.(connection, command, low, high) === true;
    const callbacks = { abort: failAssertion, note, monitor, mayWake, callShard, copyFrom, copyWithin, micros };
    const growth: GrowthImports = {
      storedSize: (shard, keyHash) => (this.growth as GrowthImports).storedSize(shard, keyHash),
      bytesInFlight: () => (this.growth as GrowthImports).bytesInFlight(),
    };
    const lostWrite = (): void => this.onLostWrite?.();
    const buffer = bufferOf(memory);
    const env = {
      memory,
      addressPages: buffer.maxByteLength / PAGE,
      commitPages: (pages: number, isShard: number): boolean =>
        growTo(memory, pages * PAGE, isShard === 0 ? undefined : SPARE_BESIDE_DATA),
      lacksMemory,
      lostWrite,
      ...callbacks,
      ...growth,
      ...budgetImports(this.account),
      ...diskImports(this, this.disk),
    };
    const instance = new WebAssembly.Instance(this.#module, { env });
    this.exports = instance.exports as unknown as EngineExports;
    this.bytes = new Uint8Array(buffer);
    this.words = new Int32Array(buffer);
    this.unsigned = new Uint32Array(buffer);
    this.view = new DataView(buffer);
    this.halves = new Uint16Array(buffer);
    this.fixed = Buffer.from(buffer, 0, PAGES);
    this.low = fixedViews(buffer, Math.min(this.#lowBytes, buffer.byteLength));
    for (const attach of this.#followers) attach();
  }

  /** Calls `attach` now and after each `use`. An object that keeps a view must, and is kept as long as the engine. */
  follow(attach: () => void): void {
    this.#followers.push(attach);
    attach();
  }

  /** Extends `low` to the memory's present size. */
  extendLow(): void {
    this.#lowBytes = this.bytes.length;
    this.use(this.memory);
  }

  /** The fastest views that have the addresses before `end`. */
  viewsUpTo(end: number): Views {
    return end <= this.low.bytes.length ? this.low : this;
  }

  /** The fastest view that has all arguments of the frame at this address. */
  bytesOfFrame(frame: number): Uint8Array {
    const isWhole = (this.wordAt(frame + FRAME_JOIN) & FRAME_EXTERNALS) === 0;
    return isWhole ? this.viewsUpTo(frame + (this.wordAt(frame + FRAME_SIZE) >>> 0)).bytes : this.bytes;
  }

  /** The 32-bit word at any aligned address, at the speed of `low` if that has it. */
  wordAt(address: number): number {
    return (this.low.words[address >>> 2] ?? this.words[address >>> 2]) as number;
  }

  get hashKey(): HashKey {
    return [this.exports.hashKeyLow(), this.exports.hashKeyHigh()];
  }
}

function fixedViews(buffer: SharedArrayBuffer, length: number): Views {
  return {
    bytes: new Uint8Array(buffer, 0, length),
    words: new Int32Array(buffer, 0, length / 4),
    unsigned: new Uint32Array(buffer, 0, length / 4),
    halves: new Uint16Array(buffer, 0, length / 2),
    view: new DataView(buffer, 0, length),
  };
}

/** Only the checked build of the engine has assertions. */
function failAssertion(_message: number, _file: number, line: number, column: number): never {
  throw new WebAssembly.RuntimeError(`engine assertion failed at ${line}:${column}`);
}

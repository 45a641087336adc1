/**
 * The door to the engine: the only code that knows how the Wasm module is called. `Engine` is an instance of the module
 * over one memory; several threads may each have an instance over the same memory, but only the one that owns the
 * memory (ring/ownership.ts) may call what changes it.
 */
import { type EncodedCommand, encodeTable } from '../commands/encode.js';
import { encodeTexts } from '../commands/texts.js';
import { MEMORY_PAGES, TEXTS } from '../engine/layout/memory.js';

/** What the module exports (engine/index.ts). Addresses and sizes are unsigned; times are milliseconds since 1970. */
export interface EngineExports {
  commandEntry(id: number): number;
  defineCommand(id: number): void;
  hashOf(key: number, length: number): bigint;
  shardOfKey(key: number, length: number): number;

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
  execute(batches: number, end: number, area: number, areaEnd: number, nowMs: number): number;
  runJobs(area: number, areaEnd: number, nowMs: number): number;
  expireDue(nowMs: number, budget: number): number;
  housekeep(): number;
  queueError(isMain: number): number;
  loadBegin(batch: number, bytes: number): number;
  loadFrame(entry: number): number;
  loadNext(entry: number): number;
  loadSource(entry: number): number;
  loadLength(entry: number): number;
  firstLoad(): number;
  abandonLoad(batch: number): void;

  initAcceptor(
    shards: number,
    connections: number,
    readBytes: number,
    limitPages: number,
    key0: bigint,
    key1: bigint,
  ): number;
  frameResp(connection: number, id: number, start: number, end: number): number;
  frameMemcached(connection: number, id: number, start: number, end: number): number;
  areaStart(shard: number): number;
  areaNext(shard: number): number;
  cutArea(shard: number, end: number): void;
  emptyArea(shard: number): void;
  stagedWrites(): number;
  openConnection(id: number, flags: number): void;
  closeConnection(id: number): void;
  recordOf(id: number): number;
  releaseRequest(frame: number): void;
  gather(list: number, shards: number, to: number): number;
  beginDivision(frame: number): number;
  locateKeys(division: number): number;
  makeShares(division: number): number;
  fillShares(division: number): number;
  shareFrame(division: number, shard: number): number;
  turnsOf(division: number): number;
  turnsEnd(division: number): number;
  endDivision(division: number): void;

  initRooms(limitPages: number): void;
  takeRoom(bytes: number): number;
  giveRoom(room: number): void;

  initCodec(): void;
  setCodecAhead(ms: number): void;
  codecConsumed(): number;
  codecCrc(): bigint;
  codecDigest(): bigint;
  codecKeys(): number;
  addToCrc(at: number, length: number): void;
  setDatabaseSize(database: number, keys: number, volatile: number): void;
  encodeAux(name: number, nameBytes: number, value: number, valueBytes: number, to: number): number;
  encodeRecords(from: number, end: number, to: number): number;
  encodeWith(record: number, value: number, to: number): number;
  encodeLong(record: number, to: number): number;
  digestRecords(from: number, end: number): void;
  digestLong(record: number): void;
  digestPiece(at: number, length: number, isLast: number): void;
  beginDecode(shards: number, databases: number, now: number, isValkey: boolean): void;
  decode(from: number, end: number): number;
  setRoom(shard: number, from: number, end: number): void;
  roomEnd(shard: number): number;
  passedValues(type: number): number;
  expiredKeys(): number;
  missingBytes(): number;
  writeRequests(from: number, end: number, to: number, now: number, value: number): number;
  requestCount(): number;
  keysSet(): number;
  foundFirst(): number;
  foundFirstBytes(): number;
  foundSecond(): number;
  foundSecondBytes(): number;
  foundShard(): number;

  configure(
    pages: number,
    target: number,
    reserve: number,
    policy: number,
    byFrequency: number,
    protoMaxBulk: number,
    notify: number,
  ): void;
  setActiveExpire(on: number): void;
  setReplicated(on: number): void;
  hashKeyLow(): bigint;
  hashKeyHigh(): bigint;
  setHashKey(key0: bigint, key1: bigint): void;
  suspendedLogged(): number;
  logFailures(): number;
  logMs(): number;
  setSingle(on: number): void;
  setPaused(flags: number): void;
  setFramerLimits(protoMaxBulk: number, maxArguments: number, maxHeld: number): void;

  setMemcachedItemMax(bytes: number): void;

  consumed(): number;
  hasMore(): number;
  wantsRescan(): number;
  suspendedBatches(): number;
  isChanging(): number;
  currentBatch(): number;
  recordsEnd(): number;
  abandonBatch(): void;
  stoppedAt(): number;
  stoppedFrame(): number;
  stoppedReason(): number;
  stoppedInHeap(): number;
  brokenReason(): number;
  brokenByte(): number;
  exchangeOpened(): number;
  replyCount(): number;
  hasArrays(): number;
  touchedCount(): number;
  touchedLow(): number;
  touchedHigh(): number;
  readBuffer(): number;

  hasSnapshot(): number;
  snapshotNumber(): number;
  snapshotEnd(): number;
  snapshotUnfound(): number;
  snapshotBytes(): number;
  snapshotPeak(): number;
  filledPieces(): number;
  firstPiece(): number;
  releasePieces(count: number): void;
  walk(): number;

  endedJobs(): number;
  endedConnection(): number;
  endedMs(): number;
  currentFrame(): number;

  usedBytes(): number;
  usedPages(): number;
  touchedPages(): number;
  keysIn(database: number): number;
  volatileKeysIn(database: number): number;
  garbageKeys(): number;
  trap(): never;
}

/** Two 64-bit halves of the key that keys are hashed with. */
export type HashKey = readonly [bigint, bigint];

/**
 * Told what becomes of a key (NOTE_...), when that is wanted: its logical database, where its bytes are until this
 * returns, and whose command it was (0: nobody's).
 */
export type OnNote = (event: number, database: number, key: number, keyBytes: number, connection: number) => void;
/** The same in every memory of the process. */
let tables: { readonly commands: readonly EncodedCommand[]; readonly texts: Uint8Array } | undefined;

export class Engine {
  readonly #module: WebAssembly.Module;
  // These change together, and only when all that the engine has goes to another memory.
  memory!: WebAssembly.Memory;
  exports!: EngineExports;
  bytes!: Uint8Array;
  words!: Int32Array;
  unsigned!: Uint32Array;
  halves!: Uint16Array;
  onNote: OnNote | undefined;

  constructor(module: WebAssembly.Module, memory: WebAssembly.Memory) {
    this.#module = module;
    this.use(memory);
  }

  /** Works on this memory from now on. Views of the old one, and what was made of them, have to be made anew. */
  use(memory: WebAssembly.Memory): void {
    this.memory = memory;
    const note: OnNote = (event, database, key, keyBytes, connection) =>
      this.onNote?.(event, database, key >>> 0, keyBytes >>> 0, connection >>> 0);
    const instance = new WebAssembly.Instance(this.#module, { env: { memory, abort: failAssertion, note } });
    this.exports = instance.exports as unknown as EngineExports;
    // A memory has its full size from the beginning, so these never go stale.
    this.bytes = new Uint8Array(memory.buffer);
    this.words = new Int32Array(memory.buffer);
    this.unsigned = new Uint32Array(memory.buffer);
    this.halves = new Uint16Array(memory.buffer);
  }

  /** What keys are hashed with in this memory. */
  get hashKey(): HashKey {
    return [this.exports.hashKeyLow(), this.exports.hashKeyHigh()];
  }

  /** Writes the command table and the constant replies: once a memory, before anything else but the initialisation. */
  writeTables(): void {
    tables ??= { commands: encodeTable(), texts: encodeTexts() };
    for (const { id, bytes } of tables.commands) {
      this.bytes.set(bytes, this.exports.commandEntry(id) >>> 0);
      this.exports.defineCommand(id);
    }
    this.bytes.set(tables.texts, TEXTS);
  }
}

/** Reserves a memory of 4 GiB; what is not touched costs nothing. Throws a RangeError when there is no room for it. */
export function reserveMemory(): WebAssembly.Memory {
  return new WebAssembly.Memory({ initial: MEMORY_PAGES, maximum: MEMORY_PAGES, shared: true });
}

/** Only the checked build of the engine has assertions. */
function failAssertion(_message: number, _file: number, line: number, column: number): never {
  throw new Error(`engine assertion failed at ${line}:${column}`);
}

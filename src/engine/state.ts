/** The engine's persistent state and fixed tables, in the STATE area of its memory. */
import { BINS } from "./layout/bins";
import { STATE, STATE_SIZE, USED_BYTES } from "./layout/memory";
import { DATABASES_MAX } from "./layout/placement";

/**
 * The engine's roots, at a fixed address. A module can be instantiated several times over one memory (the
 * acceptor and the shard's thread both run this code on a shard), so whatever must survive a call lives here and
 * never in a module variable.
 */
@unmanaged
export class State {
  /** Heap pages that data may use; see memory/pages.ts. */
  limitPages: u32;
  /** Extra pages beyond the limit, for work in progress (replies, suspended requests). */
  reservePages: u32;
  usedPages: u32;
  /** The budget of all shards. Housekeeping evicts and compacts while this shard alone exceeds it. */
  targetPages: u32;
  /** First page that was never handed out. */
  topPage: u32;
  /** Bytes handed out to live blocks. */
  usedBytes: u64;
  peakBytes: u64;

  /** memory/commit.ts: the heap has grown into its headroom, the long area holds a value, and the system's refusals. */
  lacksHeadroom: bool;
  usesLongArea: bool;
  refusedGrowths: u32;

  /** keyspace/aging.ts: the first second with a fine use stamp, the same after the current sweep, and its position. */
  fineFrom: u32;
  nextFineFrom: u32;
  agedDatabase: u32;
  agedPrefix: u32;

  /** eviction/budget.ts: whether pages come from a shared budget, and what has changed since the last report. */
  sharesBudget: bool;
  mustReport: bool;
  reportedVolatile: bool;
  /** Compaction has failed since the budget was last met: the remaining nodes cannot be moved. */
  hasFixedNodes: bool;
  /** Index pages made for keys that a snapshot announced but that are not here. They are not charged to the budget. */
  presizedPages: u32;
  reportedBytes: u64;
  /** eviction/victim-age.ts: seconds since 1970. */
  victimsUsedAt: f64;

  /** Key of the keyed hash (index/hash.ts). */
  hashKey0: u64;
  hashKey1: u64;

  /** Milliseconds since 1970, of the command being executed. */
  nowMs: i64;
  /** The clock at the last housekeeping. With a log, `nowMs` is then that of the last entry, which may be long ago. */
  tickMs: i64;
  /** This shard's number and how many there are. */
  shard: u32;
  shards: u32;
  /** The `databases` option. Commands ask `databaseLimit` (command/logged.ts). */
  databases: u32;
  /** 1 if keys are counted by slot (index/slot-counts.ts). */
  countsSlots: u32;

  /** 1 while a command that changes data is half done: a thread that dies then leaves a shard that can't be trusted. */
  changing: u32;
  /** snapshot/copy-on-write.ts: IDLE, SAVING or MARKING, and the mark of items that need no saving. */
  snapshotPhase: u32;
  snapshotMark: u32;
  /** POLICY_BY_MODIFICATION if any eviction policy has it, or 0. */
  byModification: u32;
  /** unit/: 1 while changes go into the undo journal; a unit's overdraft, or 0 outside units; it has an open call. */
  journaling: u32;
  unitPages: u32;
  hasCall: bool;
  /** A full journal is given up, and its script goes on (unit/undo.ts). */
  dropsJournal: bool;
  /** The bytes that the unit may evict for lack of addresses. */
  unitEvictable: u32;
  /** The pages by which a unit, or lowering the limit, has left the limit exceeded. Working memory begins above them. */
  excessPages: u32;
  /** memory/margin.ts */
  marginPages: u32;
  /** memory/largest.ts */
  largestBytes: u32;
  largestSharedBytes: u32;
  /** memory/lent.ts */
  lentPages: u32;
  /** `usedBytes` before the running step of a JSON command or a search, or 0 (type/json/loan.ts, search/loan.ts). */
  bytesBeforeLoan: u32;
  /** The working memory of paused JSON commands, and the one that may have much (type/json/steps/coroutine.ts). */
  exemptBytes: u32;
  /** search/loan.ts: the pages that are lent to searches, and how many of those have borrowed. */
  searchPages: u32;
  borrowingSearches: u32;
  largeBorrower: usize;
  /** memory/resident.ts */
  pagesTouchedOutsideLoans: u32;
  /** The batch and the frame in execution, for the supervisor of a dead shard. */
  currentBatch: u32;
  currentFrame: u32;
  /** End of the last complete reply record. */
  recordsEnd: u32;

  randomState: u64;

  /** A bit for each logical database with its own pool, and with a limit; the same from the next `setPolicy` on. */
  ownPools: u64;
  limitedDatabases: u64;
  nextOwnPools: u64;
  nextLimitedDatabases: u64;
  /** eviction/: whether any pool evicts, the items in all queues, the ghosts, and adoption. */
  evicts: bool;
  queuedItems: u32;
  /** The most queued items since `shrinkQueues`. */
  mostQueued: u32;
  /** 0 or ERA; flips when the queues are emptied. */
  era: u32;
  ghostTable: u32;
  ghostBuckets: u32;
  hasGhosts: bool;
  smallGhosts: u32;
  mainGhosts: u32;
  adoptDatabase: u32;
  adoptPrefix: u32;
  adopting: u32;
  /** eviction/shared-reads.ts: whether reads are listed, their records, and what was evicted since the last were taken. */
  sharesReads: bool;
  listedReads: u32;
  evictedBytes: u64;
  /** Another node chooses the victims, or the log is being replayed. */
  isFollower: bool;

  /** keyspace/flush.ts: the flushed database being freed and the progress in it; totals for all flushed databases. */
  sweptDatabase: u32;
  sweptPrefix: u32;
  sweptDone: u32;
  garbageDatabases: u32;
  garbageKeys: u32;
  /** memory/node.ts: head of the list of nodes without references. */
  garbageNodes: u32;
  /** Values of removed keys that have joined that list since it was last empty. */
  garbageValues: u32;
  /** For other threads: the list is not empty, or only while a node's children have yet to join it. */
  hasGarbageNodes: bool;
  /** A node has been allocated at some time. */
  hasNodes: bool;
  /** Fields have expired since compaction last failed to make space. */
  hasFieldGaps: bool;

  /** command/execute.ts: where the last call stopped, and where to resume a batch that filled the reply area. */
  consumed: u32;
  resumeFrame: u32;
  resumeCount: u32;

  /** job/suspended.ts: suspended batches in order of arrival, and the job that the current command has become. */
  suspendedHead: u32;
  suspendedTail: u32;
  suspendedCount: u32;
  /** Entries in the filter at LOCKS; 0 lets every command skip the look-up. */
  heldKeys: u32;
  /** A bit for each part of that filter whose counters may not all be zero. */
  usedFilterParts: u32;
  /** job/filter.ts: how many of those are connections, whether every key is held, and the job that holds the shard. */
  heldConnections: u32;
  /** Some of the keys are held only against writes. */
  hasHeldReads: bool;
  holdsEveryKey: bool;
  exclusiveJob: usize;
  /** A bit for each length of the key prefixes that SORTs hold, and whether one of those has begun. */
  heldPrefixes: u32;
  readsPatterns: bool;
  /** A command over several shards is unfinished here, so a flush must wait. */
  holdsFlushes: bool;
  /** job/held-tables.ts: whether a command with a table has begun, and the first table. */
  isPuttingMany: bool;
  heldTables: usize;
  startedJob: u32;
  /** Work has finished or been suspended, so waiting batches must be checked again. */
  rescan: u32;
  /** A job has steps left to run. */
  running: u32;
  /** Head of the queue of many-key jobs (job/many-keys.ts). */
  firstEachKeyJob: u32;

  /** 1: `execute` returns after every frame. */
  single: u32;
  /** Number of finished jobs, and the last one's connection and duration in milliseconds. */
  endedJobs: u32;
  endedConnection: u32;
  endedMs: u32;

  /** Settings that CONFIG SET can change. */
  protoMaxBulk: u32;
  activeExpire: u32;
  /** Limits of the compact encodings (layout/encoding.ts). They may differ between replicas. */
  hashListpackEntries: u32;
  hashListpackValue: u32;
  setIntsetEntries: u32;
  setListpackEntries: u32;
  setListpackValue: u32;
  zsetListpackEntries: u32;
  zsetListpackValue: u32;
  listListpackSize: i32;
  hllSparseBytes: u32;
  streamNodeEntries: u32;

  /** The feature level (level.ts); 0: no limit. */
  level: u32;

  /** The last CAS id assigned (keyspace/extension.ts). */
  lastCas: u64;
  /** What `lastCas` began with. */
  firstCas: u64;

  /** command/logged.ts: not 0 when changes come from a log only; time and version of the entry that is being run. */
  replicated: u32;
  logMs: i64;
  /** Milliseconds by which `logMs` is ahead of the wall clock. */
  logAhead: f32;
  logVersion: u64;
  /** The `databases` option of the node that wrote the entry. */
  logDatabases: u32;
  /** Its `proto-max-bulk-len`, or 0 if the entry does not say. */
  logStringMax: u32;
  /** unit/dry-run.ts: the mark before the run, and the page count at which its journal is full; 0 outside a run. */
  savedMs: i64;
  savedVersion: u64;
  savedAhead: f32;
  savedDatabases: u32;
  savedStringMax: u32;
  dryRunPages: u32;
  /** Suspended log batches, and log commands that ran out of memory. */
  suspendedLogged: u32;
  logFailures: u32;
  /** lost-write.ts */
  refusesData: bool;
  /** The index of the entry that is being run. After a failure it stays that of the failed one. */
  logIndex: u64;
  /** keep-up.ts: above this many pages in use, dead data is freed before the next entry. */
  livePeakPages: u32;
  /** memory/reads.ts, memory/largest.ts */
  admittedPages: u32;
  largestRunBytes: u32;

  /** hot/: frames until the next sample, sampling interval, samples in this period, generator state, period start. */
  hotNext: u32;
  hotEvery: u32;
  hotSamples: u32;
  hotRandom: u32;
  hotPaced: i64;
  /** When the counts were last halved, the milliseconds they then covered, and their total. */
  hotHalved: i64;
  hotTimeWindow: f64;
  hotTotal: f64;
  /** hot/measure.ts: see `setMeasuring`; and the size of a frame with its reply from which a command may be large. */
  largeRequest: u32;
  largeReply: u32;
  sampleRatio: u32;
  measuredFrom: u32;

  /** snapshot/copy-on-write.ts: the snapshot's number (0 for none), and the time of its cut in Unix milliseconds. */
  snapshotNumber: u32;
  snapshotMs: i64;
  /** The outcome (SNAPSHOT_... in layout/snapshot.ts); 0 while it runs. */
  snapshotEnd: u32;
  /** Items that the walk visited but a lookup cannot find (snapshot/findable.ts). */
  snapshotUnfound: u32;
  /** snapshot/walk.ts: the next physical database, hash prefix and bucket, and `indexShape` at the last step. */
  walkDatabase: u32;
  walkPrefix: u32;
  walkBucket: u32;
  walkShape: u32;
  /** Counts the segments that were split or merged (index/table.ts). */
  indexShape: u32;
  /** snapshot/chunks.ts: the chunk being filled, the queue of full ones, and the number filled so far. */
  openChunk: u32;
  firstChunk: u32;
  lastChunk: u32;
  chunks: u32;
  freedChunks: u32;
  /** Byte limit for chunks, bytes of unread chunks, peak usage, and bytes of blobs kept only for the snapshot. */
  chunkLimit: u32;
  chunkBytes: u32;
  chunkPeak: u32;
  keptBytes: u32;
  /** Bytes of blobs that the walk has pinned, and that all other owners have dropped since. */
  orphanBytes: u32;
  /** Bytes of blobs and nodes that chunks refer to. They are part of the writer's backlog. */
  referredBytes: u64;
  /** Pages by which the memory limits are raised for the snapshot. */
  snapshotPages: u32;
  /** `chunkLimit` does not apply while fewer pages than this are in use. */
  snapshotCeiling: u32;
  /** snapshot/allowance.ts: bytes of the tries that chunks refer to, and the growth of node bytes that no item owns. */
  pinnedBytes: i64;
  unownedBytes: i64;
  /** The part of `pinnedBytes` that has been released, but may still be garbage. */
  releasedBytes: i64;
  /** Bytes of the largest of those tries so far, and the part of `snapshotPages` that is for nodes. */
  largestPinned: u32;
  keptNodePages: u32;
  /** snapshot/fill.ts: the Builder of the key whose parts are arriving, or 0. */
  loadedBuilder: usize;
  /** snapshot/overdraft.ts: the part of `snapshotPages` that is for loading. */
  overdraftPages: u32;
  /** The snapshot is a file for users, without the keys of hidden bins. */
  snapshotHides: bool;

  /** bins/: BIN_STATES is in force. */
  isPartitioned: bool;
  /** The group owns every bin, and none is being moved. */
  hasAllBins: bool;
  /** The token of the import, and of the last one that a flush has spoilt; or 0. */
  importToken: u32;
  flushedImport: u32;
  /** FOLLOWED_BY_...: who must hear of changed keys. */
  followsChanges: u32;
  /** bins/follow.ts: the export or 0, its number of changed keys, and the value that it is in. */
  binExport: usize;
  changedKeys: u32;
  exportedValue: usize;

  /** tags/: the top of the sweep's stack; the last stamp, now and at the cut; the memory of tags and tag sets. */
  sweptTag: usize;
  tagClock: u64;
  tagClockAtCut: u64;
  tagBytes: u64;
  /** `find` has hidden a leased key from a write. Until then, adding a key needs no second lookup. */
  hasHiddenLease: bool;

  /** search/: the lists of indexes and of dropped ones, the physical database that they describe, and their memory. */
  indexes: usize;
  droppedIndexes: usize;
  indexedDatabase: u32;
  indexBytes: u64;
  /** Writes have left rows to index (search/indexer.ts); there may be rows or indexes to free (search/sweep.ts). */
  hasIndexDebt: bool;
  hasDeadRows: bool;
  /** With a log: the server is over `maxmemory`, and nothing can be evicted. */
  stopsIndexing: bool;

  /** compression/value.ts: the compressed values, those of hashes among them, how much shorter all are, the last id. */
  compressedValues: u32;
  compressedFields: u32;
  savedBytes: i64;
  lastCompressedId: u64;
  /** The long values (layout/compression.ts). */
  longValues: u32;
  /** compression/copies.ts: the table or 0, the hand of its CLOCK, the newest copy, and all with their pages. */
  copyTable: usize;
  copyHand: u32;
  newestCopy: u32;
  copies: u32;
  copyPages: u32;
  /** The one copy outside their budget: its slot, its part of `copyPages` or 0, and when it was last read. */
  outsizeCopy: u32;
  outsizePages: u32;
  outsizeReadMs: i64;
  /** compression/schedule.ts: some pool allows compression; it is under way; it includes pools that do not evict. */
  mayCompress: bool;
  isCompressing: bool;
  compressesEveryPool: bool;
  /** The part of `snapshotPages` that lets writes go on until the strings that wait are compressed. */
  backlogPages: u32;
  /** `plainBytes` at its start; `usedBytes` after the last run, and when nothing was last left to compress. */
  plainBytesAtStart: u64;
  bytesAfterRun: u64;
  bytesWhenDone: u64;
  /**
   * compression/candidates.ts: bytes written since the last run, the sweep's place, and the next look at deferred keys.
   */
  writtenBytes: u32;
  sweepDatabase: u32;
  sweepPrefix: u32;
  deferredLeft: u32;
  deferredDueMs: i64;
  /** compression/task.ts: the item or 0, its pinned blob or 0, the output, and the input done. */
  taskItem: usize;
  taskSource: usize;
  taskOutput: usize;
  taskDone: u32;
  /** Whether the item is a hash, and the hash of the field's name. */
  isFieldTask: bool;
  taskNameHash: u32;
  /** compression/serving.ts: a compressed string that has proved hot, or 0, and the bytes of those that are plain. */
  hotItem: usize;
  hotBytes: u32;
  isBehind: bool;
  /** compression/schedule.ts: the acceptor calls `compressWhileIdle`. */
  compressesWhileIdle: bool;
  /** Whether that has left values plain, and when a sweep for them may begin. */
  hasPassedOver: bool;
  sweepDueMs: i64;

  /** disk/: there is a disk cache; `debug-disk-cache-all`; the file was behind with its writes at the last look. */
  hasDisk: bool;
  spillsAll: bool;
  isDiskBehind: bool;
  /** A job holds keys whose values it may have found. A request that has not begun, or a JOB_EACH_KEY, keeps none. */
  hasValueJobs: bool;
  /** disk/sweep.ts: whether a sweep is under way, its place, and the position before which it drops stubs. */
  isSweepingStubs: bool;
  stubDatabase: u32;
  stubPrefix: u32;
  stubHorizon: f64;
}

/** An export, until it fails; and search indexes. */
export const FOLLOWED_BY_EXPORT: u32 = 1;
export const FOLLOWED_BY_INDEXES: u32 = 2;

@inline
export function state(): State {
  return changetype<State>(STATE);
}

/** Whether there is an export that has not failed. */
@inline
export function isExporting(): bool {
  return (state().followsChanges & FOLLOWED_BY_EXPORT) != 0;
}

// Tables after the State fields, as a running sum inside STATE.
const FIELDS_SIZE: u32 = 1280;

/** Free page runs by size class: 192 list heads and their bitmap of 3 words of 64 bits. */
export const RUN_BINS: u32 = STATE + FIELDS_SIZE;
export const RUN_BIN_COUNT: u32 = 192;
export const RUN_BITMAP: u32 = RUN_BINS + RUN_BIN_COUNT * 4;

/** Size classes of the slabs, for each of the three heaps. */
export const CLASSES: u32 = RUN_BITMAP + 24 + 8;
export const CLASS_COUNT: u32 = 83;
export const CLASS_ENTRY: u32 = 24;

/** Physical databases: 256 roots; and the map from a logical number to a physical one. */
export const DATABASES: u32 = CLASSES + 3 * CLASS_COUNT * CLASS_ENTRY;
export const DATABASE_ENTRY: u32 = 56;
export const DATABASE_COUNT: u32 = 256;
export const DATABASE_MAP: u32 = DATABASES + DATABASE_ENTRY * DATABASE_COUNT;

/** Two timer wheels, each a header and 4 levels of 256 list heads. */
export const WHEELS: u32 = DATABASE_MAP + DATABASE_COUNT;
export const WHEEL_SLOTS: u32 = 256;
export const WHEEL_LEVELS: u32 = 4;
export const WHEEL_HEADER: u32 = 32;
export const WHEEL_SIZE: u32 = WHEEL_HEADER + WHEEL_SLOTS * WHEEL_LEVELS * 4;

/** The pools of eviction (eviction/pools.ts): the shared one, and one for each logical database. */
export const POOLS: u32 = WHEELS + 2 * WHEEL_SIZE;
export const POOL_COUNT: u32 = 1 + DATABASES_MAX;
export const POOL_ENTRY: u32 = 576;

/** The two queues of strings that wait to be compressed (compression/candidates.ts). */
export const CANDIDATES: u32 = POOLS + POOL_COUNT * POOL_ENTRY;
export const CANDIDATES_SIZE: u32 = 64;

/** The framer's fields, in the acceptor's memory (wire/staging.ts). */
export const FRAMER: u32 = CANDIDATES + CANDIDATES_SIZE;
export const FRAMER_SIZE: u32 = 2048;

/** The table of hot keys (hot/table.ts). */
export const HOT: u32 = FRAMER + FRAMER_SIZE;
export const HOT_SLOTS: u32 = 128;
export const HOT_SIZE: u32 = HOT_SLOTS * 168;

/** Each physical database's logical number at the cut (snapshot/copy-on-write.ts). */
export const SNAPSHOT_MAP: u32 = HOT + HOT_SIZE;

/** By bin (bins/table.ts): u8 its state, u8 its state at the cut, and u64 its requests. */
const BIN_ENTRIES: u32 = (BINS + 7) & ~7;
export const BIN_STATES: u32 = SNAPSHOT_MAP + DATABASE_COUNT;
export const SNAPSHOT_BINS: u32 = BIN_STATES + BIN_ENTRIES;
export const BIN_REQUESTS: u32 = SNAPSHOT_BINS + BIN_ENTRIES;

/** The root of the index of tags (tags/tag.ts). */
export const TAG_INDEX: u32 = BIN_REQUESTS + BIN_ENTRIES * 8;

/** disk/: the counters, the stubs' bytes by physical database, the reads, scratch for checksums, and a KeyQueue. */
export const DISK_COUNTERS: u32 = TAG_INDEX + DATABASE_ENTRY;
export const DISK_COUNTERS_SIZE: u32 = 96;
export const DISK_STUB_BYTES: u32 = DISK_COUNTERS + DISK_COUNTERS_SIZE;
export const DISK_READS: u32 = DISK_STUB_BYTES + 4 * DATABASE_COUNT;
export const DISK_READS_SIZE: u32 = 672;
export const DISK_CHECKSUM: u32 = DISK_READS + DISK_READS_SIZE;
export const DISK_TOUCHED: u32 = DISK_CHECKSUM + 64;

/** The addresses of the codec's areas (snapshot/rdb/areas.ts). */
export const AREAS: u32 = DISK_TOUCHED + 8;
export const AREAS_SIZE: u32 = 24;

/** Space for one out-structure; see `outStructure`. */
const OUT_STRUCTURE: u32 = AREAS + AREAS_SIZE;
const OUT_STRUCTURE_SIZE: u32 = 80;

export const STATE_END: u32 = OUT_STRUCTURE + OUT_STRUCTURE_SIZE;

/**
 * An uninitialised structure that a command handler passes to a function with several results. AssemblyScript has no
 * structures on the stack, so all of them share one address: a handler can use one at a time, until it returns.
 */
@inline
export function outStructure<T>(): T {
  if (offsetof<T>() > OUT_STRUCTURE_SIZE) ERROR("The structure exceeds OUT_STRUCTURE_SIZE.");
  return changetype<T>(OUT_STRUCTURE);
}

export function checkState(): void {
  assert(STATE_END <= STATE + STATE_SIZE);
  assert(<u32>offsetof<State>() <= FIELDS_SIZE);
  assert(STATE + <u32>offsetof<State>("usedBytes") == USED_BYTES);
}

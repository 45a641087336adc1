import { STATE, STATE_SIZE } from "./layout/memory";

/**
 * The engine's roots, at a fixed address. A module can be instantiated several times over one memory (the
 * acceptor and the shard's thread both run this code on a shard), so whatever must survive a call lives here and
 * never in a module variable.
 */
@unmanaged
export class State {
  /** Bytes of the fixed map plus the heap that may be used; see memory/pages.ts. */
  limitPages: u32;
  /** Pages that shall stay free for work in progress (replies, suspended requests) when data has filled the rest. */
  reservePages: u32;
  usedPages: u32;
  /** Pages that data shall take: beyond that it is moved together when there is time. */
  targetPages: u32;
  /** First page that was never handed out. */
  topPage: u32;
  /** Bytes handed out to live blocks. */
  usedBytes: u64;
  peakBytes: u64;

  /** Key of the keyed hash (index/hash.ts). */
  hashKey0: u64;
  hashKey1: u64;

  /** Milliseconds since 1970, of the command being executed. */
  nowMs: i64;
  /** This shard's number and how many there are. */
  shard: u32;
  shards: u32;
  databases: u32;

  /** 1 while a command that changes data is half done: a thread that dies then leaves a shard that can't be trusted. */
  changing: u32;
  /** engine/snapshot/copy-on-write.ts: CAPTURE_..., and the mark of items that are not to be captured any more. */
  capture: u32;
  snapshotMark: u32;
  /** The batch and the frame in execution, for the supervisor of a dead shard. */
  currentBatch: u32;
  currentFrame: u32;
  /** Behind the last record that is complete. */
  recordsEnd: u32;

  randomState: u64;

  /** eviction/: the policy, the tag of the next queue entry, the ghosts, and where adopting old items has come to. */
  policy: u32;
  /** 0 or ERA; flips when the queues are emptied. */
  era: u32;
  queueTag: u32;
  ghostTable: u32;
  ghostBuckets: u32;
  ghostClock: u32;
  adoptDatabase: u32;
  adoptPrefix: u32;
  adopting: u32;

  /** expiry/wheel.ts: first tick that is not done, items, a list being dealt out, levels that wait for it. */
  wheelTick: i64;
  wheelCount: u32;
  wheelDealing: u32;
  wheelLevels: u32;
  /** Slots from the first on that are to be dealt out anew, and looks at which time was earlier than the wheel. */
  wheelStale: u32;
  wheelEarly: u32;

  /** keyspace/databases.ts: the emptied database that is being freed, and how far; keys in all emptied ones. */
  sweptDatabase: u32;
  sweptPrefix: u32;
  sweptDone: u32;
  garbageDatabases: u32;
  garbageKeys: u32;

  /** command/execute.ts: where the last call came to, and a batch that the area was too small for. */
  consumed: u32;
  resumeFrame: u32;
  resumeCount: u32;

  /** job/suspended.ts: suspended batches in order of arrival, and the job that the current command has become. */
  suspendedHead: u32;
  suspendedTail: u32;
  suspendedCount: u32;
  /** Entries in the filter at LOCKS; 0 lets every command skip the look-up. */
  heldKeys: u32;
  startedJob: u32;
  /** Something has ended or been put aside: batches that wait may be able to go on. */
  rescan: u32;
  /** A job has steps left to make. */
  running: u32;
  /** The first of the jobs with many keys that are under way (command/each-key.ts). */
  firstLong: u32;

  /** 1: `execute` returns after every frame. */
  single: u32;
  /** A job that has ended: how many have, the last one's connection, and how long it took in milliseconds. */
  endedJobs: u32;
  endedConnection: u32;
  endedMs: u32;

  /** Parameters that CONFIG SET moves. */
  protoMaxBulk: u32;
  activeExpire: u32;
  /** 1 when the policy that the user named counts accesses (LFU): OBJECT answers accordingly. */
  frequencyNamed: u32;
  /** Classes of events that the host wants to be told of (layout/note.ts). */
  notify: u32;

  /** The CAS id given last (keyspace/extension.ts). */
  lastCas: u64;

  /** command/logged.ts: 1 when changes come from a log only; time and version of the entry that is being run. */
  replicated: u32;
  logMs: i64;
  /** Milliseconds that this time is ahead of the system's. */
  logAhead: f32;
  logVersion: u64;
  /** Suspended batches that come from the log, and commands of the log that there was no memory for. */
  suspendedLogged: u32;
  logFailures: u32;

  /** hot/: frames until the next look, of how many one is looked at, looks in this period and when it began. */
  hotNext: u32;
  hotEvery: u32;
  hotLooks: u32;
  hotRandom: u32;
  hotPaced: i64;
  /** When counts were last halved, the milliseconds that they stood for then, and the sum of all. */
  hotHalved: i64;
  hotWindow: f64;
  hotTotal: f64;

  /** engine/snapshot/copy-on-write.ts: the snapshot's number (0: none), and its moment in milliseconds since 1970. */
  image: u32;
  snapshotMs: i64;
  /** How it has ended, once it has: SNAPSHOT_... (engine/layout/snapshot.ts). */
  snapshotEnd: u32;
  /** Items that the walk came to and that clients can't find by their names (snapshot/findable.ts). */
  snapshotUnfound: u32;
  /** snapshot/walk.ts: the physical database, hash prefix and bucket that come next; `indexShape` when the bucket was noted. */
  walkDatabase: u32;
  walkPrefix: u32;
  walkBucket: u32;
  walkShape: u32;
  /** Counts the segments that were split or merged (index/table.ts). */
  indexShape: u32;
  /** snapshot/pieces.ts: the piece that is being filled, those that are full, in order, and how many have been so far. */
  openPiece: u32;
  firstPiece: u32;
  lastPiece: u32;
  pieces: u32;
  /** Those that have been given back. */
  freedPieces: u32;
  /**
   * Most bytes that pieces may take; bytes of those that have not been read, and most that there were; bytes of values kept
   * only for the snapshot.
   */
  pieceLimit: u32;
  pieceBytes: u32;
  piecePeak: u32;
  keptBytes: u32;
  /** Bytes of values that pieces refer to: what is still to be written, beside the pieces. */
  referredBytes: u32;
  /** Pages by which the limits are raised for all this. */
  snapshotPages: u32;
}

@inline
export function state(): State {
  return changetype<State>(STATE);
}

// Tables behind the roots, as a running sum inside STATE.
const FIELDS_SIZE: u32 = 1024;

/** Free page runs by size class: 192 list heads and their bitmap of 3 words of 64 bits. */
export const RUN_BINS: u32 = STATE + FIELDS_SIZE;
export const RUN_BIN_COUNT: u32 = 192;
export const RUN_BITMAP: u32 = RUN_BINS + RUN_BIN_COUNT * 4;

/** Size classes of the slabs: 96 of 20 bytes, once for items and once for everything else. */
export const CLASSES: u32 = RUN_BITMAP + 24 + 8;
export const CLASS_COUNT: u32 = 96;
export const CLASS_ENTRY: u32 = 20;

/** Physical databases: 256 roots of 32 bytes; and the map from a logical number to a physical one. */
export const DATABASES: u32 = CLASSES + 2 * CLASS_COUNT * CLASS_ENTRY;
export const DATABASE_ENTRY: u32 = 32;
export const DATABASE_COUNT: u32 = 256;
export const DATABASE_MAP: u32 = DATABASES + DATABASE_ENTRY * DATABASE_COUNT;

/** Timer wheel: 4 levels of 256 list heads. */
export const WHEEL: u32 = DATABASE_MAP + DATABASE_COUNT;
export const WHEEL_SLOTS: u32 = 256;
export const WHEEL_LEVELS: u32 = 4;

/** Queues of the eviction policy: small and main, 32 bytes each. */
export const QUEUES: u32 = WHEEL + WHEEL_SLOTS * WHEEL_LEVELS * 4;

/** The framer's fields, in the acceptor's memory (wire/framer.ts). */
export const FRAMER: u32 = QUEUES + 64;
export const FRAMER_SIZE: u32 = 2048;

/** The table of hot keys (hot/table.ts). */
export const HOT: u32 = FRAMER + FRAMER_SIZE;
export const HOT_PLACES: u32 = 128;
export const HOT_SIZE: u32 = HOT_PLACES * 168;

/** The logical number that each physical database had at the snapshot's moment (engine/snapshot/copy-on-write.ts). */
export const SNAPSHOT_MAP: u32 = HOT + HOT_SIZE;

/** Space for one out-structure; see `outStructure`. */
const OUT_STRUCTURE: u32 = SNAPSHOT_MAP + DATABASE_COUNT;
const OUT_STRUCTURE_SIZE: u32 = 64;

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
}

/**
 * One staging area per shard, where batches wait until acceptor/turn/dispatcher.ts takes them at the end of the turn.
 * With one shard, frames are built in place. With several, a frame is built in a buffer and copied once its shard is
 * known.
 *
 *   area of shard k   | batch | batch | open batch: header, frame, frame → ...free |
 */
import { copyBytes } from "../base/bytes";
import {
  BATCH_CONNECTION, BATCH_DATABASE, BATCH_EXCHANGE, BATCH_FLAGS, BATCH_FRAMES, BATCH_GATHER, BATCH_HEADER,
  BATCH_NO_TOUCH, BATCH_PROTOCOL, BATCH_SIZE, BATCH_TRACK, FRAME_BINS_SIZE,
} from "../layout/batch";
import { COMMAND_WRITE } from "../layout/command";
import {
  CONN_DATABASE, CONN_EXCHANGE, CONN_FLAGS, CONN_NO_TOUCH_FLAG, CONN_PROTOCOL, CONN_TRACKED,
} from "../layout/connection";
import { DIRECT_SIZE } from "../layout/memory";
import { SHARDS_MAX } from "../layout/placement";
import { allocateRun } from "../memory/heap";
import { FRAMER } from "../state";

/** Frames up to this size travel in batches; larger ones on their own, except those of long-write.ts. */
export const FRAME_MAX: u32 = 32768;
/** Maximum total size of a frame after it is split by key. */
const SPLIT_MAX: u32 = 12 * FRAME_MAX;
/** Limit on replies per exchange, for fairness to other connections. */
export const INDEX_MAX: u32 = 2000;

@unmanaged
export class Framer {
  shards: u32;
  /** The build buffer, used with several shards. */
  build: u32;
  /** Result of the last call. */
  stoppedAt: u32;
  stoppedFrame: u32;
  stoppedReason: u32;
  /** 1 if the frame is a heap block that the acceptor must free with `releaseRequest`. */
  stoppedInHeap: u32;
  brokenReason: u32;
  brokenByte: u32;
  /** Shards that got frames in this call. */
  touched: u64;
  /** Not 0: some of these frames change data. */
  written: u32;
  touchedCount: u32;
  /** Replies of the exchange so far. */
  index: u32;
  /** The flags (COMMAND_...) of all requests that were split by key. */
  splitFlags: u32;
  /** The exchange's number. */
  exchange: u32;
  /** Set when a staging area or the exchange is full. */
  full: u32;
  connection: u32;
  connectionId: u32;
  lastShard: u32;
  protoMaxBulk: u32;
  maxArguments: u32;
  maxHeld: u32;
  /** Commands with any of these flags (COMMAND_...) go to the acceptor, which delays or refuses them. */
  paused: u32;
  /** A bit for each database in which COMMAND_DENY_OOM counts as paused. */
  fullDatabases: u64;
  /** Id of the last command that the feature level allows. */
  lastAllowed: u32;
  /** Not 0 while a client runs MONITOR. */
  isMonitored: u32;
  /** long-locks.ts */
  checksLongLocks: bool;
  hasBusy: bool;
  longLocked: u64;
  busy: u64;
  /** wire/queue.ts */
  mayBeFull: bool;
  /** wire/leaderless.ts */
  hasLeaderless: bool;
  /** wire/connections.ts */
  records: u32;
  readBuffer: u32;
  /** Largest item that memcached's protocols may store, counted as memcached counts. */
  memcachedItemMax: u32;
  /** wire/owners.ts */
  routes: u32;
  /** Requests of this call that go to other groups (wire/forward.ts). */
  forwarded: u32;
}

const AREAS: usize = FRAMER + 176;
/** Words of a memcached line: u32 address | u32 length (engine/wire/memcached/tokens.ts). */
export const TOKENS: usize = AREAS + SHARDS_MAX * 16;

/** u32 start | u32 next free byte | u32 open batch (0 if none) | u32 frames in it */
@inline
function area(shard: u32): usize {
  return AREAS + (shard << 4);
}

@inline
export function framer(): Framer {
  return changetype<Framer>(FRAMER);
}

export function initStaging(shards: u32): bool {
  assert(shards <= SHARDS_MAX);
  framer().shards = shards;
  framer().build = allocateRun(FRAME_MAX * 2 + FRAME_BINS_SIZE, 0);
  if (framer().build == 0) return false;
  for (let i: u32 = 0; i < shards; i++) {
    const start = allocateRun(DIRECT_SIZE, 0);
    if (start == 0) return false;
    store<u32>(area(i), start);
    emptyArea(i);
  }
  return true;
}

export function areaStart(shard: u32): usize {
  return load<u32>(area(shard));
}

/** End of the batches staged for a shard. */
export function areaNext(shard: u32): usize {
  return load<u32>(area(shard), 4);
}

/** Discards the batches from `end` on. */
export function cutArea(shard: u32, end: u32): void {
  store<u32>(area(shard), end, 4);
}

export function emptyArea(shard: u32): void {
  store<u32>(area(shard), load<u32>(area(shard)), 4);
  store<u32>(area(shard), 0, 8);
}

/** Resets the per-call state before framing connection `id`'s input. */
@inline
export function beginFraming(connection: usize, id: u32): Framer {
  const f = framer();
  f.connection = connection;
  f.connectionId = id;
  f.touched = 0;
  f.written = 0;
  f.touchedCount = 0;
  f.index = 0;
  f.splitFlags = 0;
  f.forwarded = 0;
  f.full = 0;
  return f;
}

/** Where the next frame is built. */
export function buildAt(): usize {
  return framer().shards > 1 ? framer().build : nextFrameIn(0);
}

/** Where `stage` puts a shard's next frame. */
@inline
export function nextFrameIn(shard: u32): usize {
  const a = area(shard);
  return load<u32>(a, 8) != 0 ? load<u32>(a, 4) : load<u32>(a, 4) + BATCH_HEADER;
}

/** Adds a frame to the shard's open batch, opening one if needed. `flags` are its command's (COMMAND_...). */
@inline
export function stage(shard: u32, frame: usize, size: u32, flags: u32): void {
  const f = framer();
  f.written |= flags & COMMAND_WRITE;
  const a = area(shard);
  let next: usize = load<u32>(a, 4);
  if (load<u32>(a, 8) == 0) {
    store<u32>(a, next, 8);
    store<u32>(a, 0, 12);
    next += BATCH_HEADER;
    f.touched |= (<u64>1) << shard;
    f.touchedCount++;
  }
  if (frame != next) copyBytes(next, frame, size);
  next += size;
  assert(next <= load<u32>(a) + DIRECT_SIZE);
  store<u32>(a, next, 4);
  store<u32>(a, load<u32>(a, 12) + 1, 12);
  f.lastShard = shard;
  if (next + SPLIT_MAX > load<u32>(a) + DIRECT_SIZE || f.index > INDEX_MAX) f.full = 1;
}

/** Writes the headers of the connection's open batches. Replies from several sources must be gathered. */
export function closeBatches(): void {
  const f = framer();
  if ((f.touchedCount | f.forwarded) == 0) return;
  const connection = f.connection;
  const gather = f.touchedCount > 1 || f.forwarded != 0;
  const flags: u32 = (gather ? BATCH_GATHER : 0)
    | ((load<u8>(connection, CONN_FLAGS) & CONN_NO_TOUCH_FLAG) != 0 ? BATCH_NO_TOUCH : 0)
    | ((load<u8>(connection, CONN_FLAGS) & CONN_TRACKED) != 0 ? BATCH_TRACK : 0);
  f.exchange = load<u32>(connection, CONN_EXCHANGE);
  store<u32>(connection, f.exchange + 1, CONN_EXCHANGE);
  let shards = f.touched;
  while (shards != 0) {
    const a = area(<u32>ctz<u64>(shards));
    const batch: usize = load<u32>(a, 8);
    store<u32>(batch, load<u32>(a, 4) - <u32>batch, BATCH_SIZE);
    store<u32>(batch, f.connectionId, BATCH_CONNECTION);
    store<u32>(batch, f.exchange, BATCH_EXCHANGE);
    store<u16>(batch, load<u32>(a, 12), BATCH_FRAMES);
    store<u8>(batch, flags, BATCH_FLAGS);
    store<u8>(batch, load<u8>(connection, CONN_DATABASE), BATCH_DATABASE);
    store<u64>(batch, load<u8>(connection, CONN_PROTOCOL), BATCH_PROTOCOL);
    store<u32>(a, 0, 8);
    shards &= shards - 1;
  }
}

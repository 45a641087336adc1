/** The engine's imports and exports for cross-shard commands (engine/lend). */
import type { Growing } from './copy.js';

/** Connects an engine to the other shards of the running command. Addresses arrive signed. */
export interface ShardLinks {
  callShard(shard: number, task: number, a: number, b: number, c: number): number;
  /** Copies into `memory`, which is the caller's. */
  copyFrom(memory: Growing, to: number, shard: number, from: number, bytes: number): void;
}

/** A part is one shard's state of the command. */
export interface CrossShardExports {
  /** Acceptor: lists a frame's shards as bytes at SCRATCH_LIST, its home first. Returns their number. */
  listShards(frame: number): number;
  frameKeyCount(frame: number): number;
  /** Acceptor: sets the shards whose requests the framer parks, and those whose requests it stops with LOCAL_BUSY. */
  setLongLocks(low: number, high: number, busyLow: number, busyHigh: number, hasBusy: boolean): void;
  /** Acceptor: like `frameResp`, for the request that came back with FRAMED_PARKED. Consumes no input. */
  routeParked(connection: number, id: number, start: number): number;
  /** Acceptor: sets the block of engine/layout/routes.ts, or 0 unless the cluster is partitioned. */
  setRoutes(routes: number): void;
  /** Acceptor: see engine/wire/leaderless.ts. */
  setLeaderless(): void;
  /** Acceptor: where a frame's keys are in a cluster of several groups (PLACE_...), else 0. */
  locateFrame(frame: number, database: number): number;
  enterScript(command: number, route: number, dialect: number, length: number, traits: number): void;
  /** Acceptor, in a partitioned cluster: whether a slot lock is in the way of a frame's keys. */
  meetsLock(frame: number, database: number): number;
  /** Acceptor: bundles one route's requests of those just forwarded. Returns the bundle's size, or 0 at the end. */
  takeForwarded(): number;
  /** Allocates a part for a frame in the acceptor's memory. `flags` are BATCH_... Returns 0 if out of memory. */
  openPart(
    frame: number,
    bytes: number,
    isDivided: boolean,
    connection: number,
    flags: number,
    database: number,
    protocol: number,
  ): number;
  /** Copies a slice of the frame and its long arguments. Returns PART_... */
  loadPart(part: number, nowMs: number): number;
  /** Whether no earlier command needs the part's keys, so that it may start now. */
  mayStartPart(part: number, nowMs: number): number;
  /** Makes later commands on the part's keys wait. */
  queuePart(part: number): void;
  /** Updates `mayStartPart` for queued parts. Call it at the start of a lock round. */
  reviewParts(): void;
  /** Home: runs the handler or a step of its job, and writes a reply record at DIRECT_OUT. */
  runPart(part: number, nowMs: number): number;
  /** From `openPart` to `closePart` in one call, for a short command on one shard (engine/cross-shard/short.ts). */
  runShortPart(
    frame: number,
    bytes: number,
    connection: number,
    flags: number,
    database: number,
    protocol: number,
    nowMs: number,
  ): number;
  /** Home: whether the job has pinned the values that it reads. */
  pinsReads(part: number): number;
  /** Holds the part's keys while the job runs. */
  holdPart(part: number, pinsReads: boolean): void;
  /** Runs a task for the home shard. */
  serveCall(part: number, nowMs: number, task: number, a: number, b: number, c: number): number;
  /** Frees the part and all that it owns, and releases its keys. */
  closePart(part: number): void;
  /** The unanswered suspended batch after `batch`, or the first after 0. Returns 0 at the end. */
  nextUnanswered(batch: number): number;
}

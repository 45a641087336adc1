/**
 * The main loop of a shard's thread. Each round (`doWork`, which tests call directly) runs batches from the commit ring
 * and the request ring, continues long work in slices, and frees expired keys. Batches go through wasm/meter.ts to
 * engine/command/execute.ts. Their reply records go through the reply ring to acceptor/turn/reply-delivery.ts.
 *
 * A batch from the log starts only when all earlier ones have finished, or replicas could diverge. A request runs after
 * the batches that were in the commit ring when it was picked up.
 */

import {
  BATCH_EXCHANGE,
  BATCH_FLAGS,
  BATCH_FORCE,
  BATCH_LOGGED,
  BATCH_REMOTE,
  BATCH_SIZE,
} from '../engine/layout/batch.js';
import {
  ORDER_NONE,
  ORDER_STOP,
  ORDER_THROW,
  ORDER_TRAP,
  OWNER_ACCEPTOR,
  OWNER_LONG,
} from '../engine/layout/control.js';
import { CONTROL, ENDED_FRAME } from '../engine/layout/memory.js';
import { REPLY_HEADER } from '../engine/layout/reply.js';
import { Doorbell } from '../rings/doorbell.js';
import { isLockRequest } from '../rings/messages/lock-request.js';
import { beginNoteRecord } from '../rings/messages/note-record.js';
import { RingConsumer, RingProducer } from '../rings/ring.js';
import { ShardLock } from '../rings/shard-lock.js';
import {
  commitRing,
  commitsDone,
  DOORBELL,
  nextExpiry,
  orderFlag,
  replyRing,
  requestRing,
  ringCount,
  roomWantedFlag,
  slowThreshold,
} from '../rings/shard-rings.js';
import { NoteSender } from './note-sender.js';
import { ShardWalker } from './shard-walker.js';
import type { Engine } from './wasm/engine.js';
import { Loader } from './wasm/loader.js';
import { fixedWords } from './wasm/memory.js';
import { Meter } from './wasm/meter.js';

/** Reply area per engine call: enough to fill a socket buffer, but only a small part of the ring. */
const AREA_MIN = 64 * 1024;
const AREA_MAX = 256 * 1024;
/** Request bytes per engine call: a few hundred requests. */
const RUN_BYTES = 32 * 1024;
/** How long the thread does long work before it checks the rings again. */
const SLICE_MS = 0.25;
/** The slice of a logged job while no request waits. It is longer, because each pause delays all later log entries. */
const LOGGED_SLICE_MS = 2;
/**
 * Sleep between slices. With fewer cores than threads, a waiting thread then gets the core at once rather than after
 * the scheduler's time slice, which is ten times as long as ours.
 */
const PAUSE_MS = 0.05;
/** Steps of the expiry wheel between two clock readings. */
const EXPIRE_STEPS = 256;
/** Shortest interval of active expiry and housekeeping. */
const TICK_MS = 100;
/** Longest sleep. The engine's idea of the time, by which it ranks victims for eviction, is no older than this. */
const SLEEP_MAX_MS = 2000;
/** Longest sleep while snapshot chunks wait to be written. The snapshot thread also rings the doorbell. */
const SNAPSHOT_PAUSE_MS = 1;
/** Longest sleep while the shard is locked. The acceptor rings when it unlocks, if requests wait. */
const LOCKED_PAUSE_MS = 1;
/** A slice of a job also ends at this many key notes, which the acceptor must handle in one go. */
const NOTES_PER_SLICE = 128;

export interface Clock {
  /** Milliseconds since 1970. */
  now(): number;
  /** Monotonic milliseconds. */
  elapsed(): number;
}

export class DutyCycle {
  readonly #engine: Engine;
  readonly #clock: Clock;
  readonly #requests: RingConsumer;
  readonly #commits: RingConsumer;
  readonly #commitsDone;
  /** The ring whose current batch was interrupted because the reply area was full. */
  #unfinished: RingConsumer | undefined;
  readonly #replies: RingProducer;
  readonly #lock: ShardLock;
  readonly #bell: Doorbell;
  readonly #acceptorBell: Doorbell;
  readonly #loader: Loader;
  readonly #walker: ShardWalker;
  readonly #order;
  readonly #roomWanted;
  readonly #nextExpiry;
  readonly #rings;
  readonly #slowThreshold;
  readonly #meter: Meter;
  readonly #notes: NoteSender;
  #endedJobs: number;
  #owns = false;
  /** Address of the lock request at which this round has stopped, or 0. */
  #lockRequest = 0;
  #nextTick = 0;
  #dueLeft = false;
  /** The last round ended with housekeeping, which left nothing to do. */
  #isTidy = false;
  /** The round came to an end because the reply ring was full. */
  #isReplyRingFull = false;

  /** `memories`: as in ShardTask. */
  constructor(engine: Engine, memories: readonly (WebAssembly.Memory | undefined)[], clock: Clock) {
    this.#engine = engine;
    this.#clock = clock;
    const { words } = engine.low;
    this.#requests = new RingConsumer(requestRing(words));
    this.#commits = new RingConsumer(commitRing(words));
    this.#commitsDone = commitsDone(words);
    this.#replies = new RingProducer(replyRing(words));
    this.#lock = new ShardLock(words, CONTROL);
    this.#bell = new Doorbell(words, DOORBELL);
    this.#acceptorBell = new Doorbell(fixedWords(memories[0] as WebAssembly.Memory), DOORBELL);
    this.#loader = new Loader(engine, memories);
    this.#walker = new ShardWalker(engine);
    this.#order = orderFlag(words);
    this.#roomWanted = roomWantedFlag(words);
    this.#nextExpiry = nextExpiry(words);
    this.#rings = ringCount(words);
    const threshold = slowThreshold(words);
    this.#slowThreshold = threshold;
    this.#notes = new NoteSender(engine, this.#replies, () => clock.now());
    this.#meter = new Meter(engine, () => threshold.get(), this.#notes.noteSlow);
    this.#endedJobs = engine.exports.endedJobs() >>> 0;
  }

  /** Loops until ORDER_STOP is set and all work is done. */
  run(): void {
    while (this.#order.get() !== ORDER_STOP || this.#hasUnfinished()) {
      const pauseMs = this.step();
      if (pauseMs !== 0) this.#bell.wait(pauseMs);
    }
    this.#release();
  }

  /** Runs one round. Returns 0 if the next is due, or else how long to wait at the doorbell, which it has announced. */
  step(): number {
    const worked = this.doWork();
    if (this.#isReplyRingFull) return this.#pauseForSpace();
    if (!this.#owns) return this.#pauseWhileLocked();
    return (!worked || this.#hasLongWork()) && this.rest() ? this.pauseMs(worked) : 0;
  }

  /** Whether a round would block until the acceptor unlocks the shard. */
  isLockedOut(): boolean {
    return this.#lock.holder() === OWNER_ACCEPTOR;
  }

  /**
   * Gives the shard up, or returns false if it cannot yet. A stop waits for all work. Otherwise another cycle continues
   * the jobs and the snapshot, whose state is in the shard's memory.
   */
  leave(): boolean {
    const hasOwnState = this.#unfinished !== undefined || this.#notes.hasBacklog || this.#loader.isBusy;
    if (hasOwnState || (this.#order.get() === ORDER_STOP && this.#hasUnfinished())) return false;
    this.#bell.cancel();
    this.#release();
    return true;
  }

  #hasUnfinished(): boolean {
    return this.#hasMore() || this.#isBusy() || this.#notes.hasBacklog;
  }

  /**
   * How long the thread may sleep. Call after `rest`: a request for pages that came before it has not rung the doorbell.
   * The acceptor rings if it has used the shard meanwhile, or the clock has jumped (lifecycle/maintenance.ts).
   */
  pauseMs(worked: boolean): number {
    const { account } = this.#engine;
    if (worked || account?.isAsked === true) return PAUSE_MS;
    if (this.#walker.isBusy) return SNAPSHOT_PAUSE_MS;
    if (!this.#isTidy) return Math.max(PAUSE_MS, this.#nextTick - this.#clock.elapsed());
    if (account?.isOverdrawn === true || this.#isBusy()) return TICK_MS;
    return Math.min(Math.max(TICK_MS, (this.#nextExpiry[0] as number) - this.#clock.now()), SLEEP_MAX_MS);
  }

  /** Runs one round, blocking while the shard is locked. Returns false if there was no work or it is locked. */
  doWork(): boolean {
    this.#isReplyRingFull = false;
    this.#isTidy = false;
    if (!this.#owns && this.#lock.isHandedOver) return false;
    this.#acquire();
    if (this.#notes.hasBacklog) this.#publish();
    this.#injectFault();
    let worked = this.#drainBoth();
    if (this.#hasDiskNews()) worked = this.#collectReads();
    if (this.#isBusy()) worked = this.#workSlices() || worked;
    if (this.#walker.isBusy) worked = this.#workOnSnapshot() || worked;
    const now = this.#clock.elapsed();
    const owesPages = this.#engine.account?.isAsked === true;
    if (this.#dueLeft || now >= this.#nextTick || owesPages) worked = this.#tick(now) || worked || owesPages;
    if (this.#lockRequest !== 0) this.#handOver();
    return worked;
  }

  /** Answers a lock request. This ends a round, so that frequent lock rounds cannot starve the shard's own work. */
  #handOver(): void {
    const { bytes, unsigned } = this.#engine.low;
    const batch = this.#lockRequest;
    this.#lockRequest = 0;
    const record = this.#isReplyRingFull ? -1 : this.#replies.claim(REPLY_HEADER);
    if (record < 0) return;
    beginNoteRecord(bytes, record, REPLY_HEADER, unsigned[(batch + BATCH_EXCHANGE) >> 2] as number);
    this.#replies.commit(REPLY_HEADER);
    this.#requests.advance(unsigned[(batch + BATCH_SIZE) >> 2] as number);
    this.#requests.release();
    this.#owns = false;
    this.#lock.handOver();
    if (this.#replies.publish()) this.#ringAcceptor();
  }

  #pauseWhileLocked(): number {
    this.#bell.announce();
    if (this.#lock.isHandedOver) return this.#lock.holder() === OWNER_LONG ? TICK_MS : LOCKED_PAUSE_MS;
    this.#bell.cancel();
    return 0;
  }

  #acquire(): void {
    if (this.#owns) return;
    this.#lock.takeForShard();
    this.#owns = true;
    // The acceptor may have consumed part of the commit ring while it locked the shard.
    this.#commits.follow();
    this.#loader.forgetLost();
  }

  #release(): void {
    if (!this.#owns) return;
    this.#owns = false;
    this.#lock.release();
  }

  /** For tests: fails on request, either between two commands or as if during a write. */
  #injectFault(): void {
    const order = this.#order.get();
    if (order === ORDER_NONE || order === ORDER_STOP) return;
    this.#order.set(ORDER_NONE);
    if (order === ORDER_THROW) throw new Error('told to throw');
    if (order === ORDER_TRAP) this.#engine.exports.trap();
  }

  #hasLongWork(): boolean {
    return this.#dueLeft || this.#isBusy() || this.#walker.isBusy;
  }

  #isBusy(): boolean {
    return this.#engine.exports.suspendedBatches() !== 0;
  }

  #hasMore(): boolean {
    return this.#commits.hasMore() || this.#requests.hasMore();
  }

  /** Drains the commit ring, then the request ring. Returns false if nothing ran. */
  #drainBoth(): boolean {
    let worked = false;
    if (this.#unfinished === this.#requests) worked = this.#drain(this.#requests);
    // Checked first: requests that arrive while commits are running may depend on later commits.
    const requested = this.#requests.hasMore();
    if (this.#unfinished !== this.#requests) worked = this.#drainCommits() || worked;
    if (requested && this.#unfinished === undefined) worked = this.#drain(this.#requests) || worked;
    return worked;
  }

  #drainCommits(): boolean {
    const worked = this.#drain(this.#commits);
    this.#reportCommitsDone();
    return worked;
  }

  #reportCommitsDone(): void {
    if (this.#commitsDone.get() >>> 0 !== this.#commits.position && this.#engine.exports.suspendedLogged() === 0) {
      this.#commitsDone.set(this.#commits.position | 0);
    }
  }

  /** Runs a ring's batches, for at most one slice if long work is waiting. Returns false if nothing ran. */
  #drain(ring: RingConsumer): boolean {
    const { exports } = this.#engine;
    let worked = false;
    // Stop at the current head, so that new arrivals do not starve the other ring.
    const head = ring.head;
    const until = this.#hasLongWork() ? this.#clock.elapsed() + SLICE_MS : Number.POSITIVE_INFINITY;
    for (let start = ring.next(); start >= 0; start = ring.next()) {
      if (ring === this.#commits && exports.suspendedLogged() !== 0) break;
      const end = Math.min(ring.end, start + RUN_BYTES);
      const area = this.#replies.claimArea(AREA_MIN, AREA_MAX);
      if (area < 0) {
        this.#isReplyRingFull = true;
        break;
      }
      worked = true;
      const written = this.#meter.execute(start, end, area, area + this.#replies.claimed, this.#clock.now());
      this.#replies.commit(written);
      let at = exports.consumed() >>> 0;
      const waits = at < end && this.#waitsForLog(at);
      if (at < end && !waits && exports.hasMore() === 0 && this.#isRemote(at)) at += this.#takeRemote(at);
      ring.advance(at - start);
      this.#unfinished = exports.hasMore() === 0 ? undefined : ring;
      this.#publish();
      if (waits || this.#lockRequest !== 0 || ring.isPast(head) || this.#clock.elapsed() >= until) break;
    }
    return worked;
  }

  /** Starts fetching a remote batch, or notes a lock request. Returns the bytes of the ring that are consumed. */
  #takeRemote(batch: number): number {
    const { unsigned } = this.#engine.low;
    if (isLockRequest(unsigned, batch)) this.#lockRequest = batch;
    else if (this.#loader.begin(batch)) return unsigned[(batch + BATCH_SIZE) >> 2] as number;
    return 0;
  }

  /** Whether this batch is from the log and must wait for an earlier, suspended one. */
  #waitsForLog(batch: number): boolean {
    const { low, exports } = this.#engine;
    const flags = low.bytes[batch + BATCH_FLAGS] as number;
    return (flags & (BATCH_LOGGED | BATCH_FORCE)) === BATCH_LOGGED && exports.suspendedLogged() !== 0;
  }

  #isRemote(batch: number): boolean {
    return ((this.#engine.low.bytes[batch + BATCH_FLAGS] as number) & BATCH_REMOTE) !== 0;
  }

  /** Reports a finished job to the slow log. If several finish in one round, only the last is considered. */
  #noteEndedJob(): void {
    const { exports } = this.#engine;
    const ended = exports.endedJobs() >>> 0;
    if (ended === this.#endedJobs) return;
    this.#endedJobs = ended;
    const threshold = this.#slowThreshold.get();
    const micros = (exports.endedMs() >>> 0) * 1000;
    if (threshold >= 0 && micros >= threshold)
      this.#notes.noteSlow(ENDED_FRAME, exports.endedConnection() >>> 0, micros);
  }

  #publish(): void {
    this.#notes.send();
    // Hold the lock until all notes are sent, or the next holder's would overtake them.
    if (this.#notes.hasBacklog) this.#isReplyRingFull = true;
    const hasReplies = this.#replies.publish();
    this.#requests.release();
    this.#commits.release();
    this.#reportCommitsDone();
    // Last, because reads in the acceptor may be waiting for these positions.
    if (hasReplies) this.#ringAcceptor();
  }

  #hasDiskNews(): boolean {
    return this.#engine.disk?.hasNews === true;
  }

  #collectReads(): true {
    this.#engine.exports.collectReads(this.#clock.now());
    this.#publish();
    return true;
  }

  /** Continues suspended batches for one slice. Returns false if all of them are blocked. */
  #workSlices(): boolean {
    const { exports } = this.#engine;
    const since = this.#clock.elapsed();
    const isApplying = exports.suspendedLogged() !== 0;
    let worked = false;
    do {
      const loaded = this.#loader.step();
      if (!loaded && exports.wantsRescan() === 0) break;
      worked = true;
      const area = this.#replies.claimArea(AREA_MIN, AREA_MAX);
      if (area < 0) {
        this.#isReplyRingFull = true;
        break;
      }
      this.#replies.commit(exports.runJobs(area, area + this.#replies.claimed, this.#clock.now()));
      this.#noteEndedJob();
    } while (this.#notes.count < NOTES_PER_SLICE && this.#clock.elapsed() < since + this.#jobSliceMs());
    if (isApplying && worked) this.#meter.countApplying((this.#clock.elapsed() - since + PAUSE_MS) * 1000);
    this.#publish();
    return worked;
  }

  #jobSliceMs(): number {
    return this.#engine.exports.suspendedLogged() === 0 || this.#requests.hasMore() ? SLICE_MS : LOGGED_SLICE_MS;
  }

  #workOnSnapshot(): boolean {
    const until = this.#clock.elapsed() + SLICE_MS;
    return this.#walker.work(() => this.#clock.elapsed() < until);
  }

  /** Frees expired keys and does housekeeping for one slice. Returns whether work remains. */
  #tick(now: number): boolean {
    const { exports } = this.#engine;
    const until = now + SLICE_MS;
    let more = true;
    while (more && this.#clock.elapsed() < until) {
      const due = exports.expireDue(this.#clock.now(), EXPIRE_STEPS) !== 0;
      more = exports.housekeep() !== 0 || due;
    }
    this.#publish();
    this.#dueLeft = more;
    if (more) return true;
    this.#nextTick = now + TICK_MS;
    this.#nextExpiry[0] = exports.nextExpiry();
    this.#isTidy = true;
    return false;
  }

  /** Backpressure: the pause lasts until the acceptor has freed space in the reply ring. */
  #pauseForSpace(): number {
    this.#publish();
    this.#bell.announce();
    this.#roomWanted.set(1);
    if (this.#replies.claimArea(AREA_MIN, AREA_MAX) >= 0) {
      this.#bell.cancel();
      return 0;
    }
    this.#ringAcceptor();
    return TICK_MS;
  }

  #ringAcceptor(): void {
    if (this.#acceptorBell.ring()) this.#rings.add(1);
  }

  /** Prepares to sleep: releases the memory and checks for work once more. Returns false if there is work. */
  rest(): boolean {
    this.#release();
    this.#bell.announce();
    if (!this.#hasMore() && !this.#hasDiskNews() && this.#order.get() === ORDER_NONE) return true;
    this.#bell.cancel();
    return false;
  }
}

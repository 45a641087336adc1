/**
 * The log lane's memory, shared by acceptor and consensus thread: the proposal ring, the consensus thread's doorbell,
 * the commit lock, the last applied entry, and the deadlines until which this node may answer reads by itself.
 *
 *   0      words, each in a cache line of its own
 *   4096   the log's tail (log-tail.ts), a follower's pending writes (pending-writes.ts), then the proposal ring
 */

import { monotonicMs } from '../base/system/clocks.js';
import { SUSPEND_MIN_MS } from '../base/system/suspends.js';
import { CommitLock } from './commit-lock.js';
import { Flag } from './flag.js';
import { LogTail, TAIL_BYTES } from './log-tail.js';
import { PENDING_WRITES_BYTES, PendingWrites } from './pending-writes.js';
import type { RingMemory } from './ring.js';

const PROPOSALS_HEAD = 0;
const PROPOSALS_TAIL = 64;
const SLEEPING = 128;
const LEASE_UNTIL = 192;
const PULSE = 256;
const SPACE_WANTED = 320;
const FRESH_UNTIL = 384;
const BEHIND = 448;
const COMMIT_LOCK = 512;
const APPLIED = 576;
const READ_LEASE_UNTIL = 640;
const SETTLED = 704;
const UNCOMMITTED = 768;
const WALL_LEAD = 832;
const LISTENERS = 896;
const PAGE = 4096;
const TAIL = PAGE;
const PENDING = TAIL + Math.ceil(TAIL_BYTES / PAGE) * PAGE;
const DATA = PENDING + Math.ceil(PENDING_WRITES_BYTES / PAGE) * PAGE;
const MIB = 1024 * 1024;
/** Bounds of the proposal ring's size: for the largest record, and for several turns of a busy acceptor. */
const CAPACITY_MIN = 4 * MIB;
const CAPACITY_MAX = 16 * MIB;

/** The ring gets about `bytes`. A burst makes all of it resident. */
export function reserveLane(bytes: number = CAPACITY_MAX): SharedArrayBuffer {
  const capacity = Math.min(Math.max(2 ** Math.floor(Math.log2(bytes)), CAPACITY_MIN), CAPACITY_MAX);
  const buffer = new SharedArrayBuffer(DATA + capacity);
  const memory = new LaneMemory(buffer);
  memory.revokeAll();
  memory.noteClocks(wallLead());
  memory.uncommittedMs = Number.POSITIVE_INFINITY;
  memory.stallsAt = Number.POSITIVE_INFINITY;
  return buffer;
}

export class LaneMemory {
  readonly words: Int32Array;
  readonly bytes: Uint8Array;
  readonly proposals: RingMemory;
  /** Byte offset of the consensus thread's doorbell. */
  readonly bell = SLEEPING;
  /** 1 while the acceptor waits for space in the ring. The consensus thread then rings the acceptor's doorbell. */
  readonly roomWanted: Flag;
  /**
   * 1 while committed entries have yet to be passed to the shards. Other nodes may have acknowledged them, so a lease
   * is not enough for a read.
   */
  readonly behind: Flag;
  /** The consensus thread sets it in each round, and the acceptor clears it to see whether they go on. */
  readonly pulse: Flag;
  /** The number of the last proposal up to which all have been passed on or refused (messages/proposal.ts). */
  readonly settled: Flag;
  /** 1 while clients of this node wait to hear of other nodes' writes, as key events or in blocking commands. */
  readonly listeners: Flag;
  readonly commitLock: CommitLock;
  readonly pending: PendingWrites;
  readonly #leaseUntil: Flag;
  readonly #readLeaseUntil: Flag;
  readonly #freshUntil: Flag;
  /** How far the wall clock was ahead of the monotonic one when the deadlines were last known to hold, modulo 2^32. */
  readonly #wallLead: Flag;
  /** Index and time. */
  readonly #applied: BigInt64Array;
  /** `uncommittedMs` and `stallsAt`. */
  readonly #uncommitted: Float64Array;

  constructor(buffer: SharedArrayBuffer) {
    this.words = new Int32Array(buffer);
    this.bytes = new Uint8Array(buffer);
    this.proposals = {
      words: this.words,
      head: PROPOSALS_HEAD,
      tail: PROPOSALS_TAIL,
      data: DATA,
      capacity: buffer.byteLength - DATA,
      wrapsEarly: true,
    };
    this.roomWanted = new Flag(this.words, SPACE_WANTED);
    this.behind = new Flag(this.words, BEHIND);
    this.pulse = new Flag(this.words, PULSE);
    this.settled = new Flag(this.words, SETTLED);
    this.listeners = new Flag(this.words, LISTENERS);
    this.commitLock = new CommitLock(this.words, COMMIT_LOCK);
    this.#leaseUntil = new Flag(this.words, LEASE_UNTIL);
    this.#readLeaseUntil = new Flag(this.words, READ_LEASE_UNTIL);
    this.pending = new PendingWrites(this.words, PENDING);
    this.#freshUntil = new Flag(this.words, FRESH_UNTIL);
    this.#wallLead = new Flag(this.words, WALL_LEAD);
    this.#applied = new BigInt64Array(buffer, APPLIED, 2);
    this.#uncommitted = new Float64Array(buffer, UNCOMMITTED, 2);
  }

  get tail(): LogTail {
    return new LogTail(this.words.buffer as SharedArrayBuffer, TAIL);
  }

  /** Consensus thread: the entries up to `index` are in the commit rings, or have been applied by the acceptor. */
  setApplied(index: number, timeMs: number): void {
    Atomics.store(this.#applied, 1, BigInt(Math.ceil(timeMs)));
    Atomics.store(this.#applied, 0, BigInt(index));
  }

  get appliedIndex(): number {
    return Number(Atomics.load(this.#applied, 0));
  }

  /** Read after `appliedIndex`, it is at least that entry's time. */
  get appliedMs(): number {
    return Number(Atomics.load(this.#applied, 1));
  }

  /** On the leader: the time of the oldest entry that is not committed, or Infinity. Read it before `hasLease`. */
  get uncommittedMs(): number {
    return this.#uncommitted[0] as number;
  }

  set uncommittedMs(timeMs: number) {
    this.#uncommitted[0] = timeMs;
    // An atomic operation, so that no later reading of the clock precedes the store.
    this.settled.add(0);
  }

  /** Consensus thread: when the commit of that entry counts as stalled (monotonicMs), or Infinity. */
  set stallsAt(at: number) {
    this.#uncommitted[1] = at;
  }

  /** Acceptor. The log's time would not do, because it jumps with the wall clock and when a test advances it. */
  isCommitStalled(): boolean {
    const at = this.#uncommitted[1] as number;
    return at !== Number.POSITIVE_INFINITY && monotonicMs() > at;
  }

  /**
   * Consensus thread: the deadlines take account of all suspends until `wallLead()` was read (base/system/suspends.ts).
   * After a suspend, the acceptor trusts no deadline until this is called.
   */
  noteClocks(lead: number): void {
    this.#wallLead.set(lead | 0);
  }

  /** Consensus thread: no read may be answered without it, until it sets the next deadlines. */
  revokeAll(): void {
    for (const flag of [this.#leaseUntil, this.#readLeaseUntil, this.#freshUntil]) flag.set(NEVER);
  }

  /** Consensus thread: no other node can lead for `ms` after `now` (monotonicMs). `ms <= 0` revokes the lease. */
  setLease(now: number, ms: number): void {
    setUntil(this.#leaseUntil, now, ms);
  }

  /** Consensus thread: the same for a follower's read lease. */
  setReadLease(now: number, ms: number): void {
    setUntil(this.#readLeaseUntil, now, ms);
  }

  /** Acceptor: whether every committed write is applied or among the pending ones right now. */
  hasReadLease(): boolean {
    return this.#isInFuture(this.#readLeaseUntil);
  }

  /** Consensus thread: for `ms` after `now`, this node's data is recent enough for reads that accept staleness. */
  setFresh(now: number, ms: number): void {
    setUntil(this.#freshUntil, now, ms);
  }

  /** Acceptor: whether no other node can lead right now. The node's status may be older than an election. */
  leadsForCertain(): boolean {
    return this.#isInFuture(this.#leaseUntil);
  }

  /** Acceptor: whether the shards and their commit rings are known to hold every committed write right now. */
  hasLease(): boolean {
    return this.leadsForCertain() && this.behind.get() === 0 && !this.commitLock.isApplying;
  }

  /** Acceptor: whether the data is within the staleness limit right now. */
  isFresh(): boolean {
    return this.#isInFuture(this.#freshUntil);
  }

  #isInFuture(flag: Flag): boolean {
    const lead = this.#wallLead.get();
    const until = flag.get();
    if (until === NEVER) return false;
    const now = monotonicMs();
    const left = (until - (now % WRAP) + WRAP) % WRAP;
    return left > 0 && left < WRAP / 2 && ((Date.now() - now - lead) | 0) < SUSPEND_MIN_MS;
  }
}

/** A thread that is preempted between the two readings gets too little, so the acceptor trusts less. */
export function wallLead(): number {
  return Date.now() - monotonicMs();
}

const NEVER = -1;
/** Deadlines are stored modulo this to fit in a word. Times that are compared are much closer together. */
const WRAP = 2 ** 31;

function setUntil(flag: Flag, now: number, ms: number): void {
  flag.set(ms <= 0 ? NEVER : (now + Math.floor(ms)) % WRAP);
}

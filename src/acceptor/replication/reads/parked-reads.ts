/**
 * The queue of reads that wait for a read index, because this node is a follower or has no lease. They run once the
 * leader has returned the index and the shards have applied the log up to it (Raft dissertation, section 6.4).
 *
 * A read that may meet a key that is due needs a *strict* read index, which also covers the entries that the leader has
 * not committed yet. That brings the safe time (safe-time.ts) up to the moment of asking, unless the commit has stalled.
 */

import { isAfter, numberAfter } from '../../../base/serial-number.js';
import type { LaneMemory } from '../../../rings/lane-memory.js';
import type { ReadsAllowed } from '../../../rings/messages/consensus.js';
import { REPLACED } from '../../../rings/messages/trouble.js';
import type { Connection } from '../../connection/connection.js';
import { CATCH_UP_POLL_MS } from '../../shards/committed.js';
import type { ShardPort } from '../../shards/shard-port.js';
import type { ReadBarrier } from '../../turn/log-route.js';
import { neededOnLeader, type SafeTime, TOLERANCE_MS } from './safe-time.js';

/** Called when reads may run, or with an error if they must fail. */
export type Settle = (error: string | undefined) => void;

interface Parked {
  number: number;
  readonly arrival: number;
  readonly earlierWrites: number;
  /** The safe time that they need if a key is due: at most the present, and 0 once they have asked strictly. */
  neededMs: number;
  /** The safe time that their release brings. */
  readonly safeMs: number;
  readonly senders: readonly Connection[];
  /** The reads need the newest data even if clients may read stale data. */
  readonly needsNewest: boolean;
  readonly settles: Settle[];
  /** They would see the entries of another leader, whose slot locks do not hold them back. */
  missesLocks: boolean;
}

export interface ParkedReadsOptions {
  readonly ports: readonly ShardPort[];
  /** Requests a read index for all reads up to this sequence number. */
  readonly ask: (number: number, isStrict: boolean) => void;
  /** While this node holds the lease, reads wait only for the shards to apply their commit rings. */
  readonly lane: Pick<LaneMemory, 'hasLease' | 'isFresh' | 'uncommittedMs' | 'isCommitStalled'>;
  readonly safeTime: SafeTime;
  /** The log's time. */
  readonly now: () => number;
  /** Publishes the requests for a read index. */
  readonly publish: () => void;
  /** When a connection's current request arrived, or else the present, as the acceptor's count of reads. */
  readonly arrivalOf: (connection?: Connection) => number;
  /** Counts the writes that a later read must follow even if they are not acknowledged: on a single node, all. */
  readonly earlierWrites: () => number;
  /** Applies committed entries on idle shards. */
  readonly runCommitted: () => void;
}

export class ParkedReads {
  readonly #options: ParkedReadsOptions;
  readonly #parked: Parked[] = [];
  readonly #allowed: ReadsAllowed[] = [];
  readonly #latest = new Map<Connection, Settle[]>();
  /** The callbacks of `afterReads` that are still waiting. */
  readonly #callbacks = new Set<() => void>();
  #number = 0;
  /** The last reads that need more than the lease. Until they are released, so do all later ones. */
  #lastAsked: Parked | undefined;
  /** The shards have all writes that were acknowledged before the requests up to this arrival. */
  #confirmed = { arrival: -1, earlierWrites: 0, atMs: 0 };
  #isPolling = false;
  /** The error for all reads, once the consensus thread has ended. */
  #refusal: string | undefined;
  /** The error for reads that need a read index, while this node is down. */
  #downError: string | undefined;
  /** Whether clients may read while it is down. */
  allowsStale = (): boolean => false;

  constructor(options: ParkedReadsOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#parked.length === 0;
  }

  /** Whether `behind` finds anything for some connection. */
  get hasSenders(): boolean {
    return this.#latest.size !== 0;
  }

  /** Whether some reads have their read index and wait only for the shards. */
  get hasAllowed(): boolean {
    return this.#allowed.length !== 0;
  }

  /** Whether the connection's next read needs no read index, because it arrived before one was asked for. */
  isConfirmed(connection: Connection): boolean {
    return connection.exchanges.length === 0 && this.covers(this.arrivalOf(connection));
  }

  /** The same for a read with this arrival. After a pause in its pipeline, further keys may have become due. */
  covers(arrival: number): boolean {
    const { safeTime, now, earlierWrites } = this.#options;
    // A request that arrived before the read may have been proposed only since.
    if (arrival > this.#confirmed.arrival || earlierWrites() !== this.#confirmed.earlierWrites) return false;
    const nowMs = now();
    return nowMs - this.#confirmed.atMs <= TOLERANCE_MS || !safeTime.isBehind(nowMs);
  }

  arrivalOf(connection: Connection): number {
    return this.#options.arrivalOf(connection);
  }

  /** Returns whether clients may read this node's data however old it is. If so, lets keys expire by its own clock. */
  startStaleRead(): boolean {
    if (this.#downError === undefined || !this.allowsStale()) return false;
    this.#options.safeTime.expireUpTo(this.#options.now());
    return true;
  }

  /** Whether a READONLY client may read now. */
  acceptsStale({ readsStale }: Connection): boolean {
    return readsStale && this.#options.lane.isFresh();
  }

  /** With an error, ends the wait of all reads. */
  setDown(error: string | undefined): void {
    this.#downError = error;
    if (error === undefined) return;
    this.#allowed.length = 0;
    this.#settle(this.#number, error);
  }

  /** What is called when the connection's last parked read may run. A read that only has to follow it adds itself. */
  behind(connection: Connection): Settle[] | undefined {
    return this.#latest.get(connection);
  }

  /** `senders` are the connections that go on sending meanwhile. */
  park(
    senders: readonly Connection[],
    settle: Settle,
    barrier: ReadBarrier = 'acknowledged',
    needsNewest = false,
  ): void {
    const { ports, ask, lane, safeTime, now, arrivalOf, earlierWrites } = this.#options;
    const timeMs = now();
    const { uncommittedMs } = lane;
    const isLeased = barrier === 'acknowledged' && this.#lastAsked === undefined && lane.hasLease();
    const isLeading = isLeased || Number.isFinite(uncommittedMs);
    // A follower's clock is behind, and reaches the leader's time of this moment only with the read index.
    const wantedMs = isLeading ? neededOnLeader(timeMs, lane.isCommitStalled()) : Number.POSITIVE_INFINITY;
    const safeMs = isLeading ? Math.min(timeMs, uncommittedMs) : 0;
    const isStrict = barrier === 'uncommitted' || (safeMs < wantedMs && safeTime.isBehind(Math.min(wantedMs, timeMs)));
    const neededMs = isStrict ? 0 : wantedMs;
    const number = numberAfter(this.#number);
    this.#number = number;
    const settles = [settle];
    const parked = {
      number,
      arrival: arrivalOf(),
      earlierWrites: earlierWrites(),
      neededMs,
      safeMs,
      senders,
      needsNewest,
      settles,
      missesLocks: false,
    };
    this.#parked.push(parked);
    if (isStrict || barrier !== 'acknowledged') this.#lastAsked = parked;
    for (const sender of senders) this.#latest.set(sender, settles);
    const refusal = this.#refusal ?? (isLeased ? undefined : this.#downError);
    if (refusal !== undefined) {
      setImmediate(() => this.#settle(number, refusal));
      return;
    }
    if (isStrict || !isLeased) {
      ask(number, isStrict);
      return;
    }
    const positions = ports.map(({ committed }) => committed.head);
    // Reads must not be released within the turn that parks them.
    setImmediate(() => this.allow({ type: 'reads', number, positions }));
  }

  /** Calls back when the reads so far have been released, or wait for a commit, which may be waiting for the caller. */
  afterReads(callback: () => void): void {
    const last = this.#parked.at(-1);
    if (last === undefined || this.#lastAsked !== undefined) {
      callback();
      return;
    }
    this.#callbacks.add(callback);
    last.settles.push(() => this.#callbacks.delete(callback) && callback());
  }

  /** The entries that the first reads have waited for have brought keys that are due, so all ask again. */
  #askStrictly(): void {
    const { ask, publish } = this.#options;
    this.#number = numberAfter(this.#number);
    for (const parked of this.#parked) {
      parked.number = this.#number;
      parked.neededMs = 0;
    }
    this.#lastAsked = this.#parked.at(-1);
    ask(this.#number, true);
    publish();
    const callbacks = [...this.#callbacks];
    this.#callbacks.clear();
    for (const callback of callbacks) callback();
  }

  /** A read barrier: resolves once reads will see all writes acknowledged so far. Rejects without a read index. */
  wait(needsNewest = true, barrier: ReadBarrier = 'acknowledged', reader?: Connection): Promise<void> {
    if (this.startStaleRead()) return needsNewest ? Promise.reject(new Error(this.#downError)) : Promise.resolve();
    return new Promise((resolve, reject) => {
      const settle: Settle = (error) => (error === undefined ? resolve() : reject(new Error(error)));
      this.park(reader === undefined ? [] : [reader], settle, barrier, needsNewest);
    });
  }

  /** Call before a former leader applies its successor's entries. The reads of clients that `needLocks` will fail. */
  noteSuccessor(needLocks: (sender: Connection) => boolean): void {
    for (const parked of this.#parked) parked.missesLocks ||= parked.senders.some(needLocks);
  }

  allow(allowed: ReadsAllowed): void {
    this.#allowed.push(allowed);
    this.#poll();
  }

  refuse(number: number, error: string): void {
    this.#settle(number, error);
  }

  /** Fails the waiting reads and all later ones: no read index will come. */
  close(error: string): void {
    this.#refusal = error;
    this.#downError = undefined;
    this.#allowed.length = 0;
    this.#settle(this.#number, error);
  }

  /** Call at the end of a turn. A shard's thread causes one with its replies, long before the timer would fire. */
  review(): void {
    if (this.#allowed.length !== 0 && this.#hasRun(this.#allowed[0] as ReadsAllowed))
      queueMicrotask(() => this.#poll());
  }

  #hasRun({ positions }: ReadsAllowed): boolean {
    return this.#options.ports.every(
      ({ committed, shard }) => committed.isBypassed || committed.hasRun(positions[shard] as number),
    );
  }

  #poll(): void {
    this.#options.runCommitted();
    while (this.#allowed.length !== 0) {
      const first = this.#allowed[0] as ReadsAllowed;
      if (!this.#hasRun(first)) {
        this.#pollLater();
        return;
      }
      this.#allowed.shift();
      this.#options.safeTime.advanceTo(first.safeMs ?? 0);
      this.#settle(first.number, undefined);
    }
  }

  #pollLater(): void {
    if (this.#isPolling) return;
    this.#isPolling = true;
    setTimeout(() => {
      this.#isPolling = false;
      this.#poll();
    }, CATCH_UP_POLL_MS);
  }

  #settle(number: number, error: string | undefined): void {
    const { ports, safeTime, now } = this.#options;
    const isCaughtUp = error === undefined && !ports.some(({ committed }) => committed.isBypassed);
    for (let first = this.#parked[0]; first !== undefined && !isAfter(first.number, number); first = this.#parked[0]) {
      if (error === undefined) safeTime.advanceTo(first.safeMs);
      if (error === undefined && safeTime.isBehind(Math.min(first.neededMs, now()))) {
        this.#askStrictly();
        return;
      }
      if (isCaughtUp) this.#confirmed = { arrival: first.arrival, earlierWrites: first.earlierWrites, atMs: now() };
      this.#releaseFirst(error ?? (first.missesLocks ? REPLACED : undefined));
    }
  }

  #releaseFirst(error: string | undefined): void {
    const first = this.#parked.shift() as Parked;
    if (first === this.#lastAsked) this.#lastAsked = undefined;
    // A call may run a turn, whose reads then join the list.
    for (const settle of first.settles) settle(this.startStaleRead() && !first.needsNewest ? undefined : error);
    for (const sender of first.senders) if (this.#latest.get(sender) === first.settles) this.#latest.delete(sender);
  }
}

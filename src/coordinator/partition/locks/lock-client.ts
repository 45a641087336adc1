/**
 * The locks of one split command, transaction or script, on its client's node (docs/internals/partitioning.md#isolation). This is
 * two-phase locking: a slot is locked before the first step that uses it, and all are released after the last step.
 *
 * No deadlock lasts. Until the unit has written, it waits only briefly while it has locks, and then starts over. After that
 * it can only wait, which is safe if no other unit does the same: hence ESCALATION_LOCK. One that lacks that lock fails
 * if it waits in vain.
 *
 * Next: channel.ts, and lock-server.ts at each group's leader.
 */
import { assert, debugAssert } from '../../../base/assert.js';
import { Failure } from '../../../rings/messages/value.js';
import type { GroupId } from '../protocol/map.js';
import { ESCALATION_LOCK, type LockId, LockSet } from './lock-id.js';
import { IDLE_PERIODS, type LockCall, type LockReply, type SetTimer } from './lock-protocol.js';

/** How long a unit with locks first waits for further ones. It doubles with each attempt, up to a period. */
const PATIENCE_MS = 15;
/** The pause before a group is asked again whose leader or slots are changing. */
const [RETRY_MS, RETRY_MAX_MS] = [10, 100];
/** Holders take turns, so a unit without locks waits for them this many times as long as for a group. */
const QUEUE_TIMEOUTS = 6;
/** A group counts as down when its channel has failed this often. */
const FAILURES_MAX = 3;
/** After a write, the wait for a lock outlasts a frozen holder by this many periods. */
const LATE_PERIODS = IDLE_PERIODS + 2;

/** Thrown by a step of a unit that has changed nothing. The unit must run again from its beginning. */
export const START_OVER = new Failure('TRYAGAIN it must start over');
export const LOCKED = new Failure('TRYAGAIN a split transaction or script keeps its keys locked');
const LOST = new Failure('TRYAGAIN it has lost its locks');
const NO_LEADER = new Failure("CLUSTERDOWN the key's group has no leader, or its slot is still moving");

/** A Failure is an error of the leader, or a broken channel. */
export type LockOutcome = LockReply | Failure;

/** A connection to a group's leader. Its locks end when it closes. */
export interface LockChannel {
  readonly isClosed: boolean;
  lock(call: Omit<LockCall, 'node'>): Promise<LockOutcome>;
  /** Releases its locks, and does not wait for that. */
  end(): void;
}

export interface LockClientPorts<Channel> {
  readonly periodMs: number;
  /** The limit on the wait for a group. */
  readonly timeoutMs: number;
  readonly now: () => number;
  readonly setTimer: SetTimer;
  readonly ownerOf: (lock: LockId) => GroupId;
  readonly open: (group: GroupId) => Channel;
  /** Called while a unit that must start over still has its locks. */
  readonly beforeRelease: () => Promise<void>;
}

interface Open<Channel> {
  readonly channel: Channel;
  /** When its last request was sent. The leader has heard from this unit no earlier than that. */
  sentAt: number;
  /** Undefined until it has any. */
  locks: LockSet | undefined;
  /** Its keys were used before another lock was granted, and nothing has shown since that it still has its locks. */
  isInDoubt: boolean;
}

type Missing = readonly (readonly [GroupId, readonly LockId[]])[];

const none = (): LockId[] => [];

export class LockClient<Channel extends LockChannel> {
  readonly #ports: LockClientPorts<Channel>;
  readonly #isShared: boolean;
  /** The locks that the unit takes before its first step. It grows with what each attempt turns out to need. */
  readonly wanted: LockSet = new LockSet();
  readonly #open = new Map<GroupId, Open<Channel>>();
  readonly #held = new LockSet();
  /** A step may have written. The unit must now keep its locks to its end, and can only wait for further ones. */
  hasEffects = false;
  /** It has needed a further lock since then. */
  hasLockedLate = false;
  /** For a unit that has something better to do than to wait for other holders. */
  waitLimitMs = Number.POSITIVE_INFINITY;
  /** When it first needed a lock. */
  #beganAt: number | undefined;
  #attempts = 0;
  #failures = 0;
  #steps = 0;
  #isInStep = false;
  #hasAdvanced = false;
  #stopRenewing: (() => void) | undefined;

  constructor(ports: LockClientPorts<Channel>, isShared: boolean) {
    this.#ports = ports;
    this.#isShared = isShared;
  }

  /**
   * Locks the step's slots, and calls `send`, which must use the channel of each. Rejects with START_OVER, or with the
   * error that ends the unit.
   */
  step<T>(
    locks: readonly LockId[],
    writes: boolean,
    send: (channelOf: (lock: LockId) => Channel) => Promise<T>,
  ): Promise<T> {
    return this.#inStep(async () => {
      debugAssert(!this.hasEffects || this.#steps !== 0, 'a unit that has written does not start over');
      await this.#acquire(locks);
      if (this.#mayHaveExpired) await this.#confirm([...this.#open.values()]);
      debugAssert(!(writes && this.#isShared) || locks.length === 0, 'no slot is written under a shared lock');
      this.hasEffects ||= writes;
      this.#steps++;
      const all = [...this.#open.values()];
      return send((lock) => {
        const open = all.find(({ locks }) => locks?.has(lock));
        assert(open !== undefined, 'a slot is locked before a step uses it');
        open.sentAt = this.#ports.now();
        open.isInDoubt = false;
        return open.channel;
      });
    });
  }

  /** Call if a step has failed. Throws START_OVER if that is because its channel has closed, and the unit may do so. */
  checkChannels(): void {
    const isBroken = [...this.#open.values()].some(({ channel }) => channel.isClosed);
    if (isBroken && !this.hasEffects && ++this.#failures < FAILURES_MAX) throw this.interrupt(LOST);
  }

  /** Call when the unit has used its slots without their channels, which would have shown a lost lock. */
  doubt(): void {
    for (const open of this.#open.values()) open.isInDoubt = true;
  }

  /** START_OVER if the unit may still do that, and otherwise `error`. */
  interrupt(error: Failure): Failure {
    return this.hasEffects || this.#ageMs > this.#ports.timeoutMs ? error : START_OVER;
  }

  /** Call after the last step. Rejects like `step` unless there was a moment at which the unit had all its locks. */
  async validate(): Promise<void> {
    const doubtful = [...this.#open.values()].filter(({ isInDoubt }) => isInDoubt);
    if (doubtful.length !== 0) await this.#inStep(() => this.#confirm(doubtful));
  }

  /** Releases all locks. A unit that starts over calls this first. */
  release(): void {
    for (const { channel } of this.#open.values()) channel.end();
    this.#open.clear();
    this.#held.clear();
    this.#stopRenewing?.();
    this.#stopRenewing = undefined;
    this.#steps = 0;
  }

  async #inStep<T>(run: () => Promise<T>): Promise<T> {
    debugAssert(!this.#isInStep, 'a unit has one step at a time');
    this.#isInStep = true;
    try {
      return await run();
    } finally {
      this.#isInStep = false;
      this.#hasAdvanced = true;
    }
  }

  get #ageMs(): number {
    return this.#beganAt === undefined ? 0 : this.#ports.now() - this.#beganAt;
  }

  get #mayHaveExpired(): boolean {
    const since = this.#ports.now() - (IDLE_PERIODS - 1) * this.#ports.periodMs;
    for (const { channel, sentAt, locks } of this.#open.values())
      if (locks !== undefined && (channel.isClosed || sentAt < since)) return true;
    return false;
  }

  async #confirm(all: readonly Open<Channel>[]): Promise<void> {
    const holding = all.filter(({ locks }) => locks !== undefined);
    const outcomes = await Promise.all(holding.map((open) => this.#call(open, [], 0)));
    if (outcomes.some((outcome) => outcome !== 'granted')) throw this.interrupt(LOST);
    for (const open of holding) open.isInDoubt = false;
  }

  #call(open: Open<Channel>, locks: readonly LockId[], waitMs: number): Promise<LockOutcome> {
    open.sentAt = this.#ports.now();
    return open.channel.lock({
      locks,
      isShared: this.#isShared,
      hasWritten: this.hasEffects,
      ageMs: this.#ageMs,
      waitMs,
    });
  }

  /** Renews the locks unless a step is stuck, for which other clients must not wait. */
  readonly #renew = (): void => {
    this.#stopRenewing = this.#ports.setTimer(this.#ports.periodMs, this.#renew);
    if ((!this.#isInStep || this.#hasAdvanced) && !this.#mayHaveExpired)
      for (const open of this.#open.values()) if (open.locks !== undefined) void this.#call(open, [], 0);
    this.#hasAdvanced = false;
  };

  async #acquire(locks: readonly LockId[]): Promise<void> {
    for (const lock of locks) this.wanted.add(lock);
    debugAssert(this.#held.list.length <= this.wanted.list.length, 'a lock that is held stays wanted');
    if (this.wanted.list.length === this.#held.list.length) return;
    this.#beganAt ??= this.#ports.now();
    if (this.#steps !== 0) this.doubt();
    const outcome = await (this.hasEffects ? this.#acquireLate() : this.#acquireEarly());
    if (outcome !== 'granted') throw errorOf(outcome);
  }

  async #acquireEarly(): Promise<LockOutcome> {
    const { timeoutMs } = this.#ports;
    for (;;) {
      // Mostly nobody else wants the locks, and one round trip gets them all.
      const missing = this.#attempts === 0 && this.#open.size === 0 ? this.#missing() : [];
      const outcome = await (missing.length > 1 ? this.#takeAtOnce(missing, 0) : this.#takeInOrder());
      if (outcome === 'granted') return outcome;
      this.#attempts++;
      const isDown = outcome instanceof Failure && ++this.#failures >= FAILURES_MAX;
      const limitMs = outcome === 'busy' ? Math.min(QUEUE_TIMEOUTS * timeoutMs, this.waitLimitMs) : timeoutMs;
      if (isDown || this.#ageMs > limitMs) return outcome;
      assert(!this.hasEffects, 'only a unit that has not written releases its locks to take them again');
      const hasRead = this.#steps !== 0;
      if (hasRead) await this.#ports.beforeRelease();
      this.release();
      if (outcome !== 'busy') await this.#sleep(Math.min(RETRY_MS * this.#attempts, RETRY_MAX_MS));
      if (hasRead) return START_OVER;
    }
  }

  async #acquireLate(): Promise<LockOutcome> {
    const { now, periodMs, timeoutMs } = this.#ports;
    this.hasLockedLate = true;
    // Without the escalation lock, the unit may be part of a deadlock. One with it waits for the others to yield.
    const until = now() + (this.#held.has(ESCALATION_LOCK) ? timeoutMs : LATE_PERIODS * periodMs);
    for (;;) {
      // Each wait is short, because the leader cannot tell meanwhile whether this node has frozen.
      const outcome = await this.#takeAtOnce(this.#missing(), periodMs);
      if (outcome !== 'busy' && outcome !== 'elsewhere') return outcome;
      if (now() > until) return outcome;
      this.#hasAdvanced = true;
      if (outcome === 'elsewhere') await this.#sleep(RETRY_MS);
    }
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.#ports.setTimer(ms, resolve));
  }

  /** The missing locks by group, in the order in which all units take them. */
  #missing(): Missing {
    const { ownerOf } = this.#ports;
    const byGroup = new Map<GroupId, LockId[]>();
    for (const lock of this.wanted.list)
      if (!this.#held.has(lock)) byGroup.getOrInsertComputed(ownerOf(lock), none).push(lock);
    const rank = (group: GroupId): string => (group === ownerOf(ESCALATION_LOCK) ? '' : group);
    return [...byGroup].sort(([a], [b]) => (rank(a) < rank(b) ? -1 : 1));
  }

  async #takeAtOnce(missing: Missing, waitMs: number): Promise<LockOutcome> {
    const outcomes = await Promise.all(missing.map(([group, locks]) => this.#take(group, locks, waitMs)));
    const refusals = outcomes.filter((outcome) => outcome !== 'granted' && outcome !== 'skipped');
    return refusals.find((outcome) => outcome !== 'busy') ?? refusals[0] ?? 'granted';
  }

  /** A unit without locks keeps nobody waiting, so it stays in the queue for long. */
  async #takeInOrder(): Promise<LockOutcome> {
    const { timeoutMs, periodMs } = this.#ports;
    const patienceMs = Math.min(PATIENCE_MS * 2 ** this.#attempts, periodMs);
    // Slots may move during each wait.
    for (let [next] = this.#missing(); next !== undefined; [next] = this.#missing()) {
      const [group, locks] = next;
      const waitMs = Math.min(this.#held.list.length === 0 ? timeoutMs : patienceMs, this.waitLimitMs);
      const outcome = await this.#take(group, locks, waitMs);
      if (outcome !== 'granted' && outcome !== 'skipped') return outcome;
      this.#hasAdvanced = true;
    }
    return 'granted';
  }

  /** - skipped: the unit goes on without these locks, and no longer wants them. */
  async #take(group: GroupId, locks: readonly LockId[], waitMs: number): Promise<LockOutcome | 'skipped'> {
    const { open: connect, setTimer, periodMs, timeoutMs } = this.#ports;
    const open = this.#open.get(group) ?? { channel: connect(group), sentAt: 0, locks: undefined, isInDoubt: false };
    this.#open.set(group, open);
    this.#stopRenewing ??= setTimer(periodMs, this.#renew);
    const outcome = await this.#call(open, locks, waitMs);
    if (outcome === 'granted') {
      open.locks ??= new LockSet();
      for (const set of [open.locks, this.#held]) for (const lock of locks) set.add(lock);
    }
    if (outcome === 'granted' || outcome === 'busy' || open.locks !== undefined) return outcome;
    // The next attempt needs a channel to another node.
    open.channel.end();
    this.#open.delete(group);
    const isBrief = outcome === 'elsewhere' && this.#ageMs < timeoutMs / 2;
    if (isBrief || locks.some((lock) => lock !== ESCALATION_LOCK)) return outcome;
    // The escalation lock only prevents deadlocks, so a unit does without it if its group is down.
    this.wanted.delete(ESCALATION_LOCK);
    return 'skipped';
  }
}

function errorOf(outcome: 'busy' | 'elsewhere' | Failure): Failure {
  return outcome === 'busy' ? LOCKED : outcome === 'elsewhere' ? NO_LEADER : outcome;
}

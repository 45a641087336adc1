/**
 * Applies committed entries in order. Batches go to the shards' commit rings. The applier does not wait for the shards
 * unless too much is queued for one of them. Batches that were written for other shards go through rerouter.ts first.
 * Local changes, transactions and the writes of scripts go to the acceptor, and later entries wait for `localDone`.
 *
 * Next: shard-commits.ts for batches, and `take` in replication/replication.ts for the rest.
 */

import type { CommitLock } from '../../rings/commit-lock.js';
import type { Mark } from '../../rings/messages/commit.js';
import type { Genesis, LevelNext, LocalNext, TermNext, UnitsEntry, UnitsNext } from '../../rings/messages/consensus.js';
import { readGenesis } from '../../rings/messages/genesis.js';
import {
  ENTRY_FORMAT,
  ENTRY_HEADER,
  ENTRY_KIND,
  type EntryHead,
  LOG_ACCEPTORS,
  LOG_BATCHES,
  LOG_COMPARE,
  LOG_GENESIS,
  LOG_LEVEL,
  LOG_LOCAL,
  LOG_TICK,
  LOG_UNITS,
  LOG_WRITES,
  mayWrite,
  readEntryHead,
  readSections,
} from '../../rings/messages/log-entry.js';
import { stringMaxOf } from '../../rings/messages/string-max.js';
import { ownBytes, STEP_BYTES } from '../own-bytes.js';
import type { Entry } from '../raft/entry.js';
import { ENTRY_COMMANDS, ENTRY_EMPTY } from '../raft/entry.js';
import { type Acceptors, applyAcceptors } from './acceptors.js';
import type { Origins } from './origins.js';
import type { Rerouter, Rerouting } from './rerouter.js';
import type { ShardCommits } from './shard-commits.js';

/**
 * Applying pauses when this many bytes are queued for a shard outside its ring. Otherwise, replaying a log with many
 * large values could exhaust the memory from which shards fetch them.
 */
const WAITING_MAX = 16 * 1024 * 1024;

/** Consecutive entries of units go to the main thread together, until they have this many bytes. */
const UNITS_BYTES = 64 * 1024;
/** The largest entry of another kind that may go with them. */
const JOINED_BYTES = 8 * 1024;

type MainWork = LocalNext | LevelNext | TermNext | UnitsNext;

export interface ApplierOptions {
  readonly shards: readonly ShardCommits[];
  readonly rerouter: Pick<Rerouter, 'route'>;
  readonly origins: Origins;
  readonly lock: CommitLock;
  /** Called when the lock passes to the acceptor, which has waited for it. */
  readonly paused: () => void;
  /** Whether this node has yet to complete its first recovery, and so has served no client. */
  readonly isStarting?: () => boolean;
  /** Asks for another step() as soon as other work has had a turn. */
  readonly wake: () => void;
  /** Whether an entry was proposed by this run of this node. */
  readonly isOwn: (head: EntryHead) => boolean;
  /** Called when one of this node's entries takes effect. Returns whether its clients are still waiting. */
  readonly ownApplied: (head: EntryHead) => boolean;
  readonly local: (next: MainWork) => void;
  /** Called for the genesis entry. Call localDone() once all engines use its hash key. */
  readonly genesis: (index: number, genesis: Genesis) => void;
  /** Called right after a LOG_COMPARE entry has been applied. */
  readonly compare: (data: Uint8Array) => void;
  /** Called when the main thread has finished an entry, before the next begins. */
  readonly between?: () => void;
  /** Called when all entries up to `index` have been dispatched. */
  readonly applied: (index: number) => void;
}

export class Applier {
  readonly #options: ApplierOptions;
  readonly #queue: Entry[] = [];
  #head = 0;
  /** Index of the entry that is waiting for the main thread and blocks all later ones; 0 if none. */
  #localIndex = 0;
  #isLocalBegun = false;
  /** The rest of the entry after `index`, if that is partly dispatched. It is finished even while the applier is held. */
  #rerouting: Rerouting | undefined;
  /** The number of databases of the latest entry's origin. */
  #databases = 0;
  #stringMax = 0;
  /** A local client or the acceptor is waiting for an entry of the current step. */
  #isAwaited = false;
  /** Set on an idle follower: other nodes' writes wake the shards only once per tick. */
  mayDelayWake = false;
  #isHeld = false;
  /** Set during a dry run at the leader, which must know the last entry that the shards have. */
  isPaused = false;
  /** The latest entry's time. Never decreases. */
  timeMs = 0;
  /** The milliseconds by which `timeMs` was ahead of the leader's wall clock. */
  aheadMs = 0;
  /** All entries up to this index have been dispatched. */
  index = 0;
  /** The log's genesis, from its entry or a snapshot. It is set before any entry with an origin is applied. */
  genesis: Genesis | undefined;
  /** The feature level as of the latest entry. */
  level = 1;
  /** The Paxos acceptors of the leaderless database, as of the latest entry. */
  acceptors: Acceptors | undefined;
  /** Entry bytes dispatched since startup. */
  bytes = 0;
  /** Entry bytes that may be dispatched now. Negative after an entry that overdrew the budget. */
  budget = Number.POSITIVE_INFINITY;

  constructor(options: ApplierOptions) {
    this.#options = options;
  }

  /** Pauses applying until restored(), so that the shards can load a snapshot. */
  hold(): void {
    this.#isHeld = true;
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  get #hasBacklog(): boolean {
    return this.#options.shards.some((shard) => shard.hasBacklog);
  }

  get #isBetweenEntries(): boolean {
    return this.#localIndex === 0 && this.#rerouting === undefined;
  }

  /** The shards have finished their batches and no entry is in progress. */
  get isQuiet(): boolean {
    return this.#isBetweenEntries && this.#options.shards.every((shard) => shard.isDone);
  }

  /** Resumes after the shards have loaded the state as of `index`. Entries up to it are skipped. */
  restored(index: number, timeMs: number): void {
    this.#isHeld = false;
    this.index = index;
    this.timeMs = Math.max(this.timeMs, timeMs);
  }

  /** Advances past the entries that the acceptor has written and applied itself (tail.ts). */
  adopt({ index, timeMs, aheadMs }: Pick<Mark, 'index' | 'timeMs' | 'aheadMs'>, bytes: number): void {
    this.index = index;
    this.timeMs = timeMs;
    this.aheadMs = aheadMs;
    this.bytes += bytes;
  }

  /**
   * Queues one batch per shard after the entries dispatched so far. With `waits`, later entries wait for
   * localDone(). Returns false if the applier is held or within an entry.
   */
  cut(batches: readonly Uint8Array[], waits = false): boolean {
    if (!this.#isBetweenEntries || this.#isHeld) return false;
    for (const [i, shard] of this.#options.shards.entries()) {
      const batch = batches[i] as Uint8Array;
      shard.mark(this.#mark(this.index));
      shard.push(batch, 0, batch.byteLength, false);
      shard.publish();
    }
    if (waits) this.#localIndex = this.index;
    this.#isLocalBegun = true;
    return true;
  }

  /** Work is queued, so step() should be called again soon. */
  get isWaiting(): boolean {
    if (this.#isHeld) return this.#localIndex !== 0 && !this.#isLocalBegun;
    if (this.#localIndex !== 0) return !this.#isLocalBegun || this.#hasBacklog;
    return this.#head < this.#queue.length || this.#hasBacklog;
  }

  /** Some committed entries have not reached the commit rings yet. */
  get isBehind(): boolean {
    return this.#isHeld || this.isWaiting || !this.#isBetweenEntries;
  }

  add(entries: readonly Entry[]): void {
    for (const entry of entries) this.#queue.push(entry);
  }

  /** Dispatches as many entries as possible. */
  step(): void {
    const before = this.index;
    const { lock, shards } = this.#options;
    const isIdle = this.#head === this.#queue.length && this.#isBetweenEntries && shards.every(isSettled);
    if (isIdle && lock.isFree) return;
    const rerouting = this.#localIndex === 0 ? this.#rerouting : undefined;
    if ((rerouting !== undefined || this.#mayContinue() || lock.isOwed) && lock.tryApply()) {
      if (rerouting !== undefined) this.#reroute(rerouting);
      while (this.#mayContinue()) this.#apply(this.#queue[this.#head++] as Entry);
      // The lock is released before any wake-up, because a woken thread may take this one's core.
      for (const shard of shards) shard.flush();
      this.#unlock();
    }
    if (this.#head * 2 >= this.#queue.length) {
      this.#queue.splice(0, this.#head);
      this.#head = 0;
    }
    if (shards.some((shard) => shard.copySome())) this.#options.wake();
    for (const shard of shards) shard.publish(!this.mayDelayWake || this.#isAwaited);
    this.#unlock();
    this.#isAwaited = false;
    if (this.#localIndex !== 0 && !this.#isLocalBegun) this.#maybeBeginLocal();
    if (this.index !== before) this.#options.applied(this.index);
  }

  /** Releases the commit lock, unless part of an entry is still in a backlog. */
  #unlock(): void {
    const { lock, shards, paused } = this.#options;
    if (lock.isApplying && !shards.some((shard) => shard.hasBacklog) && lock.endApply()) paused();
  }

  #mayContinue(): boolean {
    if (this.#head === this.#queue.length || this.isPaused) return false;
    return this.#isBetweenEntries && !this.#isHeld && this.budget > 0 && !this.#areShardsFull();
  }

  #areShardsFull(): boolean {
    return this.#options.shards.some((shard) => shard.waitingBytes > WAITING_MAX);
  }

  #apply(entry: Entry): void {
    const { index, data } = entry;
    if (index <= this.index) return;
    if (index !== this.index + 1) throw new Error(`entry ${index} of the log comes behind entry ${this.index}`);
    this.bytes += data.byteLength;
    this.budget -= data.byteLength;
    // A leader begins its term with an empty entry. Reads of its predecessor may have to end first.
    if (entry.kind === ENTRY_EMPTY && this.#options.isStarting?.() === false) {
      this.#waitFor({ type: 'term', index, term: entry.term });
      return;
    }
    if (entry.kind !== ENTRY_COMMANDS) {
      this.index = index;
      return;
    }
    if (hasUnits(entry)) {
      this.#applyUnits(entry);
      return;
    }
    const head = this.#enter(entry);
    if (head.kind === LOG_GENESIS) {
      this.#localIndex = index;
      this.#isLocalBegun = true;
      this.genesis = readGenesis(data);
      this.level = this.genesis.level;
      this.#options.genesis(index, this.genesis);
      return;
    }
    if (head.kind === LOG_LEVEL && (data[ENTRY_HEADER] as number) > this.level) {
      this.level = data[ENTRY_HEADER] as number;
      this.#markAll(index);
      this.#waitFor({ type: 'level', index, level: this.level });
      return;
    }
    if (!mayWrite(head)) {
      this.#markAll(index);
      this.index = index;
      if (head.kind === LOG_COMPARE) this.#options.compare(data);
      if (head.kind === LOG_ACCEPTORS) this.acceptors = applyAcceptors(this.acceptors, data);
      return;
    }
    if (this.#options.origins.takesEffect(entry.index, entry.data, head)) this.#applyWrites(entry, head);
    else this.index = index;
  }

  /** Reads an entry's header and advances the time. */
  #enter({ index, data }: Entry): EntryHead {
    const head = readEntryHead(data);
    if (head.format > ENTRY_FORMAT) throw new Error(`entry ${index} of the log was written by a later version`);
    this.timeMs = Math.max(this.timeMs, head.timeMs);
    this.aheadMs = head.aheadMs;
    this.#stringMax = stringMaxOf(data);
    return head;
  }

  #applyUnits(first: Entry): void {
    const { isOwn, ownApplied } = this.#options;
    const run = [first];
    let bytes = first.data.byteLength;
    for (
      let next = this.#queue[this.#head];
      next?.index === first.index + run.length;
      next = this.#queue[++this.#head]
    ) {
      if (bytes >= UNITS_BYTES || !(hasUnits(next) || this.#mayJoinUnits(next))) break;
      run.push(next);
      bytes += next.data.byteLength;
    }
    this.bytes += bytes - first.data.byteLength;
    this.budget -= bytes - first.data.byteLength;
    const data = new Uint8Array(bytes);
    const entries: UnitsEntry[] = [];
    for (const entry of run) {
      const head = this.#enter(entry);
      if (!this.#options.origins.takesEffect(entry.index, entry.data, head)) continue;
      this.#databases = head.databases || this.#databases;
      const start = entries.at(-1)?.end ?? 0;
      const end = start + entry.data.byteLength;
      data.set(entry.data, start);
      entries.push({ ...this.#mark(entry.index), start, end, isOwn: isOwn(head) && ownApplied(head) });
    }
    this.#waitFor({ type: 'units', index: first.index + run.length - 1, entries, data });
  }

  /** Whether the main thread may replay this entry too (transactions/logged/replayed-batches.ts). */
  #mayJoinUnits({ kind, data }: Entry): boolean {
    const { isStarting, shards } = this.#options;
    if (isStarting?.() !== true || kind !== ENTRY_COMMANDS || data.byteLength > JOINED_BYTES) return false;
    const head = readEntryHead(data);
    return (
      head.kind === LOG_TICK || (head.kind === LOG_BATCHES && (shards.length === 1 || head.shards === shards.length))
    );
  }

  #applyWrites({ index, data }: Entry, head: EntryHead): void {
    const isOwn = this.#options.isOwn(head) && this.#options.ownApplied(head);
    this.#isAwaited ||= isOwn;
    const { shards, rerouter } = this.#options;
    const genesis = this.genesis as Genesis;
    this.#databases = head.databases || genesis.databases;
    if (head.kind === LOG_LOCAL) {
      this.#markAll(index);
      // A copy, because the buffer is transferred to the main thread.
      this.#uncopied = data;
      this.#waitFor({ type: 'local', index, data: ownBytes(data.byteLength), isOwn });
      return;
    }
    // Any entry gives its time to the due shards: the leader ticks only for its own, and may divide its keys differently.
    for (const shard of shards) if (shard.needsTime(this.timeMs)) shard.mark(this.#mark(index));
    if (head.kind === LOG_BATCHES && shards.length > 1 && head.shards !== shards.length) {
      this.#reroute(rerouter.route(data, this.#mark(index), genesis.hashKey));
      return;
    }
    if (head.kind === LOG_BATCHES) this.#dispatch(index, data, isOwn);
    this.index = index;
  }

  /** Continues rerouting an entry until it ends, needs a local change or has used up a slice. */
  #reroute(rerouting: Rerouting): void {
    const { done, value: change } = rerouting.next();
    this.#rerouting = done ? undefined : rerouting;
    if (done) this.index++;
    else if (change === undefined) this.#options.wake();
    else this.#waitFor({ type: 'local', index: this.index + 1, data: change, isOwn: false });
  }

  #local: MainWork | undefined;
  /** The rest of a local change's entry, which has yet to be copied into `#local`. */
  #uncopied: Uint8Array | undefined;

  /** Blocks later entries until the main thread has applied this one. */
  #waitFor(next: MainWork): void {
    this.#isAwaited = true;
    this.#localIndex = next.index;
    this.#isLocalBegun = false;
    this.#local = next;
  }

  #dispatch(index: number, data: Uint8Array, isOwn: boolean): void {
    const { shards } = this.#options;
    for (const { shard, start, end } of readSections(data)) {
      // A single shard has all keys, however the origin placed them.
      const commits = shards[shards.length === 1 ? 0 : shard];
      if (commits === undefined) throw new Error(`entry ${index} of the log is for shard ${shard}, which is not there`);
      commits.mark(this.#mark(index));
      commits.push(data, start, end, !isOwn, true);
    }
  }

  #markAll(index: number): void {
    for (const shard of this.#options.shards) shard.mark(this.#mark(index));
  }

  #mark(index: number): Mark {
    return {
      index,
      timeMs: this.timeMs,
      aheadMs: this.aheadMs,
      databases: this.#databases,
      stringMax: this.#stringMax,
    };
  }

  /** Posts `#local` once the backlogs are empty. The acceptor waits for the shards, as it may have to run them. */
  #maybeBeginLocal(): void {
    if (!this.#copySome() || this.#hasBacklog) return;
    this.#isLocalBegun = true;
    this.#options.local(this.#local as MainWork);
  }

  /** Copies the next part of a local change. Returns true if `#local` is complete. */
  #copySome(): boolean {
    const rest = this.#uncopied;
    if (rest === undefined) return true;
    const { data } = this.#local as LocalNext;
    data.set(rest.subarray(0, STEP_BYTES), data.byteLength - rest.byteLength);
    this.#uncopied = rest.byteLength > STEP_BYTES ? rest.subarray(STEP_BYTES) : undefined;
    if (this.#uncopied !== undefined) this.#options.wake();
    return this.#uncopied === undefined;
  }

  /** The main thread has applied the entry at `index`, or a local change within it. */
  localDone(index: number): void {
    if (index !== this.#localIndex || !this.#isLocalBegun) return;
    this.#localIndex = 0;
    this.#local = undefined;
    if (this.#rerouting === undefined && index !== this.index) {
      this.index = index;
      this.#options.applied(index);
      this.#options.between?.();
    }
    this.step();
  }
}

const isSettled = (shard: ShardCommits): boolean => shard.isSettled;

function hasUnits({ kind, data }: Entry): boolean {
  return kind === ENTRY_COMMANDS && (data[ENTRY_KIND] === LOG_UNITS || data[ENTRY_KIND] === LOG_WRITES);
}

/**
 * Applies committed entries in order. Batches go to the shards' commit rings (next: shard-commits.ts), and local
 * changes go to the acceptor. The applier does not wait for the shards unless too much is queued for one of them.
 */

import type { Mark } from '../../message/commit.js';
import type { Genesis, LevelNext, LocalNext } from '../../message/consensus.js';
import { readGenesis } from '../../message/genesis.js';
import {
  ENTRY_FORMAT,
  ENTRY_HEADER,
  type EntryHead,
  LOG_BATCHES,
  LOG_COMPARE,
  LOG_GENESIS,
  LOG_LEVEL,
  LOG_LOCAL,
  readEntryHead,
  readSections,
} from '../../message/log-entry.js';
import type { Entry } from '../../raft/entry.js';
import { ENTRY_COMMANDS } from '../../raft/entry.js';
import type { Origins } from './origins.js';
import type { ShardCommits } from './shard-commits.js';

/**
 * Applying pauses when this many bytes are queued for a shard outside its ring. Otherwise, replaying a log with many
 * large values could exhaust the memory from which shards fetch them.
 */
const WAITING_MAX = 16 * 1024 * 1024;

export interface ApplierOptions {
  readonly shards: readonly ShardCommits[];
  readonly origins: Origins;
  /** Whether an entry was proposed by this run of this node. */
  readonly isOwn: (head: EntryHead) => boolean;
  /** Called when one of this node's entries takes effect. Returns whether its clients are still waiting. */
  readonly ownApplied: (head: EntryHead) => boolean;
  readonly local: (next: LocalNext | LevelNext) => void;
  /** Called for the genesis entry. Call localDone() once all engines use its hash key. */
  readonly genesis: (index: number, genesis: Genesis) => void;
  /** Called right after a LOG_COMPARE entry has been applied. */
  readonly compare: (data: Uint8Array) => void;
  /** All entries up to `index` have been dispatched. */
  readonly applied: (index: number) => void;
}

export class Applier {
  readonly #options: ApplierOptions;
  readonly #queue: Entry[] = [];
  #head = 0;
  /** Index of the entry that is waiting for the main thread and blocks all later ones; 0 if none. */
  #localIndex = 0;
  #isLocalBegun = false;
  /** A local client or the acceptor is waiting for an entry of the current step. */
  #isAwaited = false;
  /** Set on an idle follower: other nodes' writes wake the shards only once per tick. */
  mayDelayWake = false;
  #isHeld = false;
  /** The latest entry's time. Never decreases. */
  timeMs = 0;
  /** How far that time was ahead of the leader's wall clock. */
  aheadMs = 0;
  /** All entries up to this index have been dispatched. */
  index = 0;
  /** The feature level as of the latest entry. */
  level = 1;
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

  /** The shards have finished their batches and no local change is in progress. */
  get isQuiet(): boolean {
    return this.#localIndex === 0 && this.#options.shards.every((shard) => shard.isDone);
  }

  /** Resumes after the shards have loaded the state as of `index`. Entries up to it are skipped. */
  restored(index: number, timeMs: number): void {
    this.#isHeld = false;
    this.index = index;
    this.timeMs = Math.max(this.timeMs, timeMs);
  }

  /** Queues one batch per shard after the entries dispatched so far. Returns false if held or in a local change. */
  cut(batches: readonly Uint8Array[]): boolean {
    if (this.#localIndex !== 0 || this.#isHeld) return false;
    for (const [i, shard] of this.#options.shards.entries()) {
      const batch = batches[i] as Uint8Array;
      shard.mark(this.#mark(this.index));
      shard.push(batch, 0, batch.byteLength, false);
      shard.publish();
    }
    return true;
  }

  /** Work is queued, so step() should be called again soon. */
  get isWaiting(): boolean {
    if (this.#isHeld) return this.#localIndex !== 0 && !this.#isLocalBegun;
    if (this.#localIndex !== 0) return !this.#isLocalBegun;
    return this.#head < this.#queue.length || this.#options.shards.some((shard) => shard.hasBacklog);
  }

  /** Some committed entries have not reached the commit rings yet. */
  get isBehind(): boolean {
    return this.#isHeld || this.isWaiting || this.#localIndex !== 0;
  }

  add(entries: readonly Entry[]): void {
    for (const entry of entries) this.#queue.push(entry);
  }

  /** Dispatches as many entries as possible. */
  step(): void {
    const before = this.index;
    while (this.#head < this.#queue.length && this.#mayContinue()) {
      this.#apply(this.#queue[this.#head++] as Entry);
    }
    if (this.#head * 2 >= this.#queue.length) {
      this.#queue.splice(0, this.#head);
      this.#head = 0;
    }
    for (const shard of this.#options.shards) shard.publish(!this.mayDelayWake || this.#isAwaited);
    this.#isAwaited = false;
    if (this.#localIndex !== 0 && !this.#isLocalBegun) this.#maybeBeginLocal();
    if (this.index !== before) this.#options.applied(this.index);
  }

  #mayContinue(): boolean {
    return this.#localIndex === 0 && !this.#isHeld && this.budget > 0 && !this.#areShardsFull();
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
    if (entry.kind !== ENTRY_COMMANDS) {
      this.index = index;
      return;
    }
    const head = readEntryHead(data);
    if (head.format > ENTRY_FORMAT) throw new Error(`entry ${index} of the log was written by a later version`);
    this.timeMs = Math.max(this.timeMs, head.timeMs);
    this.aheadMs = head.aheadMs;
    if (head.kind === LOG_GENESIS) {
      this.#localIndex = index;
      this.#isLocalBegun = true;
      const genesis = readGenesis(data);
      this.level = genesis.level;
      this.#options.genesis(index, genesis);
      return;
    }
    if (head.kind === LOG_LEVEL && (data[ENTRY_HEADER] as number) > this.level) {
      this.level = data[ENTRY_HEADER] as number;
      this.#waitFor({ type: 'level', index, level: this.level });
      return;
    }
    if (head.origin === '') {
      this.#markAll(index);
      this.index = index;
      if (head.kind === LOG_COMPARE) this.#options.compare(data);
      return;
    }
    if (!this.#options.origins.accept(head)) {
      this.index = index;
      return;
    }
    const isOwn = this.#options.isOwn(head) && this.#options.ownApplied(head);
    this.#isAwaited ||= isOwn;
    if (head.kind === LOG_LOCAL) {
      // Copy, because postMessage would clone the whole underlying buffer, which holds much more of the log.
      this.#waitFor({ type: 'local', index, data: data.slice(), isOwn });
      return;
    }
    if (head.kind === LOG_BATCHES) this.#dispatch(index, data, isOwn);
    this.index = index;
  }

  #local: LocalNext | LevelNext | undefined;

  /** Blocks later entries until the main thread has applied this one. */
  #waitFor(next: LocalNext | LevelNext): void {
    this.#markAll(next.index);
    this.#isAwaited = true;
    this.#localIndex = next.index;
    this.#isLocalBegun = false;
    this.#local = next;
  }

  #dispatch(index: number, data: Uint8Array, isOwn: boolean): void {
    for (const { shard, start, end } of readSections(data)) {
      const commits = this.#options.shards[shard];
      if (commits === undefined) throw new Error(`entry ${index} of the log is for shard ${shard}, which is not there`);
      commits.mark(this.#mark(index));
      commits.push(data, start, end, !isOwn);
    }
  }

  #markAll(index: number): void {
    for (const shard of this.#options.shards) shard.mark(this.#mark(index));
  }

  #mark(index: number): Mark {
    return { index, timeMs: this.timeMs, aheadMs: this.aheadMs };
  }

  /** Only waits for the backlogs to drain. The acceptor waits for the shards itself, as it may have to run them. */
  #maybeBeginLocal(): void {
    if (this.#options.shards.some((shard) => shard.hasBacklog)) return;
    this.#isLocalBegun = true;
    this.#options.local(this.#local as LocalNext | LevelNext);
  }

  /** The main thread has applied the entry at `index`. */
  localDone(index: number): void {
    if (index !== this.#localIndex || !this.#isLocalBegun) return;
    this.#localIndex = 0;
    this.#local = undefined;
    this.index = index;
    this.#options.applied(index);
    this.step();
  }
}

/**
 * The state machine's door: takes committed entries in order and hands each to the shards, or, where several shards must
 * act one after the other, to the acceptor. Goes on without waiting for the shards, as far as their rings take it.
 */

import type { Mark } from '../../message/commit.js';
import type { Genesis, LocalNext } from '../../message/consensus.js';
import { readGenesis } from '../../message/genesis.js';
import {
  type EntryHead,
  LOG_BATCHES,
  LOG_COMPARE,
  LOG_GENESIS,
  LOG_LOCAL,
  readEntryHead,
  readSections,
} from '../../message/log-entry.js';
import type { Entry } from '../../raft/entry.js';
import { ENTRY_COMMANDS } from '../../raft/entry.js';
import type { Origins } from './origins.js';
import type { ShardCommits } from './shard-commits.js';

/**
 * Bytes that may wait for a shard outside its ring before no more entries are taken: the rooms of the consensus thread,
 * from which shards fetch long values, must not run out while a log with many of them is read.
 */
const WAITING_MAX = 16 * 1024 * 1024;

export interface ApplierOptions {
  readonly shards: readonly ShardCommits[];
  readonly origins: Origins;
  /** How many commands this version knows. */
  readonly commands: number;
  /** Whether an entry was proposed by this run of this node. */
  readonly isOwn: (head: EntryHead) => boolean;
  /** One of this node's entries takes effect; whether its clients still wait for it. */
  readonly ownApplied: (head: EntryHead) => boolean;
  readonly local: (next: LocalNext) => void;
  /** The log begins: localDone() tells when all engines hash keys as it says. */
  readonly genesis: (index: number, genesis: Genesis) => void;
  /** An entry of kind LOG_COMPARE has come; what it concerns is the state behind it. */
  readonly compare: (data: Uint8Array) => void;
  /** All up to that index has been handed on. */
  readonly applied: (index: number) => void;
}

export class Applier {
  readonly #options: ApplierOptions;
  readonly #queue: Entry[] = [];
  #head = 0;
  /** Index of the entry that the main thread must act on before any other is handed on; 0: none. */
  #localIndex = 0;
  #isLocalBegun = false;
  /** Somebody here waits for what was handed on last. */
  #isAwaited = false;
  /** Nobody reads here what others write: shards are woken for it with the next tick. */
  mayWait = false;
  #isHeld = false;
  /** The latest entry's time: it never falls. */
  timeMs = 0;
  /** How far that was ahead of the system's clock, on the node that led. */
  aheadMs = 0;
  /** All entries up to here have been handed on. */
  index = 0;
  /** Data of the entries that have been handed on, since the start. */
  bytes = 0;
  /** Data of entries that may be handed on now; below 0 after one that went ahead of its time. */
  budget = Number.POSITIVE_INFINITY;

  constructor(options: ApplierOptions) {
    this.#options = options;
  }

  /** Nothing is handed on until restored(): the shards are to be given the data of a snapshot. */
  hold(): void {
    this.#isHeld = true;
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  /** The shards have run all that they were given, and no change is being made. */
  get isQuiet(): boolean {
    return this.#localIndex === 0 && this.#options.shards.every((shard) => shard.isDone);
  }

  /** The shards have what they had behind the entry of that index; entries up to there are passed over. */
  restored(index: number, timeMs: number): void {
    this.#isHeld = false;
    this.index = index;
    this.timeMs = Math.max(this.timeMs, timeMs);
  }

  /** Puts a batch for each shard behind the entries that have been handed on; false: not now, in the middle of a change. */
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

  /** It waits for the shards, and should be stepped soon. */
  get isWaiting(): boolean {
    if (this.#isHeld) return this.#localIndex !== 0 && !this.#isLocalBegun;
    if (this.#localIndex !== 0) return !this.#isLocalBegun;
    return this.#head < this.#queue.length || this.#options.shards.some((shard) => shard.hasBacklog);
  }

  /** Some of what it was given is not in the shards' rings yet. */
  get isBehind(): boolean {
    return this.#isHeld || this.isWaiting || this.#localIndex !== 0;
  }

  add(entries: readonly Entry[]): void {
    for (const entry of entries) this.#queue.push(entry);
  }

  /** Hands on what can be. */
  step(): void {
    const before = this.index;
    while (this.#head < this.#queue.length && this.#mayGoOn()) {
      this.#apply(this.#queue[this.#head++] as Entry);
    }
    if (this.#head * 2 >= this.#queue.length) {
      this.#queue.splice(0, this.#head);
      this.#head = 0;
    }
    for (const shard of this.#options.shards) shard.publish(!this.mayWait || this.#isAwaited);
    this.#isAwaited = false;
    if (this.#localIndex !== 0 && !this.#isLocalBegun) this.#maybeBeginLocal();
    if (this.index !== before) this.#options.applied(this.index);
  }

  #mayGoOn(): boolean {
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
    if (head.commands > this.#options.commands)
      throw new Error(
        `entry ${index} of the log was written by a later version, with commands that this one does not know`,
      );
    this.timeMs = Math.max(this.timeMs, head.timeMs);
    this.aheadMs = head.aheadMs;
    if (head.kind === LOG_GENESIS) {
      this.#localIndex = index;
      this.#isLocalBegun = true;
      this.#options.genesis(index, readGenesis(data));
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
    this.#isAwaited ||= isOwn || head.kind === LOG_LOCAL;
    if (head.kind === LOG_LOCAL) {
      this.#markAll(index);
      this.#localIndex = index;
      this.#isLocalBegun = false;
      // A message takes the whole buffer along, and in that lies much more of the log.
      this.#local = { type: 'local', index, data: data.slice(), isOwn };
      return;
    }
    if (head.kind === LOG_BATCHES) this.#hand(index, data, isOwn);
    this.index = index;
  }

  #local: LocalNext | undefined;

  #hand(index: number, data: Uint8Array, isOwn: boolean): void {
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

  /** The acceptor waits for the shards: it may have to run them. */
  #maybeBeginLocal(): void {
    if (this.#options.shards.some((shard) => shard.hasBacklog)) return;
    this.#isLocalBegun = true;
    this.#options.local(this.#local as LocalNext);
  }

  /** The main thread has done what the entry of that index demands. */
  localDone(index: number): void {
    if (index !== this.#localIndex || !this.#isLocalBegun) return;
    this.#localIndex = 0;
    this.#local = undefined;
    this.index = index;
    this.#options.applied(index);
    this.step();
  }
}

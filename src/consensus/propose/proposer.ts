/**
 * On the leader, stamps entries with a time that never decreases and proposes them (next: raft/propose.ts). Also
 * proposes the genesis entry, a higher feature level, and tick entries when a shard needs the time.
 */

import type { SteadyClock } from '../../base/steady-clock.js';
import { LOWEST_LEVEL } from '../../config/commands/levels.js';
import {
  ENTRY_HEADER,
  ENTRY_KIND,
  LOG_LEVEL,
  LOG_TICK,
  readEntryHead,
  stampEntry,
  writeEntryHead,
} from '../../rings/messages/log-entry.js';
import type { Applier } from '../apply/applier.js';
import type { ShardCommits } from '../apply/shard-commits.js';
import { REFUSALS } from '../raft/codes.js';
import { votersOf } from '../raft/membership.js';
import type { RaftNode } from '../raft/node.js';
import type { Transport } from '../transport.js';
import type { Uncommitted } from './uncommitted.js';

/** A jump of the clock by more than this goes into the log, so that it outlasts a restart. */
const JUMP_MS = 1000;
const NO_TICK = { index: 0, timeMs: 0, offsetMs: 0 };

export interface ProposerSettings {
  readonly id: string;
  /** The shortest time between an entry and a LOG_TICK entry after it, unless an expiry is due. */
  readonly idleTickMs: number;
  /** The highest feature level that this node supports. */
  readonly maxLevel: number;
}

export interface ProposerParts {
  readonly raft: RaftNode;
  readonly applier: Applier;
  readonly uncommitted: Uncommitted;
  readonly shards: readonly Pick<ShardCommits, 'nextExpiry'>[];
  readonly monotonic: () => number;
  /** The log's time. */
  readonly clock: SteadyClock;
  /** Creates the genesis entry. */
  readonly genesis: (level: number) => Uint8Array;
  readonly transport: Pick<Transport, 'maxLevelOf'>;
  /** Schedules a round. */
  readonly wake: () => void;
}

export class Proposer {
  readonly #parts: ProposerParts;
  readonly #settings: ProposerSettings;
  #isGenesisProposed = false;
  /** The last feature level proposed, and its term. In a later term, its entry may have been overwritten. */
  #raised: { readonly level: number; readonly term: number } | undefined;
  /** Time of the newest entry that this node has put into the log. */
  #stampedMs = 0;
  /** The latest tick entry: its index, its time, and that time minus the monotonic clock. */
  #ticked = NO_TICK;
  /** The refusal code of the last proposal (raft/codes.ts); 0 if it was accepted. */
  #refusal = 0;

  constructor(settings: ProposerSettings, parts: ProposerParts) {
    this.#settings = settings;
    this.#parts = parts;
  }

  /** Why a write was not proposed in time, for error replies. The last proposal may have been accepted. */
  get refusal(): string {
    return REFUSALS[this.#refusal] ?? 'earlier writes have taken too long';
  }

  /** Stamps `data` in place and proposes it. Returns false on a refusal; otherwise `data` must no longer change. */
  propose(data: readonly Uint8Array[]): boolean {
    const timeMs = this.reserveTime();
    for (const one of data) stampEntry(one, timeMs, this.aheadMs);
    return this.#append(data, timeMs);
  }

  /** Like `propose`, for entries that keep the time of their dry run. */
  proposeTimed(data: readonly Uint8Array[]): boolean {
    return this.#append(data, readEntryHead(data[0] as Uint8Array).timeMs);
  }

  /** The milliseconds by which `time` is ahead of the wall clock. */
  get aheadMs(): number {
    return this.#parts.clock.ahead;
  }

  proposeTick(): boolean {
    return this.#proposeOwn(LOG_TICK);
  }

  #append(data: readonly Uint8Array[], timeMs: number): boolean {
    this.#refusal = Math.min(this.#parts.raft.propose(data), 0);
    if (this.#refusal < 0) return false;
    this.#stampedMs = Math.max(this.#stampedMs, timeMs);
    const isTick = data.length === 1 && data[0]?.[ENTRY_KIND] === LOG_TICK;
    if (!isTick) this.#parts.uncommitted.add(this.#parts.raft.lastIndex, timeMs);
    return true;
  }

  /** Call on every tick. Proposes the leader's own entries that are due. `isHeld`: the log waits for a dry run. */
  tick(isRecovered: boolean, isHeld: boolean): void {
    const { raft, applier } = this.#parts;
    if (isRecovered) this.raiseLevel();
    if (raft.role !== 'leader') this.restart();
    else if (applier.genesis === undefined) this.#maybeProposeGenesis();
    else if (!isHeld) this.#maybeProposeTick();
  }

  #maybeProposeTick(): void {
    const { raft, monotonic } = this.#parts;
    const timeMs = this.time();
    const offsetMs = timeMs - monotonic();
    if (this.#needsTick(timeMs, offsetMs) && this.proposeTick())
      this.#ticked = { index: raft.lastIndex, timeMs, offsetMs };
  }

  #needsTick(timeMs: number, offsetMs: number): boolean {
    const { raft, applier, shards, clock } = this.#parts;
    // A write gives its time only to the shards that it touches, so a busy log needs ticks too.
    if (shards.some(({ nextExpiry }) => nextExpiry > this.#ticked.timeMs && nextExpiry <= timeMs)) return true;
    if (timeMs - Math.max(this.#stampedMs, applier.timeMs) < this.#settings.idleTickMs) return false;
    // The last write's time may not have reached the due shards of a node that divides its keys differently.
    if (raft.lastIndex !== this.#ticked.index) return true;
    if (Math.abs(offsetMs - this.#ticked.offsetMs) > JUMP_MS) return true;
    // While the wall clock is behind, a restart continues from the last entry's time, and keys would live longer.
    const horizonMs = clock.ahead === 0 ? timeMs : Number.MAX_VALUE;
    return shards.some(({ nextExpiry }) => nextExpiry <= horizonMs);
  }

  /** The current feature level, or the one that this leader has proposed. */
  get neededLevel(): number {
    const { raft, applier } = this.#parts;
    return Math.max(applier.level, this.#raised?.term === raft.status.term ? this.#raised.level : 0);
  }

  /**
   * On the leader, proposes the highest feature level that all members support. Returns true until it is applied. An
   * unreachable member prevents it, whatever it supported before: it may come back with an older release. But no
   * node below LOWEST_LEVEL passes the handshake, so that level needs only a majority.
   */
  raiseLevel(): boolean {
    const { raft, applier, wake } = this.#parts;
    if (raft.role !== 'leader' || applier.level >= this.#settings.maxLevel) return false;
    const { term, isMembershipCommitted } = raft.status;
    // An uncommitted removal of a node with an older release may still be undone.
    const level = isMembershipCommitted ? this.#commonLevel(LOWEST_LEVEL) : LOWEST_LEVEL;
    if (level > this.neededLevel && this.#proposeOwn(LOG_LEVEL, level)) {
      this.#raised = { level, term };
      wake();
    }
    return level > applier.level;
  }

  /** The highest level that all members support, with `ofUnreachable` assumed for those that can't be asked. */
  #commonLevel(ofUnreachable: number): number {
    const { raft, transport } = this.#parts;
    const { membership } = raft.status;
    const others = [...votersOf(membership), ...membership.learners].filter((id) => id !== this.#settings.id);
    return Math.min(this.#settings.maxLevel, ...others.map((id) => transport.maxLevelOf(id) ?? ofUnreachable));
  }

  /** Like `time`, and holds the safe time back until the entries with this time are committed (uncommitted.ts). */
  reserveTime(): number {
    return this.#parts.uncommitted.reserve(this.time);
  }

  /** The time for a new entry. It keeps advancing even if the wall clock is behind the log. */
  readonly time = (): number => {
    const { clock, applier } = this.#parts;
    const latest = Math.max(this.#stampedMs, applier.timeMs);
    clock.advanceTo(latest);
    clock.followSystem();
    return Math.max(clock.now(), latest);
  };

  /** Call after a log rollback or a change of leader, which may have lost the proposed genesis, level or tick entry. */
  restart(): void {
    this.#raised = undefined;
    this.#ticked = NO_TICK;
    this.#isGenesisProposed = false;
  }

  #maybeProposeGenesis(): void {
    const { raft, genesis, applier } = this.#parts;
    if (this.#isGenesisProposed || applier.index < raft.commit) return;
    // Until the first commit in this term, an earlier leader's genesis entry may still be committed.
    if (!raft.hasCommittedInTerm) return;
    // A member that is unreachable when the cluster is founded does not lower the initial level.
    this.#isGenesisProposed = this.propose([genesis(this.#commonLevel(this.#settings.maxLevel))]);
  }

  #proposeOwn(kind: number, ...payload: number[]): boolean {
    const data = new Uint8Array(ENTRY_HEADER + payload.length);
    writeEntryHead(data, { kind, timeMs: 0, sequence: 0, boot: 0n, origin: '' });
    data.set(payload, ENTRY_HEADER);
    return this.propose([data]);
  }
}

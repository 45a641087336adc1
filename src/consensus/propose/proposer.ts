/**
 * On the leader, stamps entries with a time that never decreases and proposes them (next: raft/propose.ts). Also
 * proposes the genesis entry, and tick entries when idle so that keys expire.
 */
import type { SteadyClock } from '../../base/steady-clock.js';
import { ENTRY_HEADER, LOG_TICK, stampEntry, writeEntryHead } from '../../message/log-entry.js';
import { REFUSALS } from '../../raft/codes.js';
import type { RaftNode } from '../../raft/node.js';
import type { Applier } from '../apply/applier.js';

export interface ProposerParts {
  readonly raft: RaftNode;
  readonly applier: Applier;
  /** The log's time. */
  readonly clock: SteadyClock;
  /** Creates the genesis entry. */
  readonly genesis: () => Uint8Array;
}

export class Proposer {
  readonly #parts: ProposerParts;
  readonly #idleTickMs: number;
  /** The genesis entry has been applied, or is covered by the loaded snapshot. */
  hasGenesis = false;
  #isGenesisProposed = false;
  /** Time of the newest entry that this node has put into the log. */
  #stampedMs = 0;
  /** The refusal code of the last proposal (raft/codes.ts); 0 if it was accepted. */
  #refusal = 0;

  /** An idle leader proposes a tick entry every `idleTickMs`. */
  constructor(idleTickMs: number, parts: ProposerParts) {
    this.#idleTickMs = idleTickMs;
    this.#parts = parts;
  }

  /** Why the last proposal was refused, for error replies. */
  get refusal(): string | undefined {
    return REFUSALS[this.#refusal];
  }

  /** Stamps `data` in place and proposes it. Returns false on a refusal; otherwise `data` must no longer change. */
  propose(data: readonly Uint8Array[]): boolean {
    const { raft } = this.#parts;
    const timeMs = this.#time();
    for (const one of data) stampEntry(one, timeMs, this.#parts.clock.ahead);
    this.#refusal = Math.min(raft.propose(data), 0);
    if (this.#refusal < 0) return false;
    this.#stampedMs = timeMs;
    return true;
  }

  /** Call on every tick. Proposes the genesis entry or a tick entry if one is due. */
  tick(): void {
    const { raft, applier } = this.#parts;
    if (raft.role !== 'leader') this.#isGenesisProposed = false;
    else if (!this.hasGenesis) this.#maybeProposeGenesis();
    else if (this.#time() - Math.max(this.#stampedMs, applier.timeMs) >= this.#idleTickMs) this.#proposeTick();
  }

  /** The time for a new entry. It keeps advancing even if the wall clock is behind the log. */
  #time(): number {
    const { clock, applier } = this.#parts;
    const latest = Math.max(this.#stampedMs, applier.timeMs);
    clock.advanceTo(latest);
    clock.followSystem();
    return Math.max(clock.now(), latest);
  }

  /** Call after a log rollback, which may have lost the proposed genesis entry. */
  restart(): void {
    this.#isGenesisProposed = false;
  }

  #maybeProposeGenesis(): void {
    const { raft, genesis, applier } = this.#parts;
    if (this.#isGenesisProposed || applier.index < raft.commit) return;
    // Until the first commit in this term, an earlier leader's genesis entry may still be committed.
    if (!raft.hasCommittedInTerm) return;
    this.#isGenesisProposed = this.propose([genesis()]);
  }

  #proposeTick(): void {
    const tick = new Uint8Array(ENTRY_HEADER);
    writeEntryHead(tick, { kind: LOG_TICK, commands: 0, timeMs: 0, sequence: 0, boot: 0n, origin: '' });
    this.propose([tick]);
  }
}

/**
 * What a leader puts into the log. Its time is in each entry and never goes back: the leader begins the log, and lets time go
 * on in it even if nobody writes, so that keys expire.
 */
import type { SteadyClock } from '../../base/steady-clock.js';
import { ENTRY_HEADER, LOG_TICK, stampEntry, writeEntryHead } from '../../message/log-entry.js';
import { REFUSALS } from '../../raft/codes.js';
import type { RaftNode } from '../../raft/node.js';
import type { Applier } from '../apply/applier.js';

export interface ProposerParts {
  readonly raft: RaftNode;
  readonly applier: Applier;
  /** What time the log has. */
  readonly clock: SteadyClock;
  /** The first entry of the log, if this node leads and there is none. */
  readonly genesis: () => Uint8Array;
}

export class Proposer {
  readonly #parts: ProposerParts;
  readonly #idleTickMs: number;
  /** The log's first entry has been applied here, or is behind the snapshot that the state comes from. */
  hasGenesis = false;
  #isGenesisProposed = false;
  /** Time of the newest entry that this node has put into the log. */
  #stampedMs = 0;
  /** Why the core has not taken what was proposed last (raft/codes.ts); 0: it has. */
  #refusal = 0;

  /** An idle leader proposes an entry as often as `idleTickMs`, in milliseconds. */
  constructor(idleTickMs: number, parts: ProposerParts) {
    this.#idleTickMs = idleTickMs;
    this.#parts = parts;
  }

  /** Why nothing is taken, in the words of an error. */
  get refusal(): string | undefined {
    return REFUSALS[this.#refusal];
  }

  /** False if the core refuses the entries. Their data gets the leader's time, and must not change any more if they are taken. */
  propose(data: readonly Uint8Array[]): boolean {
    const { raft } = this.#parts;
    const timeMs = this.#time();
    for (const one of data) stampEntry(one, timeMs, this.#parts.clock.ahead);
    this.#refusal = Math.min(raft.propose(data), 0);
    if (this.#refusal < 0) return false;
    this.#stampedMs = timeMs;
    return true;
  }

  /** To be called with each tick: proposes the first entry, or one that only tells the time, if it is due. */
  tick(): void {
    const { raft, applier } = this.#parts;
    if (raft.role !== 'leader') this.#isGenesisProposed = false;
    else if (!this.hasGenesis) this.#maybeBegin();
    else if (this.#time() - Math.max(this.#stampedMs, applier.timeMs) >= this.#idleTickMs) this.#tellTime();
  }

  /** Where the system's clock is behind the log, because it was ahead before, time goes on in the log all the same. */
  #time(): number {
    const { clock, applier } = this.#parts;
    const latest = Math.max(this.#stampedMs, applier.timeMs);
    clock.reach(latest);
    clock.followSystem();
    return Math.max(clock.now(), latest);
  }

  /** What was proposed may have been lost with the end of the log. */
  restart(): void {
    this.#isGenesisProposed = false;
  }

  #maybeBegin(): void {
    const { raft, genesis, applier } = this.#parts;
    if (this.#isGenesisProposed || applier.index < raft.commit) return;
    // Before it has committed something itself, one of an earlier leader may still be on its way.
    if (!raft.hasCommittedInTerm) return;
    this.#isGenesisProposed = this.propose([genesis()]);
  }

  #tellTime(): void {
    const tick = new Uint8Array(ENTRY_HEADER);
    writeEntryHead(tick, { kind: LOG_TICK, commands: 0, timeMs: 0, sequence: 0, boot: 0n, origin: '' });
    this.propose([tick]);
  }
}

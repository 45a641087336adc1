/**
 * Routes proposals to the log: this node's to the leader, and on the leader all of them to the sequencer. Refuses this
 * node's proposals when they time out or the node cannot commit.
 *
 * Next: own-writes.ts for this node's proposals, and sequencer.ts on the leader.
 */
import type { DeposalStep } from '../../rings/messages/consensus.js';
import { NO_DISK_ROOM } from '../../rings/messages/log-entry.js';
import { REPLACED, TROUBLES, type Trouble } from '../../rings/messages/trouble.js';
import type { Compaction } from '../compaction/compaction.js';
import type { SnapshotKeeper } from '../compaction/parts.js';
import type { DriverSettings, LogParts } from '../driver-parts.js';
import type { Health } from '../health.js';
import type { NodeId } from '../raft/entry.js';
import { Deposal } from './deposal.js';
import { DryRuns } from './dry-runs.js';
import { ForwardLeases } from './forward-leases.js';
import { LockPermit } from './lock-permit.js';
import { LongRuns } from './long-runs.js';
import { Sequencer } from './sequencer.js';

/** The write timeout on a node that is removed or gives its log up. It only has to apply the committed entries. */
const REMOVED_MS = 500;

export interface RouterParts extends LogParts {
  readonly health: Health;
  readonly snapshots: SnapshotKeeper;
  /** The same object as `snapshots` if the log is on disk. */
  readonly compaction: Compaction | undefined;
  readonly isRecovered: () => boolean;
}

export class ProposalRouter {
  readonly #settings: DriverSettings;
  readonly #parts: RouterParts;
  readonly deposal: Deposal;
  readonly forwardLeases: ForwardLeases;
  readonly dryRuns: DryRuns;
  readonly sequencer: Sequencer;
  readonly longRuns: LongRuns;
  readonly lockPermit: LockPermit;
  /** The number of the acceptor's last proposal. */
  #lastProposal = 0;
  #isGivenUp = false;
  #onAnswered: (() => void) | undefined;

  constructor(settings: DriverSettings, parts: RouterParts) {
    const { id, tickMs } = settings;
    const { own, applier, outage, snapshots, post } = parts;
    const mayAppend = (): boolean => !outage.isOn && !snapshots.isLogFull;
    this.#settings = settings;
    this.#parts = parts;
    this.deposal = new Deposal(tickMs, post);
    this.forwardLeases = new ForwardLeases(tickMs, parts);
    this.dryRuns = new DryRuns(tickMs, {
      ...parts,
      mayAppend,
      refusal: (bytes) => (bytes <= this.#entryBytesMax ? undefined : NO_DISK_ROOM),
    });
    this.sequencer = new Sequencer(settings, {
      ...parts,
      mayAppend: () => mayAppend() && !this.dryRuns.reservations.isOpen,
      admits: (from, data) => (from === id ? own.admits(data) : this.forwardLeases.admits(from, data)),
      entryBytesMax: () => this.#entryBytesMax,
    });
    this.longRuns = new LongRuns({ ...parts, id, sequencer: this.sequencer });
    this.lockPermit = new LockPermit(id, {
      ...parts,
      applied: () => applier.index,
      hasForwarded: () => this.sequencer.hasForwarded,
      onLost: () => {
        this.deposal.hadLocks = true;
      },
    });
  }

  /** Whether to drain the proposal ring. A node that is down or gives up drains it in order to refuse the proposals. */
  get wantsProposals(): boolean {
    return this.#parts.own.pending.bytes < this.#settings.maxPendingBytes || this.#isDown || this.#isGivenUp;
  }

  /** None of this node's proposals is pending, and no log reservation is open or requested. */
  get isQuiet(): boolean {
    return this.#parts.own.pending.count === 0 && this.dryRuns.isIdle;
  }

  /** The number of the acceptor's last proposal that precedes all pending ones. */
  get settled(): number {
    return this.#parts.own.pending.oldest?.follows ?? this.#lastProposal;
  }

  /** The node whose scripts block the log, if any. */
  get holder(): NodeId | undefined {
    return this.sequencer.runsFor ?? (this.dryRuns.reservations.isOpen ? this.#settings.id : undefined);
  }

  get #entryBytesMax(): number {
    return this.#parts.compaction?.entryBytesMax ?? Number.POSITIVE_INFINITY;
  }

  get #isDown(): boolean {
    return this.#parts.health.isDown && !this.#parts.outage.isAlone;
  }

  /** Queues a proposal of the acceptor, unless the disk can never hold it. */
  propose(data: Uint8Array, number = 0): void {
    const { own, monotonic, post } = this.#parts;
    if (data.byteLength <= this.#entryBytesMax) own.pending.add(data, monotonic(), this.#lastProposal);
    else post({ type: 'refused', data, error: NO_DISK_ROOM });
    this.#lastProposal = number;
  }

  /** Takes a follower's proposals. The follower resends those that are dropped here. */
  takeForwarded(from: NodeId, data: readonly Uint8Array[]): void {
    this.lockPermit.withoutLocks(() => {
      if (this.#parts.applier.genesis !== undefined) this.sequencer.add(from, data);
    });
  }

  /** Passes this node's proposals to the leader and, on the leader, appends the queued ones. Call in every round. */
  pass(now: number): void {
    const { raft, own, leadership, isRecovered } = this.#parts;
    this.lockPermit.review();
    const mayPass = raft.leader !== '' && (this.#settings.isAlone || this.deposal.mayPass(raft, now));
    const leader = isRecovered() && mayPass && raft.leader === leadership.leader ? raft.leader : '';
    own.sendRefusals();
    if (this.#onAnswered !== undefined && own.isAnswered) {
      this.#onAnswered();
      this.#onAnswered = undefined;
    }
    this.dryRuns.reservations.review(now);
    // A dry run's entry goes first, because it is valid only directly after its base.
    if (leader === this.#settings.id) this.dryRuns.own.pass(now);
    this.sequencer.append();
    if (leader !== '') own.pass(now, leader, this.#send);
    this.dryRuns.reservations.grantNext();
  }

  readonly #send = (leader: NodeId, data: readonly Uint8Array[]): boolean => {
    const { raft, transport } = this.#parts;
    return raft.role === 'leader' ? this.sequencer.add(this.#settings.id, data) : transport.forward(leader, data);
  };

  /** Marks this node's proposals for resending, after a leader change or a log rollback that may have lost them. */
  passAgain(): void {
    this.#parts.own.pending.passAgain();
    this.dryRuns.own.passAgain();
  }

  /** Refuses the unsent proposals while the log has failed or the node is down. Call in every round. */
  refuseIfDown(): void {
    const { own, outage, health } = this.#parts;
    if (!outage.isOn && !this.#isDown) return;
    const trouble = TROUBLES[health.trouble as Trouble];
    const reason = outage.isOn ? "MISCONF this node can't write its log" : `CLUSTERDOWN ${trouble}`;
    own.dropUnsent(reason);
    this.dryRuns.own.dropUnsent(reason);
  }

  /** Refuses or withdraws the proposals that have exceeded the write timeout. Call on every tick. */
  expire(now: number): void {
    const { health, isRemoved } = this.#parts;
    const timeoutMs = health.isCutOff && this.#isDown ? 0 : this.#settings.writeTimeoutMs;
    const isLeaving = isRemoved() || this.#isGivenUp;
    this.#expireBefore(now - (isLeaving ? Math.min(REMOVED_MS, timeoutMs) : timeoutMs), () => this.#whyNotPassed());
  }

  /** Shortens the write timeout. Calls `answered` in a later round, when no client waits for a proposal any more. */
  giveUp(answered: () => void): void {
    this.#isGivenUp = true;
    this.#onAnswered = answered;
  }

  /** Takes the acceptor's response to this node's loss of the leadership (deposal.ts). */
  takeDeposal({ step }: DeposalStep): void {
    if (step === 'resume') this.deposal.open--;
    else this.#expireBefore(Number.POSITIVE_INFINITY, () => REPLACED);
  }

  #expireBefore(before: number, reason: () => string): void {
    this.#parts.own.expire(before, reason);
    this.dryRuns.own.expire(before, reason);
  }

  /** The start of the error reply for a write that never reached a leader. */
  #whyNotPassed(): string {
    const { leadership, proposer, isRecovered, isRemoved } = this.#parts;
    if (!isRecovered()) return 'LOADING this node does not have all data yet';
    if (isRemoved()) return `CLUSTERDOWN ${TROUBLES.removed}`;
    if (leadership.leader === '') return `CLUSTERDOWN ${TROUBLES['no leader']}`;
    if (leadership.leader !== this.#settings.id) return `CLUSTERDOWN ${TROUBLES['cut off']}`;
    if (this.holder !== undefined) return `TRYAGAIN the log waits for a script on node ${this.holder}`;
    return `TRYAGAIN the leader takes nothing at the moment (${proposer.refusal})`;
  }
}

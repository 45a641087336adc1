/**
 * One Raft node as a deterministic state machine, with no clock, randomness, network, disk or global state. The driver
 * calls tick() at regular intervals, step() for each message and advance() for each completed append or apply. After
 * any of these it calls ready() for the resulting work (ready.ts).
 *
 * After a failed log write the node must not continue: call restart() once the log has been reloaded. State that was
 * only in memory was never acknowledged.
 *
 * Section numbers in this folder refer to Ongaro's Raft dissertation (docs/internals/raft.md).
 */
import { proposeChange, proposeLeave, proposeWriteQuorum, takeOver } from './change.js';
import { Collector } from './collect.js';
import { Core, type Role } from './core.js';
import { campaign, isLeaderProtected, maybeCountSelfVote } from './election.js';
import type { Entry, HardState, NodeId, SnapshotMeta } from './entry.js';
import { readLeaseOf, releaseLease, requestLease } from './hold.js';
import { leaseTicksLeft } from './lease.js';
import { bytesOf } from './log.js';
import type { MembershipChange } from './membership.js';
import type { Message, SnapshotChunk } from './message.js';
import { checkOptions, type RaftOptions } from './options.js';
import { propose } from './propose.js';
import { readIndex } from './read.js';
import type { ReadLease } from './read-leases.js';
import { lacksLostEntries, positionAsVote } from './readmission.js';
import type { Ready, StorageAnswer } from './ready.js';
import { adopt, noteOwnMatch } from './replicate.js';
import { becomeFollower } from './role.js';
import { noteStored } from './slow-disk.js';
import { type RaftStatus, statusOf } from './status.js';
import { step } from './step.js';
import { distrustClock, quietTicks, tick } from './tick.js';
import { beginTransfer, maybeHandOver } from './transfer.js';

export class RaftNode {
  #core: Core;
  #collector: Collector;

  constructor(options: RaftOptions) {
    checkOptions(options);
    this.#core = new Core(options);
    this.#collector = new Collector(this.#core, options.hardState);
  }

  /**
   * Restarts the node after a failed log has been rolled back to its synced state. The state machine keeps what it was
   * handed. Returns false, and changes nothing, if the log no longer covers that index.
   */
  restart(hardState: HardState): boolean {
    const { log, options: before } = this.#core;
    const options = { ...before, hardState, applied: log.applying };
    if (log.applying > log.view.lastIndex || log.applying < log.view.firstIndex - 1) return false;
    const { mayLead, isHalted, learnerBytes } = this.#core;
    this.#core = new Core(options);
    this.#core.mayLead = mayLead;
    this.#core.isHalted = isHalted;
    this.#core.learnerBytes = learnerBytes;
    this.#collector = new Collector(this.#core, hardState);
    return true;
  }

  tick(): void {
    tick(this.#core);
  }

  /** How many ticks the driver may sleep through. It must deliver them before the next input. */
  get quietTicks(): number {
    return quietTicks(this.#core);
  }

  /** For how many ticks the disk has completed none of the appends that wait for it. */
  get stalledTicks(): number {
    return this.#core.disk.stalledTicks;
  }

  /** Call when the clock has jumped or the thread has stalled for more than a tick. Leases start over. */
  distrustClock(): void {
    distrustClock(this.#core);
  }

  step(message: Message): void {
    if (message.to === this.#core.id && !this.#core.isDeaf) step(this.#core, message);
  }

  /** Returns undefined if there is no work until the next input. */
  ready(): Ready | undefined {
    return this.#collector.collect();
  }

  advance(answer: StorageAnswer): void {
    const core = this.#core;
    if (answer.type === 'applied') {
      core.log.appliedTo(answer.index);
      core.leadership?.unapplied.release(answer.index);
      return;
    }
    core.log.stabilise(answer.sequence);
    noteStored(core, answer.sequence);
    maybeCountSelfVote(core, answer.sequence);
    const { leadership } = core;
    if (leadership === undefined) return;
    noteOwnMatch(core, leadership);
    maybeHandOver(core, leadership);
  }

  /**
   * Appends an entry for each element of `data`, which must not be empty. Returns the first index, or a refusal
   * (codes.ts). A proposal was committed if the entry applied at its index has the current term; otherwise it was lost.
   */
  propose(data: readonly Uint8Array[]): number {
    return propose(this.#core, data);
  }

  /**
   * For the only member of a group: entries of this term up to `index` have been stored and applied without the core.
   * All earlier ones must have been handed to the state machine.
   */
  adopt(index: number): void {
    adopt(this.#core, index);
  }

  /**
   * Returns the entry's index, or a refusal (codes.ts). The change is complete once that entry is applied or, if it is
   * joint, once the joint configuration has been left.
   */
  changeMembership(changes: readonly MembershipChange[], autoLeave = true): number {
    return proposeChange(this.#core, changes, autoLeave);
  }

  /** Like changeMembership(), for the number of voters that commit an entry. 0 means a majority. */
  changeWriteQuorum(size: number, autoLeave = true): number {
    return proposeWriteQuorum(this.#core, size, autoLeave);
  }

  /** Ends a joint configuration that was begun without autoLeave. */
  leaveJoint(): number {
    return proposeLeave(this.#core);
  }

  /**
   * Requests the read index for a read that starts now. The result arrives in Ready.reads. `request` must be unique for
   * this node, even across restarts, because replies can be late.
   */
  readIndex(request: number): void {
    readIndex(this.#core, request);
  }

  /** For how many ticks, this one included, a leader may answer reads from what is committed; 0: use readIndex. */
  get leaseTicksLeft(): number {
    return leaseTicksLeft(this.#core);
  }

  /** As a follower, asks for a read lease or its renewal. `request` is unique like that of readIndex(). */
  requestLease(request: number): void {
    requestLease(this.#core, request);
  }

  releaseLease(): void {
    releaseLease(this.#core, this.#core.holding.serial);
  }

  /** While a follower has one, no entry is committed that its log lacks. */
  get readLease(): ReadLease | undefined {
    return readLeaseOf(this.#core);
  }

  /** The ticks so far. */
  get ticks(): number {
    return this.#core.tick;
  }

  /**
   * Notifies `node` as soon as the entries proposed so far are committed, because it is waiting for them. Other nodes
   * find out with the next append or heartbeat.
   */
  hurryCommit(node: NodeId): void {
    const peer = this.#core.leadership?.peers.all.get(node);
    if (peer !== undefined) peer.awaitsCommit = this.#core.log.lastIndex;
  }

  /** Hands leadership to a voter, or asks the leader to. Returns false when that can't be begun here. */
  transferLeadership(target: NodeId): boolean {
    const { id: from, leader: to, term, messages, leadership } = this.#core;
    if (leadership !== undefined) return beginTransfer(this.#core, target);
    if (to === '') return false;
    messages.push({ type: 'transfer', from, to, term, target });
    return true;
  }

  /** Campaigns at once, unless bound by a promise to a leader. A single-node group always may. */
  campaign(): void {
    const { voters, outgoing } = this.#core.history.latest;
    const isAlone = voters.length === 1 && outgoing.length === 0;
    if (isAlone || !isLeaderProtected(this.#core)) campaign(this.#core);
  }

  /** A voter forgets a silent leader when it campaigns. A node that may not campaign does so only here. */
  forgetSilentLeader(): void {
    const core = this.#core;
    const isSilent =
      core.role === 'follower' && core.leader !== '' && core.leaderElapsed >= 2 * core.options.electionTicks;
    if (isSilent) becomeFollower(core, core.term, '');
  }

  /** Steps down without changing the term. */
  resign(): void {
    if (this.#core.role === 'leader') becomeFollower(this.#core, this.#core.term, '');
  }

  /** The state machine will never have data. From now on the node leads only to pass its log on (stand-in.ts). */
  halt(): void {
    this.#core.isHalted = true;
    this.resign();
  }

  /** Set to false while the state machine has no data. The node then votes and follows but does not campaign. */
  set mayLead(may: boolean) {
    this.#core.mayLead = may;
  }

  get mayLead(): boolean {
    return this.#core.mayLead;
  }

  /** This node has been readmitted, and its log and membership may still be those of long ago (readmission.ts). */
  get lacksLostEntries(): boolean {
    return lacksLostEntries(this.#core);
  }

  /**
   * Byte budget for entries sent to learners. A new node may lack much of the log, and sending it all at once would
   * starve other work. Unlimited until set. Sending reduces the budget, possibly below 0.
   */
  set learnerBytes(bytes: number) {
    this.#core.learnerBytes = bytes;
  }

  get learnerBytes(): number {
    return this.#core.learnerBytes;
  }

  /** While this is set, a leader sends no entries to the followers that its commits do not need. */
  set mayDefer(may: boolean) {
    this.#core.mayDefer = may;
  }

  /** Whether this node leads a group with other members. */
  get hasFollowers(): boolean {
    return (this.#core.leadership?.peers.all.size ?? 0) > 1;
  }

  /** Entries wait for `mayDefer` to be cleared. */
  get hasDeferred(): boolean {
    return this.#core.leadership?.hasDeferred === true;
  }

  /** A learner waits for `learnerBytes` to be set to more than 0. */
  get isLearnerHeld(): boolean {
    return this.#core.leadership?.isLearnerHeld === true;
  }

  /** The state machine has loaded state up to `index`, which must be between firstIndex - 1 and lastIndex. */
  skipTo(index: number): void {
    this.#core.log.skipTo(index);
  }

  /** Bytes accepted so far of this chunk's snapshot. Only a chunk at that offset is accepted next. */
  receivedOf({ from, meta }: SnapshotChunk): number {
    const { receiving } = this.#core;
    const isSame = receiving?.from === from && receiving.index === meta.index && receiving.term === meta.term;
    return isSame ? receiving.bytes : 0;
  }

  /** Discards a partly received snapshot, so that its transfer starts over. */
  dropSnapshot(): void {
    this.#core.receiving = undefined;
  }

  /** The connection to `node` has broken and messages in flight are lost. */
  reportUnreachable(node: NodeId): void {
    const peer = this.#core.leadership?.peers.all.get(node);
    if (peer === undefined) return;
    if (peer.state === 'replicate') peer.becomeProbe();
    peer.isDoubtful = true;
  }

  /** Resets the progress of a node that has lost its log. */
  forget(node: NodeId): void {
    const { leadership, id } = this.#core;
    if (node !== id && leadership?.peers.all.delete(node) === true) this.#core.followMembership();
  }

  /** This node has lost its log. It takes no part in elections until it has the current leader's up to `index`. */
  awaitLostEntries(index: number): void {
    this.#core.votedFor = positionAsVote(this.#core.term, index);
    this.#core.isDeaf = true;
  }

  /**
   * Disaster recovery: makes this node leader with the log it has, after an operator has declared the other voters'
   * data lost. They vote again once they have caught up. Returns false if there is a leader, this node is not a voter,
   * or it is installing a snapshot.
   */
  takeOver(): boolean {
    return takeOver(this.#core);
  }

  /** The metadata for a snapshot whose last applied entry is `index`. */
  snapshotMeta(index: number): SnapshotMeta {
    const { log, history } = this.#core;
    history.forget(log.view.snapshot.index);
    return { index, term: log.term(index), membership: history.at(index) };
  }

  /** Whether the commit index covers everything committed before this term. False at first on a new leader. */
  get hasCommittedInTerm(): boolean {
    return this.#core.hasCommittedInTerm;
  }

  /** term, role, leader and commit have their own getters because they are read often and `status` allocates. */
  get term(): number {
    return this.#core.term;
  }

  get role(): Role {
    return this.#core.role;
  }

  /** '' if unknown. */
  get leader(): NodeId | '' {
    return this.#core.leader;
  }

  get lastIndex(): number {
    return this.#core.log.lastIndex;
  }

  /** The entries from `index + 1` to the end. Undefined if they have more than `maxBytes`. */
  entriesAfter(index: number, maxBytes: number): Entry[] | undefined {
    const entries = this.#core.log.entries(index + 1, this.lastIndex, maxBytes);
    return index + entries.length === this.lastIndex && bytesOf(entries) <= maxBytes ? entries : undefined;
  }

  get commit(): number {
    return this.#core.log.committed;
  }

  /** The highest index that was handed to the state machine and, on a leader, that all peers are known to have. */
  get passedOn(): number {
    const { log, leadership, id } = this.#core;
    return leadership === undefined ? log.applying : Math.min(log.applying, leadership.peers.leastMatch(id));
  }

  get status(): RaftStatus {
    return statusOf(this.#core);
  }
}

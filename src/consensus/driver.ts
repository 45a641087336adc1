/**
 * Drives the core: takes what the acceptor proposes, what peers say and what time brings, and does what the core asks for.
 * Works in rounds: all that has come since the last one becomes one append, one sync, one message for each peer. Disk,
 * network and shards go on side by side; nobody here waits for any of them.
 */
import type { SteadyClock } from '../base/steady-clock.js';
import type { FromConsensus } from '../message/consensus.js';
import type { NodeId, SnapshotMeta } from '../raft/entry.js';
import type { Message } from '../raft/message.js';
import type { RaftNode } from '../raft/node.js';
import type { Ready, StorageAppend } from '../raft/ready.js';
import type { LaneMemory } from '../ring/lane-memory.js';
import { Applier } from './apply/applier.js';
import { Origins } from './apply/origins.js';
import type { ShardCommits } from './apply/shard-commits.js';
import { Compaction } from './compaction/compaction.js';
import type { SnapshotSettings } from './compaction/parts.js';
import type { Checksum } from './compaction/receiver.js';
import { Leadership } from './leadership.js';
import type { Disk } from './log/disk.js';
import type { DiskLog } from './log/disk-log.js';
import type { LogError } from './log/log-error.js';
import { Outage } from './outage.js';
import { OwnWrites, type OwnWritesSettings } from './propose/own-writes.js';
import type { Pending } from './propose/pending.js';
import { Proposer } from './propose/proposer.js';
import { Freshness } from './read/freshness.js';
import { Reads } from './read/reads.js';
import { TickClock } from './tick-clock.js';
import type { Transport } from './transport.js';

/** So often within `stalenessMs` a node asks how old its data is. */
const FRESH_QUESTIONS = 4;
/** Without an answer for so long, the leader is asked again. */
const ANSWER_TICKS = 5;
/** What is committed when a node is removed is applied by then; it hears of nothing more. */
const REMOVED_MS = 500;

export interface DriverSettings extends OwnWritesSettings {
  readonly tickMs: number;
  /** After so many milliseconds a client is told that the outcome of its write is unknown. */
  readonly writeTimeoutMs: number;
  /** Ticks of a whole lease. */
  readonly leaseTicks: number;
  /** What followers have may be older by so much for clients that have said READONLY. */
  readonly stalenessMs: number;
  /** Of this node's own proposals; more are not taken from the acceptor until some are applied. */
  readonly maxPendingBytes: number;
  /** An idle leader lets time go on in the log as often as this, in milliseconds, so that keys expire. */
  readonly idleTickMs: number;
  readonly firstRequest: number;
  /** There is no cluster: nobody wants to hear who leads. */
  readonly isAlone: boolean;
  readonly snapshots: SnapshotSettings;
}

export interface DriverParts {
  readonly raft: RaftNode;
  readonly log: DiskLog;
  /** Where snapshots of the state are kept. */
  readonly images: Disk;
  readonly checksum: () => Checksum;
  readonly lane: LaneMemory;
  readonly shards: readonly ShardCommits[];
  readonly transport: Transport;
  readonly post: (message: FromConsensus) => void;
  /** Milliseconds of a clock that never goes back, the one that the lane counts leases by. */
  readonly monotonic: () => number;
  /** Milliseconds since 1970. */
  readonly now: () => number;
  /** The log's time, by which keys expire here: the leader makes it, and others hear of it. */
  readonly clock: SteadyClock;
  /** The first entry of the log, if this node leads and there is none. */
  readonly genesis: () => Uint8Array;
  /** There is something to do: a round should begin. */
  readonly wake: () => void;
  /** This node does not belong to the cluster any more: it must not campaign. */
  readonly isRemoved: () => boolean;
  /** It may have forgotten its log: for its core no time passes, and no message comes (cluster/blank.ts). */
  readonly isBlank: () => boolean;
}

export class Driver {
  readonly #settings: DriverSettings;
  readonly #parts: DriverParts;
  readonly origins = new Origins();
  readonly #own: OwnWrites;
  readonly #proposer: Proposer;
  readonly applier: Applier;
  readonly reads: Reads;
  readonly snapshots: Compaction;
  readonly #outage: Outage;
  readonly #clock: TickClock;
  /** Time of the latest entry that the clock has heard of. */
  #appliedMs = 0;
  /** Since the last round. */
  #hasTicked = false;
  /** A round is under way: what comes of the log's answers is seen in it. */
  #isWorking = false;
  readonly #leadership: Leadership;
  readonly #freshness: Freshness;
  #isRecovered = false;
  syncs = 0;
  lastSyncMs = 0;

  constructor(settings: DriverSettings, parts: DriverParts) {
    this.#settings = settings;
    this.#parts = parts;
    this.#clock = new TickClock(settings.tickMs, parts.monotonic());
    const { shards, post, raft } = parts;
    this.#leadership = new Leadership(settings.id, settings.isAlone ? () => {} : post, parts.monotonic);
    let request = settings.firstRequest;
    const nextRequest = () => request++;
    const patienceMs = ANSWER_TICKS * settings.tickMs;
    const everyMs = Math.max(settings.tickMs, settings.stalenessMs / FRESH_QUESTIONS);
    this.#freshness = new Freshness({ everyMs, patienceMs, nextRequest });
    this.#own = new OwnWrites(settings, { post, pass: (leader, data) => this.#pass(leader, data) });
    this.reads = new Reads({
      shards,
      post,
      ask: (request) => raft.readIndex(request),
      timeoutMs: settings.writeTimeoutMs,
      patienceMs,
      nextRequest,
    });
    this.applier = new Applier({
      shards,
      commands: settings.commands,
      origins: this.origins,
      isOwn: ({ origin, boot }) => origin === settings.id && boot === this.#own.boot,
      ownApplied: ({ sequence }) => this.#own.applied(sequence, parts.monotonic()),
      local: (next) => post(next),
      genesis: (index, genesis) => {
        this.#proposer.hasGenesis = true;
        this.snapshots.jobs.genesis = genesis;
        post({ type: 'genesis', index, genesis });
      },
      compare: (data) => this.snapshots.compare(data),
      applied: (index) => raft.advance({ type: 'applied', index }),
    });
    this.#proposer = new Proposer(settings.idleTickMs, { ...parts, applier: this.applier });
    this.snapshots = new Compaction(settings.snapshots, {
      ...parts,
      disk: parts.images,
      applier: this.applier,
      origins: this.origins,
      isRecovered: () => this.isRecovered,
      restored: () => this.#restored(),
      propose: (data) => this.#append([data]),
    });
    this.#outage = new Outage({
      ...parts,
      id: settings.id,
      over: () => {
        this.#proposer.restart();
        this.pending.passAgain();
        parts.wake();
      },
    });
  }

  /** The log can't be written, until it has come back by itself. */
  logFailed(failure: LogError): void {
    this.#outage.begin(failure);
    // Somebody else may lead very soon.
    this.#tellLane(this.#parts.monotonic());
    this.#parts.wake();
  }

  /** Changes of the leader that this node has seen. */
  get elections(): number {
    return this.#leadership.elections;
  }

  /** This node's own proposals that have not been applied yet. */
  get pending(): Pending {
    return this.#own.pending;
  }

  /** It has all that it has ever acknowledged. */
  get isRecovered(): boolean {
    return this.#isRecovered;
  }

  /** Whether the acceptor's proposals should be taken now. */
  get wantsProposals(): boolean {
    return this.pending.bytes < this.#settings.maxPendingBytes;
  }

  /** The acceptor has proposed an entry. */
  propose(data: Uint8Array): void {
    this.pending.add(data, this.#parts.monotonic());
  }

  /** Another node has passed entries to this one. */
  takeForwarded(from: NodeId, data: readonly Uint8Array[]): void {
    if (this.#proposer.hasGenesis && this.#append(data)) this.#parts.raft.hurryCommit(from);
  }

  step(message: Message): void {
    const { raft, monotonic } = this.#parts;
    // Late ticks come first: what this node promises to a leader that it hears now is not shorter for them.
    this.#tick(monotonic());
    if (message.type === 'timeout-now' && this.#outage.isOn) return;
    if (message.type === 'snapshot') this.snapshots.receive(message);
    else raft.step(message);
  }

  /** A round: does all that can be done now. */
  work(): void {
    this.#isWorking = true;
    this.#work();
    this.#isWorking = false;
  }

  #work(): void {
    const { raft, log, monotonic } = this.#parts;
    const now = monotonic();
    this.#tick(now);
    if (this.#outage.isOn) this.#refuseForOutage();
    // A leader's clients read what was written a moment ago, and so do those who ask for the newest data.
    this.applier.mayWait = this.isRecovered && raft.role !== 'leader' && this.reads.isEmpty && !this.#hasTicked;
    this.#hasTicked = false;
    this.reads.ask(now);
    this.#askHowOld(now);
    if (this.isRecovered && this.#leadership.leader !== '') this.#own.pass(now, this.#leadership.leader);
    this.#serveCore();
    this.applier.step();
    this.#tellTime();
    this.#serveCore();
    log.release(raft.passedOn);
    this.snapshots.work(now);
    // While the shards are given other data nobody may look at it.
    if (!this.applier.isHeld) this.reads.settle(this.applier.index);
    this.#tellLane(now);
    if (!this.isRecovered) this.#maybeRecover();
  }

  /** Milliseconds after which there is something to do although nothing has come. */
  untilNext(): number {
    if (this.applier.isWaiting) return 1;
    return Math.min(this.snapshots.untilNext, this.#clock.untilNext(this.#parts.monotonic()));
  }

  #tick(now: number): void {
    const { due, stoodStill } = this.#clock.take(now);
    const { raft, isRemoved, isBlank } = this.#parts;
    if (stoodStill) raft.distrustClock();
    // Without its log it must not campaign either: it can't even vote for itself.
    const isQuiet = isBlank() || isRemoved() || (this.#outage.isOn && raft.role !== 'leader');
    if (!isQuiet) for (let i = 0; i < due; i++) raft.tick();
    if (due === 0) return;
    this.#hasTicked = true;
    this.#outage.review(now);
    this.reads.review(now);
    const { writeTimeoutMs } = this.#settings;
    const patienceMs = isRemoved() ? Math.min(REMOVED_MS, writeTimeoutMs) : writeTimeoutMs;
    this.#own.giveUp(now - patienceMs, () => this.#whyNotPassed());
    if (!this.#outage.isOn) this.#proposer.tick();
  }

  /** What has been applied tells the time, to a leader only that of its own log as it was before. */
  #tellTime(): void {
    const { raft, clock } = this.#parts;
    const { timeMs, aheadMs } = this.applier;
    if (timeMs === this.#appliedMs) return;
    this.#appliedMs = timeMs;
    if (raft.role === 'leader') clock.reach(timeMs);
    else clock.followOther(timeMs, aheadMs);
  }

  /** Lets the core say what is to be done, until there is nothing more. */
  #serveCore(): void {
    const { raft } = this.#parts;
    for (let ready = raft.ready(); ready !== undefined; ready = raft.ready()) this.#serve(ready);
    if (this.#leadership.review(raft)) this.pending.passAgain();
  }

  #serve({ messages, append, apply, reads, chunks }: Ready): void {
    const { raft, lane, transport } = this.#parts;
    if (chunks.length !== 0) this.snapshots.send(chunks);
    if (apply !== undefined) {
      if (apply.snapshot !== undefined) this.#install(apply.snapshot);
      this.applier.add(apply.entries);
      this.applier.step();
    }
    if (messages.length !== 0) {
      // They may tell other nodes what is committed: these acknowledge it, and it must be seen here from then on. Or they tell
      // one to lead: then nothing may be read here without asking.
      this.#tellBehind();
      if (raft.leaseTicksLeft === 0) lane.setLease(0, 0);
      transport.send(messages);
    }
    if (append !== undefined) this.#appendToLog(append);
    for (const read of reads) {
      this.#freshness.answer(read);
      this.reads.answer(read);
    }
  }

  #tellBehind(): void {
    const { raft, lane } = this.#parts;
    lane.behind.set(this.applier.isBehind || this.applier.index < raft.commit ? 1 : 0);
  }

  #appendToLog(append: StorageAppend): void {
    const { log, raft, transport, monotonic, wake } = this.#parts;
    if (this.#outage.isOn) return;
    const began = monotonic();
    log.append(append, (failure) => {
      // The log itself tells of it, once.
      if (failure !== undefined) return;
      this.syncs++;
      this.lastSyncMs = monotonic() - began;
      raft.advance({ type: 'appended', sequence: append.sequence });
      if (append.messages.length !== 0) transport.send(append.messages);
      if (!this.#isWorking) wake();
    });
  }

  /** Proposes this node's entries, or passes them to whoever leads. */
  #pass(leader: NodeId, data: readonly Uint8Array[]): boolean {
    const { raft, transport } = this.#parts;
    return raft.role === 'leader' ? this.#append(data) : transport.forward(leader, data);
  }

  /** Puts entries into the log as the leader; false if they are not taken. */
  #append(data: readonly Uint8Array[]): boolean {
    return !this.#outage.isOn && this.#proposer.propose(data);
  }

  /** What nobody has been passed will not be: its clients are told at once, and so are those who ask for the newest data. */
  #refuseForOutage(): void {
    this.#own.dropUnsent("MISCONF this node can't write its log");
    if (!this.#outage.isAlone)
      this.reads.refuse("CLUSTERDOWN this node can't write its log and gets nothing new: ask another one");
  }

  /** In the words of an error. */
  #whyNotPassed(): string {
    if (!this.isRecovered) return 'LOADING this node does not have all data yet';
    if (this.#parts.isRemoved()) return 'CLUSTERDOWN this node was removed from the cluster';
    if (this.#leadership.leader === '') return 'CLUSTERDOWN there is no leader';
    if (this.#leadership.leader !== this.#settings.id) return "CLUSTERDOWN the leader can't be reached";
    return `TRYAGAIN the leader takes nothing at the moment (${this.#proposer.refusal})`;
  }

  /** What the acceptor may answer by itself. */
  #tellLane(now: number): void {
    const { raft, lane } = this.#parts;
    const { leaseTicks, stalenessMs, tickMs } = this.#settings;
    this.#tellBehind();
    const left = this.isRecovered ? raft.leaseTicksLeft : 0;
    lane.setLease(now, left === 0 ? 0 : this.#clock.leaseEnd(left, leaseTicks) - now);
    this.#freshness.applied(this.applier.index);
    // What has come since the last tick the shards may not have looked at.
    const unseenMs = left === 0 ? tickMs : 0;
    lane.setFresh(now, this.isRecovered ? this.#freshness.since - unseenMs + stalenessMs - now : 0);
  }

  #askHowOld(now: number): void {
    const question = this.#leadership.leader === '' ? undefined : this.#freshness.question(now);
    if (question !== undefined) this.#parts.raft.readIndex(question);
  }

  /** When all is applied that the leader has told of, this node takes part. */
  #maybeRecover(): void {
    const { shards, post } = this.#parts;
    const { index, isBehind } = this.applier;
    const isHandedOn = this.#proposer.hasGenesis && !isBehind && this.#freshness.since > Number.NEGATIVE_INFINITY;
    if (!isHandedOn || !shards.every((shard) => shard.isDone)) return;
    if (this.#own.boot === 0n) this.#own.boot = this.origins.nextBoot(this.#settings.id, this.#parts.now());
    this.#isRecovered = true;
    this.#parts.clock.show();
    post({ type: 'recovered', index });
  }

  /** The state is to become that of another node, which had run more than the log has here. */
  #install(snapshot: SnapshotMeta): void {
    this.#isRecovered = false;
    this.#freshness.restart();
    this.snapshots.install(snapshot);
  }

  /** The shards have the data of a snapshot. */
  #restored(): void {
    this.#proposer.hasGenesis = true;
    this.#own.restored(this.origins.sequenceOf(this.#settings.id, this.#own.boot));
  }
}

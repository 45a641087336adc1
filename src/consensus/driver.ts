/**
 * Drives the Raft core: feeds it proposals, peer messages and ticks, and carries out the work it returns. All input
 * since the last round becomes one append, one sync and one message per peer. Disk, network and shards run
 * concurrently. `work` is the round, and its steps follow it in order. wiring.ts builds the components.
 *
 * A write enters at propose/router.ts. The core returns it as an entry to store (log/disk-log.ts) and replicate
 * (peers/peers.ts), and again, once committed, for apply/applier.ts.
 */

import type { DriverParts, DriverSettings } from './driver-parts.js';
import { handOver } from './hand-over.js';
import { LargeEntryGrace } from './large-entry.js';
import type { LogError } from './log/log-error.js';
import type { NodeId } from './raft/entry.js';
import type { Message } from './raft/message.js';
import type { Ready, StorageAppend } from './raft/ready.js';
import { Nearness } from './read/nearness.js';
import { SuspendWatch } from './suspend-watch.js';
import { type WiredParts, wire } from './wiring.js';

/** An idle node sleeps through at most this many ticks. The lease of a node without peers must outlast them. */
const SKIPPED_MAX = 4;
/**
 * An idle follower's timer is this much later than its tick, so that the next heartbeat often comes first and the timer
 * never fires. A whole tick would count as a stall.
 */
const SLACK_TICKS = 0.6;
/** Kind of the control frame by which a follower asks the leader for `hurryCommit`. */
export const HURRY = 'hurry';

export class Driver {
  readonly #settings: DriverSettings;
  readonly parts: WiredParts;
  readonly #suspends: SuspendWatch;
  readonly #nearness = new Nearness();
  readonly #grace = new LargeEntryGrace();
  /** The latest entry time passed to the log's clock. */
  #appliedMs = 0;
  /** A tick has occurred since the last round. */
  #hasTicked = false;
  /** The shards have been woken for the entries up to this index. */
  #wokenIndex = 0;
  /** A round is running, so an append that completes synchronously need not schedule another. */
  #isWorking = false;
  syncs = 0;
  lastSyncMs = 0;

  constructor(settings: DriverSettings, parts: DriverParts) {
    this.#settings = settings;
    this.parts = wire(settings, parts);
    this.#suspends = new SuspendWatch(parts, this.parts.freshness);
  }

  /** Runs one round. */
  work(): void {
    const now = this.parts.monotonic();
    this.#isWorking = true;
    this.#tick(now);
    this.#submitRequests(now);
    this.#serveCore(now);
    this.#applyAndAppend(now);
    this.parts.snapshots.work(now);
    this.#publishLane(now);
    this.#releaseWaiters(now);
    this.#isWorking = false;
  }

  /** Delivers the ticks that are due, and checks the timeouts. */
  #tick(now: number): void {
    const { raft, ticks, skipsTicks, health, own, applier, outage, reads, router, proposer, recovery } = this.parts;
    const { due, stalled } = ticks.take(now, raft.role === 'leader');
    if (stalled) raft.distrustClock();
    this.#suspends.revokeLeasesIfSuspended();
    if (due === 0) return;
    if (!skipsTicks()) for (let i = 0; i < due; i++) raft.tick();
    else raft.releaseLease();
    this.#hasTicked = true;
    health.tick(due);
    const largeBytes = this.#grace.review(applier.index, now);
    if (largeBytes !== 0) {
      own.carrying(largeBytes, now);
      health.noteStoring();
    }
    outage.review(now, this.#logResumed);
    reads.review(now);
    router.expire(now);
    if (!outage.isOn) proposer.tick(recovery.isComplete, router.holder !== undefined);
  }

  /** Passes the clients' reads and writes to the core or the leader, or refuses them if this node is down. */
  #submitRequests(now: number): void {
    const { raft, lane, router, reads, outage, applier, recovery, leadership, freshness } = this.parts;
    router.refuseIfDown();
    if (outage.isOn && !outage.isAlone)
      reads.refuse("CLUSTERDOWN this node can't write its log and gets nothing new: ask another one");
    // A follower may delay waking its shards, unless reads or waiting clients need the latest writes.
    const isAwaited = raft.role === 'leader' || !reads.isEmpty || lane.listeners.get() !== 0;
    applier.mayDelayWake = recovery.isComplete && !isAwaited && !this.#hasTicked;
    this.#hasTicked = false;
    reads.ask(now);
    const check = leadership.leader === '' ? undefined : freshness.question(now);
    if (check !== undefined) raft.readIndex(check);
    router.pass(now);
  }

  /** Carries out the core's work until none is left, and reacts to a change of the term or the leader. */
  #serveCore(now: number): void {
    const { raft, leadership, health, router } = this.parts;
    for (let ready = raft.ready(); ready !== undefined; ready = raft.ready()) this.#serve(ready, now);
    if (!leadership.review(raft)) return;
    health.noteLeader();
    router.forwardLeases.offerToAll();
    this.#nearness.clear();
    router.passAgain();
  }

  #serve({ messages, append, apply, reads: readStates, chunks }: Ready, now: number): void {
    const { readLease, snapshots, applier, unloading, freshness, reads, health } = this.parts;
    readLease.publish(now);
    if (append !== undefined) readLease.noteAppended(append.entries);
    if (chunks.length !== 0) snapshots.send(chunks);
    if (apply?.snapshot !== undefined) {
      unloading();
      snapshots.install(apply.snapshot);
    }
    if (apply !== undefined) {
      applier.add(apply.entries);
      applier.step();
    }
    if (messages.length !== 0) this.#send(messages, now);
    if (append !== undefined && append.entries.length !== 0) this.#hurryCommit();
    if (append !== undefined) this.#appendToLog(append);
    for (const read of readStates) {
      freshness.answer(read);
      reads.answer(read);
      health.answer(read.index);
    }
  }

  #send(messages: readonly Message[], now: number): void {
    const { raft, lane, router, transport } = this.parts;
    // The lane is updated first. A follower that learns of a commit may acknowledge the write, so local reads must
    // see it from then on. And a leadership transfer ends the lease.
    this.#publishProgress();
    if (raft.leaseTicksLeft === 0) lane.setLease(0, 0);
    for (const message of messages) {
      this.#nearness.noteSent(message, now);
      if (message.type === 'timeout-now') router.deposal.handedOverAt = now;
    }
    transport.send(messages);
  }

  /** Asks to hear of the new entries' commit at once if clients here wait for changes, not with the next heartbeat. */
  #hurryCommit(): void {
    const { raft, lane, transport } = this.parts;
    if (lane.listeners.get() === 0 || raft.role === 'leader' || raft.leader === '') return;
    if (raft.commit < raft.lastIndex) transport.control(raft.leader, { kind: HURRY });
  }

  #appendToLog(append: StorageAppend): void {
    const { log, outage, raft, transport, monotonic, wake } = this.parts;
    if (outage.isOn) return;
    const began = monotonic();
    this.#grace.note(append.entries, began);
    log.append(append, (failure) => {
      // The log reports a failure once, through `logFailed`.
      if (failure !== undefined) return;
      this.syncs++;
      this.lastSyncMs = monotonic() - began;
      raft.advance({ type: 'appended', sequence: append.sequence });
      if (append.messages.length !== 0) transport.send(append.messages);
      if (!this.#isWorking) wake();
    });
  }

  /** Applies the committed entries that are still queued, and submits the proposals and strict reads that waited. */
  #applyAndAppend(now: number): void {
    const { raft, applier, router, uncommitted } = this.parts;
    const { lastIndex } = raft;
    const { index } = applier;
    applier.step();
    this.#updateClock();
    router.sequencer.append();
    if (raft.lastIndex !== lastIndex || applier.index !== index) this.#serveCore(now);
    this.#publishProgress();
    if (uncommitted.release()) this.#serveCore(now);
    if (!applier.mayDelayWake) this.#wokenIndex = applier.index;
  }

  /** Updates the log's clock from applied entries. A leader only makes sure that its clock is not behind them. */
  #updateClock(): void {
    const { raft, clock, applier } = this.parts;
    const { timeMs, aheadMs } = applier;
    if (timeMs === this.#appliedMs) return;
    this.#appliedMs = timeMs;
    if (raft.role === 'leader') clock.advanceTo(timeMs);
    else clock.followOther(timeMs, aheadMs);
  }

  /** Publishes the leases and the freshness that let the acceptor serve reads without asking this thread. */
  #publishLane(now: number): void {
    const { raft, lane, shards, applier, recovery, ticks, readLease, freshness } = this.parts;
    const { leaseTicks, stalenessMs, tickMs } = this.#settings;
    this.#publishProgress();
    lane.setApplied(applier.index, applier.timeMs);
    const left = recovery.isComplete ? raft.leaseTicksLeft : 0;
    lane.setLease(now, left === 0 ? 0 : ticks.leaseEnd(left, leaseTicks) - now);
    readLease.publish(now);
    if (readLease.isHeld && !shards.some((shard) => shard.hasBacklog)) lane.pending.passed = applier.index;
    freshness.applied(applier.index);
    // The shards may not have been woken for entries since the last tick (Applier.mayDelayWake).
    const unseenMs = left === 0 ? tickMs : 0;
    lane.setFresh(now, recovery.isComplete ? freshness.since - unseenMs + stalenessMs - now : 0);
  }

  /** Tells the acceptor which writes its reads may still miss: unapplied, uncommitted and pending ones. */
  #publishProgress(): void {
    const { raft, lane, applier, outage, uncommitted, router } = this.parts;
    lane.behind.set(applier.isBehind || applier.index < raft.commit ? 1 : 0);
    // A failed log commits nothing for a long time, and a single node must keep serving reads meanwhile.
    const commits = raft.role === 'leader' && !outage.isOn;
    uncommitted.review(commits ? raft.commit : Number.POSITIVE_INFINITY, router.sequencer.runsFor !== undefined);
    lane.settled.set(router.settled | 0);
  }

  /** Releases whatever waits for an applied index: reads, dry runs, the recovery and the lock permit. */
  #releaseWaiters(now: number): void {
    const { applier, reads, router, recovery } = this.parts;
    // While the applier is held, the shards are loading a snapshot and cannot be read.
    if (!applier.isHeld) {
      reads.settle(applier.index, now);
      router.dryRuns.own.settle(applier.index);
    }
    recovery.review();
    if (recovery.isComplete) router.sequencer.startRun();
    router.lockPermit.review();
  }

  /** Lends the end of the log to the acceptor (tail.ts). Call after a round, if the proposal ring is empty. */
  lendTail(): void {
    const { raft, router, recovery, outage, lender } = this.parts;
    const isReady = recovery.isComplete && !outage.isOn;
    if (router.isQuiet && isReady && raft.role === 'leader') lender?.lend();
  }

  /** Takes the end of the log back. Call before any input. `lendsAgain` schedules a round, which lends it again. */
  recallTail(lendsAgain = true): void {
    this.parts.lender?.recall(lendsAgain);
  }

  /** Milliseconds until the next round is due if no input arrives. `mayRest`: the caller does not need every tick. */
  untilNext(mayRest = false): number {
    const { raft, applier, snapshots, ticks, monotonic } = this.parts;
    if (applier.isWaiting) return 1;
    const skipped = mayRest && this.#isIdle ? Math.min(SKIPPED_MAX, raft.quietTicks) : 0;
    const slackMs = skipped !== 0 && raft.role !== 'leader' ? SLACK_TICKS * this.#settings.tickMs : 0;
    return Math.min(snapshots.untilNext, ticks.sleep(monotonic(), skipped) + slackMs);
  }

  /** Whether only the core needs ticks. */
  get #isIdle(): boolean {
    const { raft, router, reads, snapshots, recovery, outage, applier, freshnessMs } = this.parts;
    if (!router.isQuiet || !router.sequencer.isIdle || !reads.isEmpty || !snapshots.jobs.isFree) return false;
    if (!recovery.isComplete || outage.isOn || this.#wokenIndex !== applier.index) return false;
    // A follower's rounds must be frequent enough to keep its data fresh.
    return raft.role === 'leader' || freshnessMs > (raft.quietTicks + 1) * this.#settings.tickMs;
  }

  /** Takes a peer's Raft message. The next round carries out the resulting work. */
  step(message: Message): void {
    const { raft, transport, monotonic, readLease, outage, snapshots, leaderTime, router } = this.parts;
    const now = monotonic();
    // Overdue ticks run first, or they would shorten the promise that this message renews to the leader.
    this.#tick(now);
    // No reply may renew the leader's lease: a node with a shorter tick could vote for another before it ends.
    if (transport.hasFasterPeer && raft.role === 'leader') raft.distrustClock();
    this.#nearness.noteReceived(message, now);
    if (message.type === 'lease-request' && !this.#mayGrant(message.from, now)) return;
    if (message.type === 'lease-grant') readLease.noteGrant(message, now, this.#settings.tickMs);
    if (message.type === 'timeout-now' && outage.isOn) return;
    // A full log drops the entries. The leader resends them, as after a lost message.
    if (message.type === 'append' && message.entries.length !== 0 && snapshots.isLogFull) return;
    if (message.type === 'snapshot') snapshots.receive(message);
    else if (message.type === 'read-index') leaderTime.takeReadRequest(message);
    else raft.step(message);
    if (message.type === 'read-index') router.forwardLeases.offerIfDue(message.from);
    if (message.type === 'heartbeat') readLease.renew(now);
  }

  #mayGrant(to: NodeId, now: number): boolean {
    return this.#settings.hasReadLeases && this.#nearness.isNear(to, this.parts.raft.status.membership, now);
  }

  /** Resends what may have been lost on an earlier connection to node `id`. */
  reconnected(id: NodeId): void {
    const { raft, own, router, snapshots } = this.parts;
    if (id === raft.leader) own.pending.passAgain();
    router.forwardLeases.offer(id);
    snapshots.reconnected(id);
  }

  /** A large frame is advancing on the link to node `id`, which postpones the timeouts of writes behind it. */
  carrying(id: NodeId, bytes: number): void {
    const { raft, own, health, monotonic } = this.parts;
    if (raft.role !== 'leader' && id !== raft.leader) return;
    own.carrying(bytes, monotonic());
    health.noteCarrying();
  }

  /** Starts an outage, which lasts until the log can be written again. */
  logFailed(failure: LogError): void {
    const { outage, monotonic, wake } = this.parts;
    outage.begin(failure);
    // The lease is withdrawn at once, because another node may take over at any moment.
    this.#publishLane(monotonic());
    wake();
  }

  readonly #logResumed = (): void => {
    const { health, proposer, router, wake } = this.parts;
    health.noteResumed();
    proposer.restart();
    router.passAgain();
    wake();
  };

  /** From now on this node only stores the log and votes, because its shards cannot hold the data. */
  halt(): void {
    const { raft, recovery, snapshots } = this.parts;
    recovery.isComplete = false;
    snapshots.halt();
    handOver(this.#settings.id, raft);
    raft.halt();
  }
}

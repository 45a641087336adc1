/**
 * One simulated machine: drives a RaftNode with a disk, clock, network and state machine, like the consensus thread.
 */
import { ENTRY_COMMANDS, type Entry, type NodeId } from '../../src/consensus/raft/entry.js';
import type { SnapshotChunk } from '../../src/consensus/raft/message.js';
import { RaftNode } from '../../src/consensus/raft/node.js';
import { RAFT_DEFAULTS } from '../../src/consensus/raft/options.js';
import type { ChunkRequest, Ready, StorageAppend, StorageApply } from '../../src/consensus/raft/ready.js';
import type { RegisterOutput } from '../support/linearizable/models.js';
import type { Random } from '../support/random.js';
import { type Breach, rulesOf } from './canaries.js';
import type { SafetyChecks } from './checks.js';
import { Clock, TICK_MS } from './clock.js';
import type { Companion } from './companion.js';
import { Disk } from './disk.js';
import { Machine } from './machine.js';
import type { Packet } from './network.js';
import { Newcomer } from './newcomer.js';
import type { StoredLog } from './stored-log.js';
import type { Timeline } from './timeline.js';

/** A tick that is late by more than this many ticks counts as a stall. */
const DISTRUST_TICKS = 2;
/** Entries between a node's snapshots. */
const SNAPSHOT_EVERY = 25;
const LIMITS = { maxInflightMessages: 4, maxUncommittedBytes: 4000, maxApplyBytes: 1000 };

export interface World {
  readonly timeline: Timeline;
  readonly random: Random;
  readonly checks: SafetyChecks;
  readonly canary: Breach;
  /** Limit on data per append: enough for either one entry or a few. */
  readonly maxMessageBytes: number;
  /** Disks can be lost, so nodes run the readmission protocol. */
  readonly hasLosses: boolean;
  readonly hasReadLeases: boolean;
  /** Size of a snapshot's chunks. */
  readonly chunkBytes: number;
  newMachine(): Machine;
  send(message: Packet): void;
  checkLeases(): void;
}

type Action = (node: RaftNode) => void;

/** Called once. Undefined: the outcome is unknown. 'lost': the write certainly did not happen. */
export type OnOutcome = (outcome: { readonly output: RegisterOutput } | 'lost' | undefined) => void;

export class Host {
  readonly id: NodeId;
  readonly clock: Clock;
  readonly disk: Disk;
  machine = new Machine();
  /** Undefined while it is down. */
  node: RaftNode | undefined = undefined;
  companion: Companion | undefined = undefined;
  readonly #world: World;
  readonly #emptyLog: () => StoredLog;
  #newcomer: Newcomer | undefined = undefined;
  #generation = 0;
  #nextTick = 0;
  #leaseRequests = 0;
  /** Events queued while the process is stalled; undefined while it runs. */
  #backlog: { readonly own: Action[]; readonly foreign: Action[] } | undefined = undefined;
  #applyBusyUntil = 0;
  #snapshotAt = 0;
  /** The state before the last change. */
  #before: Uint8Array = new Uint8Array(0);
  /** Snapshots installed, chunks sent, chunks resent, and reads under a follower's lease. */
  readonly counts = { installs: 0, pieces: 0, repeats: 0, leasedReads: 0 };
  #lastChunk = '';
  #writes: Map<number, { readonly term: number; readonly onOutcome: OnOutcome }[]> = new Map();
  #reads: Map<number, (index: number) => void> = new Map();
  #waiting: { readonly index: number; readonly read: () => void }[] = [];

  constructor(id: NodeId, world: World, emptyLog: () => StoredLog) {
    this.id = id;
    this.#world = world;
    this.clock = new Clock(world.timeline);
    this.disk = new Disk(world.timeline, world.random, emptyLog());
    this.#emptyLog = emptyLog;
  }

  start(): void {
    const { random, checks, canary, maxMessageBytes } = this.#world;
    const { stored } = this.disk;
    const { hardState, snapshot } = stored;
    this.machine = this.#world.newMachine();
    this.machine.restore(snapshot.index, stored.snapshotData);
    this.#snapshotAt = snapshot.index;
    checks.onStart(this.id, stored);
    this.node = new RaftNode({
      ...RAFT_DEFAULTS,
      ...LIMITS,
      maxMessageBytes,
      id: this.id,
      log: stored,
      hardState,
      applied: snapshot.index,
      random: () => random.below(1000) / 1000,
      rules: rulesOf(canary),
    });
    if (this.#world.hasLosses) {
      this.#newcomer = new Newcomer({
        id: this.id,
        raft: this.node,
        send: (note) => this.#world.send(note),
        clock: () => this.clock.now,
        firstNumber: random.word(),
      });
    }
    this.#nextTick = this.clock.now + TICK_MS;
    this.#applyBusyUntil = 0;
    this.companion?.start();
    this.#planTick();
  }

  crash(): void {
    this.node = undefined;
    this.#generation++;
    this.#backlog = undefined;
    this.disk.crash();
    this.companion?.crash();
    if (this.#world.canary.losesSynced) this.disk.stored.lose(3);
    const writes = [...this.#writes.values()].flat();
    this.#writes = new Map();
    this.#reads = new Map();
    this.#waiting = [];
    for (const { onOutcome } of writes) onOutcome(undefined);
  }

  /** Crashes the node and wipes its disk. */
  lose(): void {
    this.crash();
    this.disk.stored = this.#emptyLog();
    this.companion?.lose();
  }

  /** The node is waiting for bootstrap or readmission. */
  get isBlank(): boolean {
    return this.#newcomer?.isBlank === true && !this.#world.canary.forgetsLoss;
  }

  /** Delivers a packet. */
  take(packet: Packet, isLost: () => boolean): void {
    this.run((node) => {
      if (isLost()) return;
      if (packet.type === 'companion') this.companion?.take(packet);
      else if (packet.type === 'note') this.#newcomer?.take(packet);
      else if (this.#newcomer?.heard(packet) !== false || this.#world.canary.forgetsLoss) node.step(packet);
      if (packet.type === 'heartbeat' && this.#world.hasReadLeases) this.#renewLease(node);
    });
  }

  #renewLease(node: RaftNode): void {
    if (this.#world.random.chance(0.02)) node.releaseLease();
    else node.requestLease(++this.#leaseRequests);
  }

  /** A stalled process would notice the stall before it used its lease. */
  get hasReadLease(): boolean {
    return this.#backlog === undefined && this.node?.readLease !== undefined;
  }

  /** Stalls the process as SIGSTOP does. Its clock keeps running. */
  stall(): void {
    if (this.node !== undefined) this.#backlog ??= { own: [], foreign: [] };
  }

  /** Replays queued events: those of disk and state machine in order, all others in random order. */
  resume(): void {
    const { own, foreign } = this.#backlog ?? { own: [], foreign: [] };
    const { random } = this.#world;
    this.#backlog = undefined;
    while (own.length + foreign.length > 0) {
      const place = random.below(own.length + foreign.length);
      const action = place < own.length ? own.shift() : foreign.splice(place - own.length, 1)[0];
      if (action !== undefined) this.run(action);
    }
  }

  /** Runs any event on this machine: first overdue ticks, then the action, then the resulting work. */
  run(action: Action, isForeign = true): void {
    if (this.node === undefined) return;
    if (this.#backlog !== undefined) {
      (isForeign ? this.#backlog.foreign : this.#backlog.own).push(action);
      return;
    }
    this.#catchUp(this.node);
    action(this.node);
    if (this.#world.hasReadLeases) this.node.mayDefer = this.#world.random.below(4) !== 0;
    if (!this.#world.canary.forgetsLoss) this.#newcomer?.work();
    this.companion?.work(this.node);
    this.#pump(this.node);
  }

  #planTick(): void {
    const generation = this.#generation;
    this.#world.timeline.after(this.clock.until(this.#nextTick), () => {
      if (generation !== this.#generation) return;
      this.run(() => this.#planTick());
    });
  }

  #catchUp(node: RaftNode): void {
    const behind = this.clock.now - this.#nextTick;
    if (behind > DISTRUST_TICKS * TICK_MS) {
      if (!this.#world.canary.trustsClock) node.distrustClock();
      if (!this.isBlank) node.tick();
      this.#nextTick = this.clock.now + TICK_MS;
    }
    for (; this.clock.now >= this.#nextTick; this.#nextTick += TICK_MS) if (!this.isBlank) node.tick();
  }

  #pump(node: RaftNode): void {
    const { checks } = this.#world;
    for (let ready = node.ready(); ready !== undefined && this.node === node; ready = node.ready()) {
      if (ready.append !== undefined) checks.onAppend(node.status, ready.append);
      this.#carryOut(ready);
    }
    if (this.node === node) checks.onStep(node.status);
    if (this.#world.hasReadLeases) this.#world.checkLeases();
  }

  #carryOut({ messages, append, apply, chunks, reads }: Ready): void {
    for (const message of messages) this.#world.send(message);
    if (append !== undefined) this.#append(append);
    if (apply !== undefined) this.#apply(apply);
    for (const chunk of chunks) this.#sendChunk(chunk);
    for (const { request, index } of reads) {
      const onIndex = this.#reads.get(request);
      this.#reads.delete(request);
      onIndex?.(index);
    }
  }

  #append(append: StorageAppend): void {
    const { sequence, messages } = append;
    const { acksBeforeSync } = this.#world.canary;
    if (acksBeforeSync) for (const message of messages) this.#world.send(message);
    this.disk.append(append, () => {
      this.run((node) => {
        if (!acksBeforeSync) for (const message of messages) this.#world.send(message);
        node.advance({ type: 'appended', sequence });
      }, false);
    });
  }

  #apply(apply: StorageApply): void {
    const { timeline, random } = this.#world;
    const generation = this.#generation;
    const start = Math.max(this.#applyBusyUntil, timeline.now);
    this.#applyBusyUntil = start + random.below(10) * 0.1;
    timeline.after(this.#applyBusyUntil - timeline.now, () => {
      if (generation !== this.#generation) return;
      this.run((node) => {
        this.#change(apply);
        const index = apply.entries.at(-1)?.index ?? apply.snapshot?.index ?? 0;
        node.advance({ type: 'applied', index });
        this.#maybeSnapshot(node);
        this.#readWaiting();
      }, false);
    });
  }

  #change({ snapshot, entries }: StorageApply): void {
    if (snapshot !== undefined) {
      this.machine.restore(snapshot.index, this.disk.stored.snapshotData);
      this.#snapshotAt = snapshot.index;
      this.counts.installs++;
      for (const index of this.#writes.keys()) if (index <= snapshot.index) this.#answer(index, () => undefined);
    }
    const { checks, timeline } = this.#world;
    for (const entry of entries) {
      checks.onApply(this.id, this.machine.applied, entry, timeline.now);
      if (this.#world.canary.savesEarly) this.#before = this.machine.save();
      const output = this.machine.apply(entry);
      this.#answer(entry.index, (term) => (term === entry.term && isCommand(entry) ? { output } : 'lost'));
    }
  }

  #answer(index: number, outcomeOf: (term: number) => Parameters<OnOutcome>[0]): void {
    const writes = this.#writes.get(index);
    if (writes === undefined) return;
    this.#writes.delete(index);
    for (const { term, onOutcome } of writes) onOutcome(outcomeOf(term));
  }

  #maybeSnapshot(node: RaftNode): void {
    const { applied } = this.machine;
    if (applied < this.#snapshotAt + SNAPSHOT_EVERY) return;
    this.#snapshotAt = applied;
    const data = this.#world.canary.savesEarly ? this.#before : this.machine.save();
    this.disk.stored.compact(node.snapshotMeta(applied), data, this.#world.random.below(20));
  }

  #sendChunk({ to, term, meta, offset }: ChunkRequest): void {
    const { snapshot, snapshotData } = this.disk.stored;
    if (snapshot.index !== meta.index) return;
    const { chunkBytes } = this.#world;
    const from = offset === chunkBytes && this.#world.canary.skipsChunk ? 2 * chunkBytes : offset;
    const data = snapshotData.slice(from, from + chunkBytes);
    const chunkKey = `${to} ${meta.index} ${offset}`;
    this.counts.pieces++;
    if (chunkKey === this.#lastChunk) this.counts.repeats++;
    this.#lastChunk = chunkKey;
    const isLast = offset + chunkBytes >= snapshotData.byteLength;
    const chunk: SnapshotChunk = { type: 'snapshot', from: this.id, to, term, meta, offset, data, isLast };
    this.#world.send(chunk);
  }

  /** Calls `onRefused` if the proposal is refused, and otherwise `onOutcome` later. */
  write(data: Uint8Array, onOutcome: OnOutcome, onRefused: () => void): void {
    this.run((node) => {
      const index = node.propose([data]);
      if (index < 0) {
        onRefused();
        return;
      }
      const writes = this.#writes.get(index) ?? [];
      writes.push({ term: node.status.term, onOutcome });
      this.#writes.set(index, writes);
    });
  }

  /** `onValue` gets the value, or undefined if the read failed. */
  read(key: string, request: number, onValue: (value: string | null | undefined) => void): void {
    this.run((node) => {
      const { role, commit } = node.status;
      const isLeased = this.#world.canary.readsAnyway ? role === 'leader' : node.leaseTicksLeft > 0;
      const onIndex = (index: number): void => {
        if (index < 0) onValue(undefined);
        else if (this.machine.applied >= index) onValue(this.machine.read(key));
        else this.#waiting.push({ index, read: () => onValue(this.machine.read(key)) });
      };
      if (isLeased) {
        onIndex(commit);
        return;
      }
      if (node.readLease !== undefined && !this.#hasPending(node, key)) {
        this.counts.leasedReads++;
        onValue(this.machine.read(key));
        return;
      }
      this.#reads.set(request, onIndex);
      node.readIndex(request);
    });
  }

  #hasPending(node: RaftNode, key: string): boolean {
    const { applied } = this.machine;
    const pending = applied + 1 < node.status.firstIndex ? undefined : node.entriesAfter(applied, 1 << 20);
    const checked = this.#world.canary.missesKey ? pending?.slice(0, -1) : pending;
    return (
      checked?.some((entry) => isCommand(entry) && JSON.parse(Buffer.from(entry.data).toString()).key === key) ?? true
    );
  }

  #readWaiting(): void {
    const { applied } = this.machine;
    const waiting = this.#waiting;
    this.#waiting = waiting.filter(({ index }) => index > applied);
    for (const { index, read } of waiting) if (index <= applied) read();
  }
}

function isCommand({ kind }: Entry): boolean {
  return kind === ENTRY_COMMANDS;
}

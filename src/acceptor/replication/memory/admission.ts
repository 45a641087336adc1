/**
 * Admission control for writes that store far more than their request, such as SUNIONSTORE or SETRANGE. Replicas
 * differ in their free memory, so a write must be known to fit before it is proposed. The caller reserves its bytes
 * here, and releases them with the reply. There are three cases, from cheap to costly:
 *
 *   1. An upper bound on the write fits the allowance: it is proposed at once (the framer checks most: wire/charge.ts).
 *   2. Otherwise it waits until the earlier writes are applied. Its sources are measured, and it is proposed or refused.
 *   3. If it is large or copies many values, it also runs alone: the node's other writers wait from the measurement to
 *      its reply, so that its sources cannot grow.
 *
 * Other writes may still enlarge its sources before it is applied. So it is logged with their assumed size plus a
 * tolerance, and refused beyond that (engine/command/bound.ts).
 *
 * The room is the free memory of the fullest shard of any member (group-room.ts). Each node of a cluster may use a
 * share of it. For more, a node reserves the bytes and then asks the others what they have reserved. Of two nodes that
 * do so at the same time, at least one counts the other's write. Long reads take memory too, and must leave the
 * admitted bytes free (engine/memory/reads.ts).
 *
 * The free memory of the smallest machine is shared likewise. For more than its share, a node makes a claim (claims.ts).
 */

import { debugAssert } from '../../../base/assert.js';
import { growthOf, movesElements } from '../../../config/commands/growth.js';
import { type Command, commandId } from '../../../config/commands/table.js';
import { SHARD_MAX_BYTES, shardCapacity } from '../../../config/index.js';
import { COMPUTED_FACTOR, GROWTH_ELEMENT, GROWTH_PATH, SMALL_VALUE } from '../../../engine/layout/growth-kinds.js';
import { MIB, PAGE } from '../../../engine/layout/memory.js';
import type { ConsensusStatus } from '../../../rings/messages/consensus.js';
import { Failure } from '../../../rings/messages/value.js';
import type { Environment } from '../../environment.js';
import { parseReply } from '../../internal/parse-reply.js';
import type { RequestParts } from '../../internal/parts.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import { SerialQueue } from '../../scheduling/serial-queue.js';
import { runWork, settled, type Work } from '../../scheduling/work.js';
import type { LimitedDatabase, LimitParts } from '../../shards/database-limits.js';
import type { ShardPort } from '../../shards/shard-port.js';
import type { PeerQuestions } from '../peers/peer-questions.js';
import { Charges, type ChargesOptions } from './charges.js';
import { Claims, numberIn } from './claims.js';
import { Growth } from './estimate.js';
import { overshootOf } from './evictor.js';
import { gaugePayload } from './gauge.js';
import { GroupRoom } from './group-room.js';

const DESCRIBE = commandId('debug|object');
/** Unmeasured writes may take the room divided by this. The nodes of a cluster divide that among them. */
const ROOM_SHARE = { single: 2, cluster: 4 };
/** The same for the free memory of a cluster's smallest machine. Tolerances get as much again. */
const MEMORY_SHARE = 2;
/**
 * The bytes that all other nodes together may admit without asking. Reads always leave this much free, plus a margin.
 */
const UNASKED_MAX = 448 * MIB;
/** A write with more sources than this runs alone when it is measured. */
const SHARED_COPIES_MAX = 8;
/** The most that one LMOVEM or BLMOVEM moves: the limit in engine/type/list/move-job.ts, and one more element. */
const MOVED_MAX = 1024 * MIB;
/** A request needs admission for its own bytes from REQUEST_MIN on, or from 1/RUN_SHARE of the longest free block. */
const REQUEST_MIN = 4 * MIB;
const RUN_SHARE = 16;
/**
 * The topic under which nodes ask each other. The question is the bytes needed, the answer those reserved, in decimal.
 */
const IN_FLIGHT = 'in-flight';
/** Earlier writes of up to this many bytes are not waited for before a measurement. */
const NEGLIGIBLE = MIB;
/** A string gets up to an eighth of spare capacity. */
const CAPACITY_FACTOR = 9 / 8;
/** A source that has grown may take the data beyond its budget by this share of it, or by OVERDRAFT_MIN. */
const OVERDRAFT_SHARE = 4;
const OVERDRAFT_MIN = 16 * MIB;
/** Charges are high from this share of their limit on. In a cluster so are this many copies, whose tolerance falls. */
const HIGH_SHARE = 4;
const HIGH_COPIES = 8;
const NO_ROOM = new Failure('OOM command not allowed because its result may not fit into a shard.');
const NO_MEMORY = new Failure("OOM command not allowed because its result may not fit into the server's memory.");
const NOT_CHECKED = new Failure('CLUSTERDOWN the free memory could not be checked in time: the write was not done');

export interface AdmissionOptions extends ChargesOptions {
  readonly server: Environment & RequestParts & SchedulingParts & LimitParts;
  /** Resolves when the shards have all committed writes. */
  readonly confirmed: () => Promise<void>;
  /** The number of nodes that propose writes. */
  readonly nodes: () => number;
  readonly peers: PeerQuestions;
}

/** Adds the commands of a write to an estimate. */
type Describe = (growth: Growth) => Work<void>;
type Estimate = Pick<Growth, 'bytes' | 'besides' | 'longest' | 'copies' | 'exposure' | 'databases'>;
/** The reserved bytes, which the caller must `release` when the write has been answered; or its refusal. */
export type Admitted = number | Failure;

export class Admission {
  readonly #options: AdmissionOptions;
  readonly #waiting = new SerialQueue();
  #waiters = 0;
  /** The bytes of admitted writes that have not been released. */
  #reserved = 0;
  /** Eviction is behind, so no write is admitted. */
  #lags = false;
  /** The stage of the write that runs alone, if there is one. Other writers are held while this is set. */
  #alone: 'measured' | 'admitted' | undefined;
  readonly #group: GroupRoom;
  readonly #charges: Charges;
  readonly #claims: Claims;
  /** The reserved bytes of the write for which this node has a claim. */
  #claimedFor: number | undefined;
  /** The databases that have an allowance of their own in the engine. */
  #limited: readonly LimitedDatabase[] | undefined;
  /**
   * Bytes that reads must leave free for writes without a `release`: other nodes', and the framer's. They lapse at
   * `#keptUntil`, when those writes have been applied or have timed out.
   */
  #kept = 0;
  #keptUntil = 0;
  #charged = 0;
  #onChange: (() => void) | undefined;
  /**
   * Set by `review`, in bytes: the data, the allowance for unmeasured writes, and the bounds of `Sizes` in estimate.ts.
   */
  #used = 0;
  #allowance = 0;
  #largest = 0;
  #element = 0;
  #shared = 0;

  constructor(options: AdmissionOptions) {
    this.#options = options;
    const { server, peers, lane } = options;
    const { elapsed, ports, config, gate } = server;
    this.#group = new GroupRoom({ peers, elapsed, ports, config, gate });
    this.#claims = new Claims(peers, server, options.checkMemory);
    this.#charges = new Charges(options);
    server.acceptor.engine.growth = {
      storedSize: (shard, keyHash) => (server.ports[shard] as ShardPort).engine.exports.largestAt(keyHash),
      bytesInFlight: () => this.#reserved + lane.unanswered,
    };
    peers.answer(IN_FLIGHT, (question) => {
      this.#keepFromReads(numberIn(question));
      options.checkMemory();
      return Buffer.from(String(this.#reserved + lane.unanswered));
    });
  }

  get lags(): boolean {
    return this.#lags;
  }

  get isIdle(): boolean {
    return this.#waiters === 0;
  }

  /** The bytes that the fullest shard of any member can still take, whatever `maxmemory` is. */
  get room(): number {
    return Math.max(0, this.#group.room - this.#options.lane.unanswered - this.#reserved);
  }

  /** The bytes that the machine or container of every member can still take. */
  get memoryRoom(): number {
    return this.#memoryBeside(this.#reserved);
  }

  #memoryBeside(reserved: number): number {
    const limit = this.#group.machineLimit;
    const least = overshootOf(Math.min(limit, this.#options.server.config.memoryBudget));
    return Math.max(least, limit + overshootOf(limit) - this.#used - reserved - this.#claims.ofOthers);
  }

  /** The bytes that the group's data may take. */
  get budget(): number {
    const { config } = this.#options.server;
    return Math.min(config.memoryBudget, this.#group.budget(shardCapacity(config.current)));
  }

  /** The part of the room that this node uses without measuring, or asking others. */
  #shareOf(room: number): number {
    const nodes = this.#options.nodes();
    return nodes === 1
      ? room / ROOM_SHARE.single
      : Math.min(room / ROOM_SHARE.cluster / nodes, UNASKED_MAX / (nodes - 1));
  }

  /** The part of the machines' free memory that this node uses without a claim. */
  #memoryShareOf(room: number): number {
    const nodes = this.#options.nodes();
    return nodes === 1 ? room : room / MEMORY_SHARE / nodes;
  }

  noteMembers({ id: own, peers }: Pick<ConsensusStatus, 'id' | 'peers'>): void {
    this.#group.noteMembers(peers.filter(({ id, isConnected }) => isConnected && id !== own).map(({ id }) => id));
  }

  /** Call when the shards' memory use may have changed. `lags`: writers must wait for eviction. */
  review(usedBytes: number, lags: boolean): void {
    const { server, lane, nodes } = this.#options;
    const { engine: acceptor, intake } = server.acceptor;
    if (nodes() > 1) this.#group.review(usedBytes);
    const admitted = this.#admittedPages();
    let largest = SMALL_VALUE;
    this.#element = SMALL_VALUE;
    this.#shared = 0;
    for (const { engine } of server.ports) {
      largest = Math.max(largest, engine.exports.largestValue());
      this.#element = Math.max(this.#element, engine.exports.largestRun());
      this.#shared = Math.max(this.#shared, engine.exports.largestShared());
      engine.exports.keepAdmitted(admitted);
    }
    this.#largest = largest + lane.unanswered;
    this.#used = usedBytes;
    this.#lags = lags;
    const { budget, room } = this;
    const memoryShare = this.#memoryShareOf(this.memoryRoom);
    const holds = lags || this.#alone !== undefined;
    const most = Math.min(this.#shareOf(Math.min(room, this.#group.longestRun)), memoryShare);
    const free = Math.max(0, budget - usedBytes) + overshootOf(budget);
    this.#allowance = holds ? 0 : Math.min(most, free / CAPACITY_FACTOR);
    const source = this.#largest + this.#reserved;
    acceptor.exports.limitGrowth(true, this.isIdle ? this.#allowance : 0, most, source, this.#element, this.#shared);
    // The estimates take at most half of the room, and the tolerances of all nodes a quarter.
    const tolerance = Math.min(Math.max(0, room - this.#kept) / ROOM_SHARE.cluster / nodes(), memoryShare);
    acceptor.exports.limitTolerance(tolerance, free + Math.max(budget / OVERDRAFT_SHARE, OVERDRAFT_MIN));
    this.#reviewCharges(Math.min(this.#allowance, this.#limitDatabases()), most);
    intake.pauseWriters(
      holds || lane.unanswered > server.config.current.clusterPendingMax || lane.proposals.hasBacklog,
    );
    this.#onChange?.();
  }

  /** Gives each database with a limit an allowance of its own. Returns the least. */
  #limitDatabases(): number {
    const { acceptor, config, databaseLimits } = this.#options.server;
    const { exports } = acceptor.engine;
    let least = Number.POSITIVE_INFINITY;
    if (this.#limited !== databaseLimits.limited)
      for (let database = 0; database < config.current.databases; database++) exports.limitGrowthIn(database, least);
    this.#limited = databaseLimits.limited;
    for (const { database, limit, over } of databaseLimits.limited) {
      const allowance = Math.max(0, overshootOf(limit) - over) / CAPACITY_FACTOR;
      exports.limitGrowthIn(database, allowance);
      least = Math.min(least, allowance);
    }
    return least;
  }

  #reviewCharges(allowance: number, most: number): void {
    const { server, nodes } = this.#options;
    const worst = server.acceptor.engine.exports.worstGrowth();
    const copies = server.acceptor.engine.exports.chargedCopies();
    if (worst === 0 && copies === 0) return;
    const areHigh = this.#charged * HIGH_SHARE >= allowance || worst * HIGH_SHARE >= most;
    this.#charges.review(areHigh || (nodes() > 1 && copies >= HIGH_COPIES));
  }

  /**
   * Call once for an admitted write, with how often it stores a source and the bytes that it got. Returns by how much
   * each source may have grown.
   */
  takeTolerance(copies: number, admitted: number): number {
    // A write's results do not enlarge its own sources, so its reserved bytes are left out.
    this.#reserved -= admitted;
    const tolerance = this.#options.server.acceptor.engine.exports.chargeCopies(copies);
    this.#reserved += admitted;
    return tolerance;
  }

  /** The FRAME_BOUND for a size. */
  boundCode(bytes: number): number {
    return this.#options.server.acceptor.engine.exports.sizeCode(bytes);
  }

  /** The pages that reads must leave free for admitted writes, in addition to UNASKED_MAX. */
  #admittedPages(): number {
    const { server, nodes } = this.#options;
    if (this.#kept !== 0 && server.elapsed() > this.#keptUntil) this.#kept = 0;
    const charged = server.acceptor.engine.exports.chargedGrowth();
    if (charged > this.#charged) this.#keepFromReads(charged + this.#shareOf(this.room) * (nodes() - 1) - UNASKED_MAX);
    this.#charged = charged;
    return Math.ceil(Math.min(this.#reserved + this.#kept, SHARD_MAX_BYTES) / PAGE);
  }

  #keepFromReads(bytes: number): void {
    const { elapsed, config } = this.#options.server;
    if (bytes < this.#kept) return;
    this.#kept = bytes;
    this.#keptUntil = elapsed() + config.current.clusterWriteTimeout;
  }

  stop(): void {
    const { acceptor, ports } = this.#options.server;
    acceptor.engine.exports.limitGrowth(false, 0, 0, 0, 0, 0);
    this.#charges.stop();
    this.#lags = false;
    this.#onChange?.();
    acceptor.intake.pauseWriters(false);
    for (const { engine } of ports) engine.exports.keepAdmitted(0);
  }

  /** Admits a write that the framer has not checked. Returns at once if its upper bound fits the allowance. */
  admit(describe: Describe): Admitted | Promise<Admitted> {
    return runWork(this.#admit(describe));
  }

  /** Admits a write whose own `count` arguments, of `bytes` in all, may not fit. */
  admitArguments(bytes: number, count: number): Admitted | Promise<Admitted> {
    if (bytes < Math.min(REQUEST_MIN, this.#group.longestRun / RUN_SHARE)) return 0;
    return this.admit(function* (growth) {
      growth.addArguments(bytes, count);
      yield;
    });
  }

  /**
   * Admits a local change with `count` arguments of `bytes` in all. Only its arguments and moved elements count here:
   * the router has admitted any other growth (handlers/admitted.ts).
   */
  admitChange(command: Command, bytes: number, count: number): Admitted | Promise<Admitted> {
    const kind = growthOf(command.id);
    // Twice the bytes, because a shard has both the frame and the stored copy for a while.
    if (kind === 0 || kind === GROWTH_PATH)
      return command.flags.has('denyoom') ? this.admitArguments(2 * bytes, count) : 0;
    if (!this.mustAdmit(command)) return 0;
    const moved = this.#movedBy(command);
    if (this.#alone === undefined && this.isIdle && moved + this.#reserved <= this.#shareOf(this.room)) {
      this.#reserved += moved;
      return moved;
    }
    return this.#admitMove(moved);
  }

  /**
   * Admits a move of elements, such as LMOVE. It must not wait for other reservations to end, or it could deadlock: a
   * push keeps its reservation until the BLMOVE that it has woken is done.
   */
  async #admitMove(bytes: number): Promise<Admitted> {
    // The caller may be inside the delivery of a reply, where no turn may begin.
    await Promise.resolve();
    const refusal = await this.#settleEarlier();
    return refusal ?? this.#reserve({ bytes, besides: -bytes, longest: 0 });
  }

  /** Resolves when this node's proposals so far have been applied, or to the refusal of the write that waits for that. */
  async #settleEarlier(): Promise<Failure | undefined> {
    const answer = await this.#charges.settle();
    if (!(answer instanceof Failure)) return undefined;
    return answer.text.startsWith('UNKNOWNOUTCOME') ? NOT_CHECKED : answer;
  }

  /** Whether the command moves elements of unknown and possibly large size. It must then take `admitChange`. */
  mustAdmit(command: Command): boolean {
    const isUnmeasured = growthOf(command.id) === GROWTH_ELEMENT || command.flags.has('blocking');
    return isUnmeasured && movesElements(command.name) && this.#movedBy(command) >= REQUEST_MIN;
  }

  #movedBy({ id }: Command): number {
    return growthOf(id) === GROWTH_ELEMENT ? this.#element : Math.min(this.#largest, MOVED_MAX);
  }

  *#admit(describe: Describe): Work<Admitted> {
    const estimate = yield* this.#estimate(describe, false);
    if (estimate.bytes === 0 || (this.isIdle && this.#reserveUnmeasured(estimate))) return estimate.bytes;
    return yield* settled(this.admitMeasured(describe));
  }

  /** Reserves a write by its upper bounds. Returns false if they do not fit the allowance. */
  #reserveUnmeasured({ bytes, exposure, databases }: Estimate): boolean {
    const { exports } = this.#options.server.acceptor.engine;
    const reserved = bytes + this.#reserved;
    if (reserved * COMPUTED_FACTOR + exports.chargedGrowth() >= this.#allowance) return false;
    for (const database of databases) if (reserved >= exports.allowanceLeft(database)) return false;
    if (exposure !== 0 && exports.mayChargeCopies(exposure) === 0) return false;
    this.#reserved += bytes;
    return true;
  }

  /**
   * Admits a write by the measured sizes of its sources. Such writes are decided one at a time, in order of arrival.
   */
  async admitMeasured(describe: Describe): Promise<Admitted> {
    const isQueued = this.#waiters++ !== 0;
    // The caller may be inside the delivery of a reply, where no turn may begin.
    await Promise.resolve();
    this.#options.checkMemory();
    try {
      return await this.#waiting.run(() => this.#decide(describe, isQueued));
    } finally {
      this.#waiters--;
      this.#options.checkMemory();
    }
  }

  /** Call once for each admitted write, with the bytes that it got, when it has been answered or has failed. */
  release(bytes: number): void {
    this.#reserved -= bytes;
    debugAssert(this.#reserved > -1, 'admitted bytes are released once');
    if (bytes === this.#claimedFor) {
      this.#claimedFor = undefined;
      void this.#claims.set(0);
    }
    this.#onChange?.();
    if (this.#alone !== 'admitted' || this.#reserved !== 0) return;
    this.#alone = undefined;
    // The caller may be inside the delivery of a reply, where no turn may begin.
    queueMicrotask(this.#options.checkMemory);
  }

  async #decide(describe: Describe, isQueued: boolean): Promise<Admitted> {
    // A write that has only queued behind another may fit the allowance by now. If each were measured, new writes would
    // arrive faster than the queue empties.
    if (isQueued && this.#options.server.acceptor.engine.exports.worstGrowth() <= NEGLIGIBLE) {
      const bounds = await runWork(this.#estimate(describe, false));
      if (this.#reserveUnmeasured(bounds)) return bounds.bytes;
    }
    await this.#until(() => this.#alone === undefined && this.#reserved <= NEGLIGIBLE && !this.#lags);
    const shared = await this.#measureAll(describe);
    if (shared instanceof Failure) return shared;
    const isLarge = shared.bytes * CAPACITY_FACTOR > this.#shareOf(this.room);
    if (!isLarge && shared.copies <= SHARED_COPIES_MAX) return this.#reserve(shared);
    this.#alone = 'measured';
    let admitted: Admitted = 0;
    try {
      await this.#until(() => this.#reserved === 0);
      const alone = await this.#measureAll(describe);
      admitted = alone instanceof Failure ? alone : await this.#reserve(alone);
      return admitted;
    } finally {
      this.#alone = admitted instanceof Failure || admitted === 0 ? undefined : 'admitted';
    }
  }

  /** Measures a write's sources, after all earlier writes that could still enlarge them have been applied. */
  async #measureAll(describe: Describe): Promise<Estimate | Failure> {
    const { server, nodes } = this.#options;
    const { exports } = server.acceptor.engine;
    if (this.#alone !== undefined || exports.worstGrowth() > NEGLIGIBLE) {
      const refusal = await this.#settleEarlier();
      if (refusal !== undefined) return refusal;
      await this.#until(() => !this.#lags);
    }
    if (nodes() > 1 && !(await this.#catchUp())) return NOT_CHECKED;
    return runWork(this.#estimate(describe, true));
  }

  async #reserve({ bytes, besides, longest }: Pick<Estimate, 'bytes' | 'besides' | 'longest'>): Promise<Admitted> {
    const isCluster = this.#options.nodes() > 1;
    const memory = bytes + besides;
    const exceedsShare = () => isCluster && memory > this.#memoryShareOf(this.memoryRoom);
    const needed = bytes * CAPACITY_FACTOR;
    const asks = isCluster && needed > this.#shareOf(this.room);
    if (asks || exceedsShare()) await this.#group.ask();
    if (memory > this.memoryRoom) return NO_MEMORY;
    const claims = exceedsShare();
    // Requests that wait for a long read are still charged.
    const delayed = Math.max(0, this.#options.server.acceptor.engine.exports.chargedGrowth() - NEGLIGIBLE);
    if (needed + delayed > this.room || longest * CAPACITY_FACTOR > this.#group.longestRun) return NO_ROOM;
    this.#reserved += bytes;
    let refusal = asks ? await this.#checkOthers(needed, needed - bytes) : undefined;
    if (claims) refusal ??= await this.#claim(bytes, memory);
    if (refusal !== undefined) this.release(bytes);
    return refusal ?? bytes;
  }

  async #until(isDone: () => boolean): Promise<void> {
    for (this.#options.checkMemory(); !isDone(); this.#onChange = undefined) {
      await new Promise<void>((resolve) => {
        this.#onChange = resolve;
      });
    }
  }

  /**
   * Refuses a reserved write unless the room also holds what the other nodes have reserved or may use unasked, and
   * `spare` bytes.
   */
  async #checkOthers(needed: number, spare: number): Promise<Failure | undefined> {
    const { peers, nodes } = this.#options;
    const answers = await peers.ask(IN_FLIGHT, Buffer.from(String(Math.ceil(needed))));
    // A write that another node no longer counts has been committed. Catching up makes it part of the room here.
    if (!(await this.#catchUp())) return NOT_CHECKED;
    const elsewhere = answers.reduce((sum, answer) => sum + numberIn(answer), 0);
    const shares = this.#shareOf(this.room + this.#reserved) * (nodes() - 1);
    return spare + elsewhere + shares > this.room ? NO_ROOM : undefined;
  }

  /** Refuses a write with `bytes` reserved unless the machines hold its `memory` beside the others' claims and shares. */
  async #claim(bytes: number, memory: number): Promise<Failure | undefined> {
    const { nodes, checkMemory } = this.#options;
    this.#claimedFor = bytes;
    await this.#claims.set(Math.min(bytes, memory));
    // A claim that ends during the wait may be of a write that this node has yet to apply.
    const before = this.#memoryBeside(this.#reserved - bytes);
    // Unlike a read, this also waits for a script that the leader began before it had the claim.
    const refusal = await this.#settleEarlier();
    if (refusal !== undefined) return refusal;
    checkMemory();
    const room = Math.min(before, this.#memoryBeside(this.#reserved - bytes));
    return memory + this.#memoryShareOf(room) * (nodes() - 1) > room ? NO_MEMORY : undefined;
  }

  #catchUp(): Promise<boolean> {
    return this.#options.confirmed().then(
      () => true,
      () => false,
    );
  }

  *#estimate(describe: Describe, measures: boolean): Work<Estimate> {
    const { config, internal, acceptor, slices, ports } = this.#options.server;
    const growth = new Growth({
      stringMax: config.current.protoMaxBulkLen,
      databases: config.current.databases,
      boundOf: (key) => this.#boundOf(key),
      total: ports.reduce((sum, { engine }) => sum + engine.exports.savedBytes(), this.#used),
      largest: this.#largest,
      element: this.#element,
      shared: this.#shared,
      shardOf: (key) => internal.shardOf(key),
      measure: measures ? (database, key) => this.#measure(database, key) : undefined,
      gauge: (payload) => settled(slices.run(gaugePayload(acceptor.engine, payload))),
    });
    yield* describe(growth);
    growth.bytes = Math.ceil(growth.bytes);
    return growth;
  }

  #boundOf(key: Uint8Array): number {
    const { acceptor, internal } = this.#options.server;
    return acceptor.engine.exports.valueBound(internal.shardOf(key), Number(BigInt.asUintN(32, internal.hashOf(key))));
  }

  *#measure(database: number, key: Uint8Array): Work<number> {
    const { acceptor, internal } = this.#options.server;
    // Charged writes that were too small to wait for may still add to it.
    const coming = Math.min(acceptor.engine.exports.worstGrowth(), NEGLIGIBLE, this.#boundOf(key) - SMALL_VALUE);
    const { payload, error } = yield* settled(internal.call(internal.shardOf(key), DESCRIBE, [key], { database }));
    if (error !== undefined) return this.#largest;
    // The last field is the memory in plain form, which a copy or an edit may need.
    return ((parseReply(payload) as number[] | null)?.at(-1) ?? 0) + coming;
  }
}

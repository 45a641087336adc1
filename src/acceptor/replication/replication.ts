/**
 * The acceptor's interface to the consensus thread. It wires up the log lane, local changes, eviction and broadcast,
 * and handles control messages. To follow a replicated write, start at log-lane.ts. Committed transactions and the
 * writes of scripts go from `take` to transactions/logged/logged-units.ts.
 */

import { type Command, commandByName } from '../../config/commands/table.js';
import { TOO_SMALL } from '../../config/commands/texts/memory.js';
import { longestString } from '../../config/index.js';
import type { LaneMemory } from '../../rings/lane-memory.js';
import type { TailAppender } from '../../rings/log-tail.js';
import type {
  AdminAction,
  AdminOutcome,
  ConsensusStatus,
  FromConsensus,
  Genesis,
  LevelNext,
  LogLine,
  PermitNews,
  PermitStep,
  ReservationAction,
  ReservationNews,
  TermNext,
  ToConsensus,
  UnitsNext,
  WaitResult,
} from '../../rings/messages/consensus.js';
import type { RunDone, RunLasts, RunWanted } from '../../rings/messages/leader-run.js';
import { ENTRY_KIND, LOG_BATCHES, LOG_LOCAL } from '../../rings/messages/log-entry.js';
import { ONLY_APPLIED } from '../../rings/messages/to-consensus.js';
import { Failure } from '../../rings/messages/value.js';
import type { Answer, CommandContext } from '../clients/handler.js';
import type { Connection } from '../connection/connection.js';
import type { RequestParts } from '../internal/parts.js';
import type { Cut } from '../persistence.js';
import type { PubSubParts } from '../pubsub/parts.js';
import { LOADING } from '../scheduling/gate.js';
import type { LimitParts } from '../shards/database-limits.js';
import type { StatsParts } from '../stats/parts.js';
import { Availability, type AvailabilityParts } from './availability.js';
import { batchFailer } from './fail-batch.js';
import type { LocalChangesOptions } from './local-changes.js';
import { type ChangeOptions, LocalChanges } from './local-changes.js';
import { LogEnd } from './log-end.js';
import { LogLane, type LogLaneOptions } from './log-lane.js';
import { Admission } from './memory/admission.js';
import { Evictor } from './memory/evictor.js';
import { SharedReads } from './memory/shared-reads.js';
import { broadcastOf, deliverBroadcast } from './peers/broadcast.js';
import { answerCensus } from './peers/census.js';
import { PeerQuestions } from './peers/peer-questions.js';
import { noteRefused } from './refused-requests.js';

const GIVEN_UP = 'CLUSTERDOWN this node has given up its log: the write was not done';
/** The result of every request to a consensus thread that has ended. */
const ENDED: AdminOutcome & Pick<WaitResult, 'replicas' | 'isLocal'> = {
  error: "ERR this node's log has been closed",
  replicas: 0,
  isLocal: false,
};

type Parts = AvailabilityParts & RequestParts & LimitParts & PubSubParts & StatsParts;

export interface ReplicationOptions {
  readonly server: Parts;
  readonly lane: LaneMemory;
  /** Whether this node is no member of a cluster. */
  readonly isAlone: boolean;
  /** Set if the consensus thread lends the end of the log. */
  readonly tail: TailAppender | undefined;
  readonly post: (message: ToConsensus) => void;
  /** Runs local changes. */
  readonly handler: LocalChangesOptions['handler'];
  /** Runs transactions and scripts (transactions/logged). */
  readonly units: {
    readonly isIdle: boolean;
    readonly holdsReads: boolean;
    /** Resolves to an error if a script has run for too long. */
    whenReadable(): Promise<string | undefined>;
    apply(next: UnitsNext, done: () => void): Promise<void>;
    refuse(data: Uint8Array, error: string): void;
    flush(): void;
    takeReservation(news: ReservationNews): void;
    noteRunning(lasts: RunLasts): void;
    readonly leader: { start(wanted: RunWanted): Promise<void>; cancel(): void };
  };
  readonly unloggedUnits: LogLaneOptions['units'];
  /** Ends the requests that other groups have forwarded. `withdraw` fails all proposals so far. */
  readonly endForwarded: (withdraw: () => void) => Promise<void>;
  /** Adopts the cluster's genesis. */
  readonly genesis: (genesis: Genesis) => void;
  /** Adopts a feature level. Returns false if this node cannot, in which case the server stops. */
  readonly level: (level: number) => boolean;
  readonly log: (line: LogLine) => void;
  readonly cut: (args: readonly Uint8Array[]) => Promise<Cut>;
  /** Stops the server after an unrecoverable error. */
  readonly fatal: (reason: string) => void;
}

export class Replication {
  readonly lane: LogLane;
  readonly evictor: Evictor;
  readonly sharedReads: SharedReads;
  readonly admission: Admission;
  readonly peers: PeerQuestions;
  readonly availability: Availability;
  readonly #changes: LocalChanges;
  readonly #options: ReplicationOptions;
  readonly #results = new Map<number, (result: unknown) => void>();
  #nextNumber = 1;
  #hasEnded = false;
  /** The last term in which this node has led, until it applies the entries of a later one. Otherwise 0. */
  #ledTerm = 0;
  /** The consensus thread's latest status report. */
  status: ConsensusStatus | undefined;
  /** 40 hexadecimal digits; '' before it is known. */
  clusterId = '';
  /** All entries that were committed at startup have been applied. */
  isRecovered = false;
  isHalted = false;
  hasGivenUp = false;
  onLockPermit: ((news: PermitNews['news']) => void) | undefined;
  #onRecovered: (() => void)[] = [];
  #onHeld: () => void = () => {};
  /** Starts a snapshot on all shards at the same log index (snapshot/log-snapshots.ts). */
  readonly cut: ReplicationOptions['cut'];

  constructor(options: ReplicationOptions) {
    const { server, lane, post } = options;
    const { acceptor, dispatcher } = server;
    this.#options = options;
    this.cut = options.cut;
    this.peers = new PeerQuestions(post);
    this.lane = new LogLane({
      engine: acceptor.engine,
      ports: server.ports,
      lane,
      end: new LogEnd({ server, ports: server.ports, lane, tail: options.tail }),
      commitsBatches: options.tail !== undefined && dispatcher.dispatch !== 'ring',
      isAlone: options.isAlone,
      refusesWrites: () => server.gate.writeRefusal !== undefined,
      missesLocks: (connection) => dispatcher.forwarding?.missesLocks(connection) === true,
      units: options.unloggedUnits,
      slices: server.slices,
      now: server.now,
      // In a partitioned cluster, an earlier request of the same read may have written here through another node.
      arrivalOf: (connection) =>
        connection === undefined || dispatcher.forwarding !== undefined ? ++acceptor.reads : connection.lastRead,
      post,
      admit: (bytes, count) => this.admission.admitArguments(bytes, count),
      release: (bytes) => this.admission.release(bytes),
      stringMax: () => longestString(server.config.current),
      connection: (id) => acceptor.connections[id],
      fail: batchFailer(dispatcher, options.server.misses),
      refused: (batches, error) => noteRefused(server.stats, batches, error),
      waitForRoom: (connection) => dispatcher.waitForRoom(connection),
      send: (port, batches) => dispatcher.sendShort(port, batches, true),
      turn: dispatcher.turn,
      runCommitted: dispatcher.runCommitted,
      failInternal: (exchange, error) => server.internal.failExchange(exchange, error),
    });
    this.availability = new Availability(server, this.lane.reads, lane.pulse);
    this.lane.proposals.flushUnits = () => options.units.flush();
    const leads = (): boolean => this.isRecovered && this.status?.role === 'leader';
    this.evictor = new Evictor({
      config: server.config,
      ports: server.ports,
      internal: server.internal,
      gate: server.gate,
      limits: server.databaseLimits,
      intake: acceptor.intake,
      lane: this.lane,
      leads,
      elapsed: server.elapsed,
      budget: () => this.admission.budget,
      onChecked: (usedBytes, lags) => this.admission.review(usedBytes, lags),
    });
    this.sharedReads = new SharedReads({
      config: server.config,
      ports: server.ports,
      internal: server.internal,
      peers: this.peers,
      hasPeers: () =>
        (this.status?.peers.length ?? 0) > 1 && !server.gate.isLoading && this.availability.stuckError === undefined,
      leads,
    });
    this.lane.onTurn = (hasOnlyRead) => {
      this.evictor.noteTurn(hasOnlyRead);
      this.sharedReads.sendUrgent();
    };
    this.admission = new Admission({
      server,
      lane: this.lane,
      peers: this.peers,
      nodes: () => this.status?.peers.length || 1,
      confirmed: () => this.confirmed(),
      applied: async () => {
        await this.#ask((number) => ({ type: 'wait', number, replicas: ONLY_APPLIED, timeoutMs: 0 }));
        await this.lane.caughtUp();
      },
      checkMemory: () => this.evictor.check(),
      // A local change runs once all earlier entries have been applied, so one that does nothing serves as a barrier.
      barrier: () => {
        dispatcher.turn();
        return this.run(commandByName('ping') as Command, [], { database: 0, protocol: 2 });
      },
    });
    this.#changes = new LocalChanges({
      server,
      admission: this.admission,
      handler: options.handler,
      propose: (data) => {
        this.lane.proposals.sendEntry(data);
        this.lane.proposals.publish();
      },
      caughtUp: () => this.lane.caughtUp(),
      done: (index) => post({ type: 'local-done', index }),
    });
    if (server.config.current.clusterEnabled) {
      server.publisher.forward = (messages) => {
        // Messages would pile up for a thread that is stuck.
        if (this.availability.stuckError === undefined) post(broadcastOf(messages));
      };
      answerCensus(this.peers, server);
    }
  }

  /** Routes writes through the log from now on. No write may be in flight. */
  attach(): void {
    const { dispatcher } = this.#options.server;
    const { awaited } = dispatcher;
    dispatcher.log = this.lane;
    awaited.onListeners = () => this.#options.lane.listeners.set(Number(awaited.hasListeners));
    awaited.listen('log');
    this.admission.review(0, false);
  }

  /** Undoes `attach`. No request may be waiting for the log. */
  detach(): void {
    const { dispatcher, gate } = this.#options.server;
    this.evictor.stop();
    this.admission.stop();
    dispatcher.log = undefined;
    dispatcher.awaited.onListeners = undefined;
    dispatcher.awaited.listen('log', false);
    gate.set({ isFull: false, isBroken: false, downError: undefined });
  }

  /** No further entry will be applied, so no client may wait for an eviction or a read index. */
  halt(): void {
    this.isHalted = true;
    this.isRecovered = false;
    this.evictor.stop();
    this.admission.stop();
    this.lane.reads.close(TOO_SMALL);
  }

  /**
   * Refuses all further writes, and sets `hasGivenUp` when the earlier ones are applied or refused. Only the consensus
   * thread can time those out, so it must not stop before.
   */
  giveUp(): void {
    const { proposals } = this.lane;
    if (proposals.refuse !== undefined) return;
    proposals.refuse = (data) => this.take({ type: 'refused', data, error: GIVEN_UP });
    void this.#awaitProposals();
  }

  /** Each answer covers what was in the ring, so a backlog takes several requests. */
  async #awaitProposals(): Promise<void> {
    const { proposals } = this.lane;
    while (!this.hasGivenUp && !this.#hasEnded) {
      proposals.publish();
      const isLast = !proposals.hasBacklog;
      await this.#ask((number) => ({ type: 'give-up', number }));
      this.hasGivenUp = isLast;
    }
  }

  /** Call when the consensus thread has ended. Answers the requests that wait for it, and all later ones. */
  end(): void {
    this.#hasEnded = true;
    this.availability.stop();
    this.lane.reads.close(LOADING);
    for (const number of this.#results.keys()) this.#answer(number, ENDED);
  }

  /** Whether the shards have applied the whole log, and no read, script or eviction waits. Pending writes do not count. */
  get isQuiet(): boolean {
    const { lane, evictor } = this;
    if (!this.#options.units.isIdle || !this.admission.isIdle) return false;
    return lane.reads.isEmpty && lane.pause.isIdle && !evictor.isBusy && !lane.proposals.hasBacklog && lane.catchUp();
  }

  /** Replaces the previous log in the directory with this one. Resolves to an error text, or undefined. */
  async succeed(): Promise<string | undefined> {
    const { error } = await this.#ask<AdminOutcome>((number) => ({ type: 'succeed', number }));
    return error;
  }

  /** Proposes a client's command as a local change. */
  change(context: CommandContext, onProposed?: () => void): Promise<Answer> {
    const { records } = this.#options.server.acceptor;
    const { command, client, connection, frame } = context;
    return this.run(command, frame ?? context.args, {
      client,
      bound: context.bound,
      onProposed,
      database: records.database(connection),
      protocol: records.protocol(connection),
    });
  }

  /** Like `change`, without a command context. `args` may be the address of a frame. */
  run(command: Command, args: readonly Uint8Array[] | number, options: ChangeOptions): Promise<Answer> {
    const { downError, writeRefusal } = this.#options.server.gate;
    if (downError !== undefined) return Promise.resolve(new Failure(writeRefusal as string));
    return this.#changes.propose(command, args, options);
  }

  /** Like `LogLane.mayRead`, for a unit, which may have been framed behind others that wait for a dry run. */
  mayRead(connection: Connection, arrival?: number): boolean {
    return !this.#options.units.holdsReads && this.lane.mayRead(connection, arrival);
  }

  /** Like `mayRead`, but accepts neither stale data nor a follower's lease. */
  isCurrentFor(connection: Connection): boolean {
    const { lane } = this;
    if (this.#options.units.holdsReads) return false;
    return (lane.reads.isConfirmed(connection) && lane.readBarrier() === 'acknowledged') || lane.isCurrent();
  }

  /** A read barrier: resolves once reads are up to date. Rejects with an error for the client. */
  confirmed(): Promise<void> {
    return this.#barrier(true);
  }

  /**
   * Like `confirmed`, for a client's read, which `cluster-allow-reads-when-down` lets pass on a node that is down. Name
   * the `reader` if slot locks apply to the read: it then fails if this node is replaced as the leader meanwhile.
   */
  readable(reader?: Connection): Promise<void> {
    return this.#barrier(false, true, reader);
  }

  /** Like `readable`, for state that no script writes, such as functions and index definitions. */
  definitionsReadable(): Promise<void> {
    return this.#barrier(false, false);
  }

  async #barrier(needsNewest: boolean, readsKeys = true, reader?: Connection): Promise<void> {
    const { lane } = this;
    const { units } = this.#options;
    const error = readsKeys && units.holdsReads ? await units.whenReadable() : undefined;
    if (error !== undefined) throw new Error(error);
    if (lane.isCurrent() || (!needsNewest && lane.leased.coversAll() && lane.reads.isEmpty)) return;
    const confirmed = lane.reads.wait(needsNewest, lane.readBarrier(), reader);
    lane.proposals.publish();
    await confirmed;
  }

  /** Resolves once `isRecovered` is true. */
  recovered(): Promise<void> {
    if (this.isRecovered) return Promise.resolve();
    return new Promise((resolve) => this.#onRecovered.push(resolve));
  }

  /** Tells the consensus thread about a dry run, or about slot locks. */
  tell(news: ReservationAction | RunDone | RunLasts | PermitStep): void {
    this.#options.post(news);
  }

  /** Sends an administrative action to the consensus thread. */
  administer(action: AdminAction): Promise<AdminOutcome> {
    const error = this.availability.stuckError;
    if (error !== undefined) return Promise.resolve({ error });
    return this.#ask((number) => ({ ...action, type: 'admin', number }));
  }

  /** Takes a snapshot to compact the log. Resolves to an error text, or undefined. */
  async snapshot(): Promise<string | undefined> {
    const { error } = await this.#ask<AdminOutcome>((number) => ({ type: 'snapshot', number }));
    return error;
  }

  /** Resolves once the consensus thread has stopped writing to a shard's memory. `shardMoved` resumes it. */
  holdShard(shard: number): Promise<void> {
    return new Promise((resolve) => {
      this.#onHeld = resolve;
      this.#options.post({ type: 'hold-shard', shard });
    });
  }

  shardMoved(shard: number, memory: WebAssembly.Memory): void {
    this.#options.post({ type: 'shard-moved', shard, memory });
  }

  acceptorMoved(memory: WebAssembly.Memory): void {
    this.#options.post({ type: 'acceptor-moved', memory });
  }

  /** Has the consensus thread move to a new memory. Resolves to whether it has. */
  async moveTo(memory: WebAssembly.Memory): Promise<boolean> {
    const { error } = await this.#ask<{ readonly error?: string }>((number) => ({ type: 'move', number, memory }));
    return error === undefined;
  }

  /** Waits for other nodes to replicate this node's writes so far, and reports how many have. */
  wait(replicas: number, timeoutMs: number): Promise<WaitResult> {
    return this.#ask((number) => ({ type: 'wait', number, replicas, timeoutMs }));
  }

  #ask<T>(request: (number: number) => ToConsensus): Promise<T> {
    if (this.#hasEnded) return Promise.resolve(ENDED as T);
    const number = this.#nextNumber++;
    return new Promise((resolve) => {
      this.#results.set(number, resolve as (result: unknown) => void);
      this.#options.post(request(number));
    });
  }

  #answer(number: number, result: unknown): void {
    this.#results.get(number)?.(result);
    this.#results.delete(number);
  }

  #noteLog(isBroken: boolean): void {
    const { gate } = this.#options.server;
    if (gate.isBroken !== isBroken) gate.set({ isBroken });
  }

  /** Adopts the cluster's genesis. Returns false if this node cannot. */
  begin(genesis: Genesis): boolean {
    this.clusterId = genesis.clusterId;
    if (!this.#options.level(genesis.level)) return false;
    this.#options.genesis(genesis);
    return true;
  }

  /** Raises the feature level once the shards have run all earlier entries at the old one. */
  async #raiseLevel({ index, level }: LevelNext): Promise<void> {
    const { server, post, level: adopt } = this.#options;
    await this.lane.caughtUp();
    if (!adopt(level)) return;
    server.log.notice('the feature level was raised', { to: level, index });
    post({ type: 'local-done', index });
  }

  async #beginTerm({ index, term }: TermNext): Promise<void> {
    const { server, post } = this.#options;
    const wasReplaced = this.#ledTerm !== 0 && this.#ledTerm !== term;
    if (this.#ledTerm < term) this.#ledTerm = 0;
    if (wasReplaced && server.dispatcher.forwarding !== undefined) await this.lane.yieldToSuccessor();
    post({ type: 'local-done', index });
  }

  #failedToApply(error: Error): void {
    this.#options.server.log.bug('an entry of the log could not be applied', error);
    this.#options.fatal(error.message);
  }

  /** Handles a message from the consensus thread. */
  take(message: FromConsensus): void {
    const { post, fatal, log, units } = this.#options;
    switch (message.type) {
      case 'refused':
        if (message.data[ENTRY_KIND] === LOG_LOCAL) this.#changes.refuse(message.data, message.error);
        else if (message.data[ENTRY_KIND] === LOG_BATCHES) this.lane.refuse(message);
        else units.refuse(message.data, message.error);
        break;
      case 'deposed':
        void this.#options
          .endForwarded(() => post({ type: 'deposal', step: 'withdraw' }))
          .then(() => post({ type: 'deposal', step: 'resume' }));
        break;
      case 'lock-permit':
        this.onLockPermit?.(message.news);
        break;
      case 'reservation':
        units.takeReservation(message);
        break;
      case 'run':
        units.leader.start(message).catch((error: Error) => this.#failedToApply(error));
        break;
      case 'run-cancelled':
        units.leader.cancel();
        break;
      case 'run-lasts':
        units.noteRunning(message);
        break;
      case 'local':
        this.#changes.apply(message).catch((error: Error) => this.#failedToApply(error));
        break;
      case 'units':
        this.lane
          .caughtUp()
          .then(() => units.apply(message, () => post({ type: 'local-done', index: message.index })))
          .catch((error: Error) => this.#failedToApply(error));
        break;
      case 'reads':
        this.lane.reads.allow(message);
        break;
      case 'paused':
        this.#options.server.dispatcher.turn();
        break;
      case 'reads-refused':
        this.lane.reads.refuse(message.number, message.error);
        break;
      case 'admin-result':
      case 'wait-result':
        this.#answer(message.number, message);
        break;
      case 'genesis':
        if (this.begin(message.genesis)) post({ type: 'local-done', index: message.index });
        break;
      case 'level':
        void this.#raiseLevel(message);
        break;
      case 'term':
        void this.#beginTerm(message);
        break;
      case 'status':
        this.status = message;
        if (message.role === 'leader') this.#ledTerm = message.term;
        this.#noteLog(message.logError !== '');
        this.availability.take(message);
        this.admission.noteMembers(message);
        this.sharedReads.noteRole();
        break;
      case 'recovered':
        this.isRecovered = true;
        this.sharedReads.noteRole();
        for (const go of this.#onRecovered.splice(0)) go();
        break;
      case 'shard-held':
        this.#onHeld();
        break;
      case 'published':
        deliverBroadcast(this.#options.server.publisher, message);
        break;
      case 'peer-asks':
      case 'peers-asked':
      case 'peer-answers':
        this.peers.take(message);
        break;
      case 'fatal':
        fatal(message.reason);
        break;
      case 'log':
        log(message);
        break;
    }
  }
}

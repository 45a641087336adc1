/** The log as the acceptor sees it: its lane, its local changes, what the consensus thread tells and is told. */

import type { Command } from '../../commands/table.js';
import { FRAME_ARGC, FRAME_HEADER, FRAME_SIZE } from '../../engine/layout/batch.js';
import type {
  AdminAction,
  AdminOutcome,
  ConsensusStatus,
  FromConsensus,
  Genesis,
  LogLine,
  ToConsensus,
  WaitResult,
} from '../../message/consensus.js';
import { isWhole } from '../../message/frames.js';
import type { FramedArguments } from '../../message/local-change.js';
import { ENTRY_KIND, LOG_LOCAL } from '../../message/log-entry.js';
import type { LaneMemory } from '../../ring/lane-memory.js';
import type { ClientParts } from '../clients/parts.js';
import type { Environment } from '../environment.js';
import type { Answer, CommandContext } from '../handler.js';
import type { RequestParts } from '../internal/parts.js';
import type { PubSubParts } from '../pubsub/parts.js';
import type { SchedulingParts } from '../scheduling/parts.js';
import type { StatsParts } from '../stats/parts.js';
import { Broadcast } from './broadcast.js';
import { Evictor } from './evictor.js';
import type { LocalChangesOptions } from './local-changes.js';
import { type ChangeOptions, LocalChanges } from './local-changes.js';
import { LogLane } from './log-lane.js';
import { noteRefused } from './refused-requests.js';

type Parts = Environment & RequestParts & SchedulingParts & ClientParts & PubSubParts & StatsParts;

export interface ReplicationOptions {
  readonly server: Parts;
  readonly lane: LaneMemory;
  readonly post: (message: ToConsensus) => void;
  /** Makes local changes. */
  readonly handler: LocalChangesOptions['handler'];
  /** All nodes work with what this says. False: this one can't, and the server ends. */
  readonly genesis: (genesis: Genesis) => boolean;
  readonly log: (line: LogLine) => void;
  readonly cut: (args: readonly Uint8Array[]) => Promise<Readonly<Record<string, string>>>;
  /** The server can't go on. */
  readonly fatal: (reason: string) => void;
}

export class Replication {
  readonly lane: LogLane;
  readonly evictor: Evictor;
  readonly #broadcast: Broadcast;
  readonly #changes: LocalChanges;
  readonly #options: ReplicationOptions;
  readonly #results = new Map<number, (result: unknown) => void>();
  #nextNumber = 1;
  /** The latest that is known. */
  status: ConsensusStatus | undefined;
  /** 40 hexadecimal digits; '' before it is known. */
  clusterId = '';
  /** All that was committed when the server started is there. */
  isRecovered = false;
  #onRecovered: (() => void)[] = [];
  #onHeld: () => void = () => {};
  /** Has all shards begin a snapshot at the same place of the log (log-snapshots.ts). */
  readonly cut: ReplicationOptions['cut'];

  constructor(options: ReplicationOptions) {
    const { server, lane, post } = options;
    const { acceptor, dispatcher } = server;
    this.#options = options;
    this.cut = options.cut;
    this.lane = new LogLane({
      engine: acceptor.engine,
      ports: server.ports,
      lane,
      post,
      connection: (id) => acceptor.connections[id],
      fail: (connection, shard, exchange, error) => dispatcher.failShard(connection, shard, error, exchange),
      refused: (batches, error) => noteRefused(server.stats, batches, error),
      holdUntilRoom: (connection) => dispatcher.holdUntilRoom(connection),
      turn: dispatcher.turn,
      runCommitted: dispatcher.runCommitted,
      failInternal: (exchange, error) => server.internal.failExchange(exchange, error),
    });
    this.evictor = new Evictor({
      config: server.config,
      ports: server.ports,
      internal: server.internal,
      gate: server.gate,
      lane: this.lane,
      leads: () => this.isRecovered && this.status?.role === 'leader',
      fatal: options.fatal,
    });
    this.#changes = new LocalChanges({
      server,
      handler: options.handler,
      propose: (data) => {
        this.lane.proposals.sendEntry(data);
        this.lane.proposals.publish();
      },
      catchUp: () => this.lane.catchUp(),
      done: (index) => post({ type: 'local-done', index }),
    });
    this.#broadcast = new Broadcast(post);
    if (server.config.current.clusterEnabled) server.publisher.passOn = this.#broadcast.passOn;
  }

  /** What changes data goes through the log from now on. Nothing may be under way that changes any. */
  attach(): void {
    const { dispatcher } = this.#options.server;
    dispatcher.log = this.lane;
    dispatcher.awaited.listen('log');
  }

  /** The same the other way round: nobody may wait for the log. */
  detach(): void {
    const { dispatcher, gate } = this.#options.server;
    this.evictor.stop();
    dispatcher.log = undefined;
    dispatcher.awaited.listen('log', false);
    gate.set({ isFull: false, isBroken: false });
  }

  /** Nobody waits for the log, and the shards have run all of it. */
  get isQuiet(): boolean {
    const { lane, evictor } = this;
    return lane.reads.isEmpty && !evictor.isBusy && !lane.proposals.hasBacklog && lane.catchUp();
  }

  /** Has the log take the place of the one that lay in its directory. An error, or undefined when that is done. */
  async succeed(): Promise<string | undefined> {
    const { error } = await this.#ask<AdminOutcome>((number) => ({ type: 'succeed', number }));
    return error;
  }

  /** Whether reads may be answered from what is here, at this moment. */
  get hasLease(): boolean {
    return this.lane.hasLease();
  }

  /** Makes a change that needs several shards. */
  change(context: CommandContext): Promise<Answer> {
    const { records } = this.#options.server.acceptor;
    const { command, client, connection, frame } = context;
    const { bytes, unsigned } = this.#options.server.acceptor.engine;
    const size = frame === undefined ? 0 : (unsigned[(frame + FRAME_SIZE) >> 2] as number);
    const args =
      frame === undefined || !isWhole(bytes, frame)
        ? context.args
        : {
            count: unsigned[(frame + FRAME_ARGC) >> 2] as number,
            bytes: bytes.subarray(frame + FRAME_HEADER, frame + size),
          };
    return this.run(command, args, {
      client,
      database: records.database(connection),
      protocol: records.protocol(connection),
    });
  }

  /** The same for any command, whoever wants it. */
  run(command: Command, args: readonly Uint8Array[] | FramedArguments, options: ChangeOptions): Promise<Answer> {
    return this.#changes.propose(command, args, options);
  }

  /** Settles when what is read from now on is the newest; rejects with an error for the client. */
  async confirmed(): Promise<void> {
    if (this.hasLease && this.lane.reads.isEmpty) return;
    const confirmed = this.lane.reads.wait();
    this.lane.proposals.publish();
    await confirmed;
  }

  /** Settles when the server may serve. */
  recovered(): Promise<void> {
    if (this.isRecovered) return Promise.resolve();
    return new Promise((resolve) => this.#onRecovered.push(resolve));
  }

  /** What an operator asks for. */
  administer(action: AdminAction): Promise<AdminOutcome> {
    return this.#ask((number) => ({ ...action, type: 'admin', number }));
  }

  /** Has a snapshot of this node's data taken, so that the log gets short; an error, or undefined when it is there. */
  async snapshot(): Promise<string | undefined> {
    const { error } = await this.#ask<AdminOutcome>((number) => ({ type: 'snapshot', number }));
    return error;
  }

  /** Settles when the log puts nothing more into a shard's memory, until shardMoved() is called. */
  holdShard(shard: number): Promise<void> {
    return new Promise((resolve) => {
      this.#onHeld = resolve;
      this.#options.post({ type: 'hold-shard', shard });
    });
  }

  shardMoved(shard: number, memory: WebAssembly.Memory): void {
    this.#options.post({ type: 'shard-moved', shard, memory });
  }

  /** How many other nodes have what was written here until now. */
  wait(replicas: number, timeoutMs: number): Promise<WaitResult> {
    return this.#ask((number) => ({ type: 'wait', number, replicas, timeoutMs }));
  }

  #ask<T>(request: (number: number) => ToConsensus): Promise<T> {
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

  /** Has this node work with what the cluster's log begins with; false: it can't. */
  begin(genesis: Genesis): boolean {
    this.clusterId = genesis.clusterId;
    return this.#options.genesis(genesis);
  }

  /** Takes what the consensus thread says. */
  take(message: FromConsensus): void {
    const { post, fatal, log } = this.#options;
    switch (message.type) {
      case 'refused':
        if (message.data[ENTRY_KIND] === LOG_LOCAL) this.#changes.refuse(message.data, message.error);
        else this.lane.refuse(message);
        break;
      case 'local':
        this.#changes.make(message).catch((error: Error) => fatal(error.message));
        break;
      case 'reads':
        this.lane.reads.allow(message);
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
      case 'status':
        this.status = message;
        this.#noteLog(message.logError !== '');
        break;
      case 'recovered':
        this.isRecovered = true;
        for (const go of this.#onRecovered.splice(0)) go();
        break;
      case 'shard-held':
        this.#onHeld();
        break;
      case 'published':
        this.#broadcast.tell(this.#options.server.pubsub, message);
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

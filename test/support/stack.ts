/**
 * The server without sockets and threads: the acceptor's real parts, and the shards' duty cycles, which are stepped
 * here, one after the other. With a seed and a clock that stands still, everything happens again as it did.
 */

import { setImmediate as untilImmediate } from 'node:timers/promises';
import type { Access } from '../../src/acceptor/clients/access.js';
import type { Clients } from '../../src/acceptor/clients/clients.js';
import type { Redirects } from '../../src/acceptor/cluster/redirects.js';
import type { InternalRequests } from '../../src/acceptor/internal/internal-requests.js';
import type { Gate } from '../../src/acceptor/scheduling/gate.js';
import type { LongChanges } from '../../src/acceptor/scheduling/long-changes.js';
import { atOnce } from '../../src/acceptor/scheduling/slices.js';
import type { ShardPort } from '../../src/acceptor/shards/shard-port.js';
import type { CommandStats } from '../../src/acceptor/stats/command-stats.js';
import type { Acceptor } from '../../src/acceptor/turn/acceptor.js';
import type { Dispatcher } from '../../src/acceptor/turn/dispatcher.js';
import { type ConfigOptions, configOf, LiveConfig } from '../../src/config/index.js';
import { CONN_AUTHENTICATED } from '../../src/engine/layout/connection.js';
import { Logger } from '../../src/logger/index.js';
import type { ConsensusStatus } from '../../src/message/consensus.js';
import { makeMemories } from '../../src/server/memories.js';
import { wire } from '../../src/server/wiring/index.js';
import { DutyCycle } from '../../src/shard/duty-cycle.js';
import type { Engine, HashKey } from '../../src/wasm/engine.js';
import { compileEngine } from './engine.js';
import { FakeClock } from './fake-clock.js';
import { type Arg, request } from './resp.js';
import { TestClient } from './test-client.js';

/** Enough for a test, little enough that the acceptor's limit can be reached by one. */
const CAPACITY = { connections: 64, bytes: 512 * 1024 ** 2 };
const KEY: HashKey = [0x0123456789abcdefn, -0x0123456789abcdefn];
const NO_DATAGRAMS = { received: 0, malformed: 0, refused: 0, shortened: 0, dropped: 0 };
/** Rounds in which all of a test's work must end. */
const ROUNDS_MAX = 20_000;

export interface StackOptions extends ConfigOptions {
  readonly clock?: FakeClock;
  /** Threads that the dispatcher believes to run at the same time. */
  readonly cores?: number;
  /** Microseconds from which the shards take note of a command; below 1000 each command is run by itself. */
  readonly slowFrom?: number;
  readonly hashKey?: HashKey;
  /** What the consensus thread would say, were there one; requests go to the shards all the same. */
  readonly status?: () => ConsensusStatus;
}

export class Stack {
  readonly clock: FakeClock;
  readonly engine: Engine;
  readonly shards: readonly Engine[];
  readonly cycles: readonly DutyCycle[];
  readonly ports: readonly ShardPort[];
  readonly dispatcher: Dispatcher;
  readonly internal: InternalRequests;
  readonly acceptor: Acceptor;
  readonly config: LiveConfig;
  readonly access: Access;
  readonly longChanges: LongChanges;
  readonly clients: TestClient[] = [];
  readonly redirects: Redirects;
  readonly gate: Gate;
  readonly stats: CommandStats;
  readonly #known: Clients;
  readonly #asker: TestClient;

  constructor({
    clock = new FakeClock(),
    cores = 8,
    slowFrom = -1,
    hashKey = KEY,
    status,
    ...options
  }: StackOptions = {}) {
    const { now } = clock;
    const config = new LiveConfig(configOf({ shards: 1, dispatch: 'direct', maxmemory: '256mb', ...options }).config);
    const module = compileEngine();
    const memories = makeMemories(module, config, hashKey, now(), CAPACITY);
    const log = new Logger({ level: 'nothing', write: () => {} });
    const { parts } = wire({
      environment: { config, log, now, shown: (at) => at, elapsed: now },
      lifecycle: {
        since: now(),
        runId: '0'.repeat(40),
        addresses: () => [{ host: '127.0.0.1', port: 6379 }],
        tlsAddresses: () => [],
        isStopping: () => false,
        recoveries: () => ({ restarts: 0, emptied: 0 }),
        shutDown: needsServer,
        abortShutDown: needsServer,
        purge: needsServer,
      },
      module,
      memories,
      cores,
      traffic: () => ({ in: 0, out: 0, reads: 0 }),
      udpCounts: () => NO_DATAGRAMS,
      replication: () => undefined,
      consensus: () => status && { status: status(), isRecovered: true, clusterId: 'c'.repeat(40) },
      keepsLog: () => false,
      logKeeping: needsServer,
    });
    for (const port of parts.ports) port.setSlowThreshold(slowFrom);

    this.clock = clock;
    this.config = config;
    this.engine = memories.acceptor;
    this.shards = memories.shards;
    this.cycles = memories.shards.map((shard) => new DutyCycle(shard, memories.all, clock));
    this.#known = parts.clients;
    this.ports = parts.ports;
    this.dispatcher = parts.dispatcher;
    this.internal = parts.internal;
    this.acceptor = parts.acceptor;
    this.access = parts.access;
    this.longChanges = parts.longChanges;
    this.redirects = parts.redirects;
    this.gate = parts.gate;
    this.stats = parts.stats;
    this.#asker = this.connect();
  }

  /** A client that has been let in. */
  connect(flags: number = CONN_AUTHENTICATED): TestClient {
    const client = new TestClient(this.acceptor, flags);
    this.#known.opened(client.connection);
    this.redirects.apply(this.#known.of(client.connection));
    this.clients.push(client);
    return client;
  }

  /** A client of a user with these rules. */
  connectAs(name: string, rules: string, flags: number = CONN_AUTHENTICATED): TestClient {
    const draft = atOnce(this.access.users.draft(name, rules.split(' ')));
    if (typeof draft === 'string') throw new Error(draft);
    const client = this.connect(flags);
    this.access.attach(client.connection, this.access.users.put(draft));
    return client;
  }

  /** A key of each shard, by its number. */
  keyOfEach(): string[] {
    const keys: string[] = [];
    for (let i = 0; Object.keys(keys).length < this.shards.length; i++) {
      keys[this.internal.shardOf(Buffer.from(`key${i}`))] ??= `key${i}`;
    }
    return keys;
  }

  /** The client is gone. */
  disconnect(client: TestClient): void {
    this.acceptor.close(client.connection);
    this.#known.closed(client.connection);
    this.clients.splice(this.clients.indexOf(client), 1);
  }

  /** A round of a shard's thread; false when there was nothing for it to do. */
  stepShard(shard: number): boolean {
    const cycle = this.cycles[shard] as DutyCycle;
    return cycle.doWork() || !cycle.rest();
  }

  /** One round of everybody; false when nobody had anything to do. */
  step(): boolean {
    let worked = false;
    for (const client of this.clients) worked = client.flush() || worked;
    this.dispatcher.turn();
    for (let shard = 0; shard < this.cycles.length; shard++) worked = this.stepShard(shard) || worked;
    this.dispatcher.turn();
    return worked;
  }

  /** Goes on until all that was asked has been answered and nobody has anything left to do. */
  async settle(): Promise<void> {
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const worked = this.step();
      await untilImmediate();
      if (!worked && !this.isBusy) return;
    }
    throw new Error(`the work does not end: ${this.#state()}`);
  }

  /** What is not finished, for a failure's message. */
  #state(): string {
    const clients = this.clients.map(({ connection, hasUnsent }) => ({
      exchanges: connection.exchanges.length,
      held: connection.isHeld,
      hasUnsent,
    }));
    const suspended = this.shards.map((shard) => shard.exports.suspendedBatches());
    return JSON.stringify({ outstanding: this.dispatcher.awaited.count, suspended, clients });
  }

  get isBusy(): boolean {
    if (this.dispatcher.awaited.count !== 0) return true;
    return this.clients.some((client) => isBusy(client));
  }

  /** The replies to some requests, which are sent together. */
  async askAll(...requests: readonly (readonly Arg[])[]): Promise<string[]> {
    this.#asker.send(Buffer.concat(requests.map((args) => request(...args))));
    await this.settle();
    return this.#asker.takeReplies().map((reply) => reply.toString('latin1'));
  }

  /** The reply to one request, as protocol text. */
  async ask(...args: readonly Arg[]): Promise<string> {
    const replies = await this.askAll(args);
    if (replies.length !== 1) throw new Error(`${replies.length} replies to ${args.join(' ')}`);
    return replies[0] as string;
  }

  /** The same for a request in one line. */
  line(text: string): Promise<string> {
    return this.ask(...text.split(' '));
  }
}

/** Whether a client has sent something that has not been taken, or is owed something. */
function isBusy({ connection, socket, hasUnsent }: TestClient): boolean {
  if (socket.isEnded) return false;
  if (connection.staged !== 0 || connection.exchanges.length !== 0) return true;
  // A slow client is waited for by nobody, and nothing more is taken from it.
  if (socket.isSlow && connection.isHeld) return false;
  if (hasUnsent || connection.input !== undefined) return true;
  return !socket.isSlow && (connection.isHeld || connection.output.pending !== 0);
}

function needsServer(): never {
  throw new Error('this needs a real server, not a Stack');
}

/**
 * The server without sockets or threads: the real acceptor, and shard duty cycles that the test steps one at a time.
 * With a fixed seed and a fake clock, every run is reproducible. Only long scripts get a real thread.
 */

import { setTimeout as sleep, setImmediate as untilImmediate } from 'node:timers/promises';
import type { Access } from '../../src/acceptor/clients/access.js';
import type { Clients } from '../../src/acceptor/clients/clients.js';
import type { InternalRequests } from '../../src/acceptor/internal/internal-requests.js';
import type { Replication } from '../../src/acceptor/replication/replication.js';
import type { Gate } from '../../src/acceptor/scheduling/gate.js';
import type { LongChanges } from '../../src/acceptor/scheduling/long-changes.js';
import { atOnce } from '../../src/acceptor/scheduling/slices.js';
import type { ShardPort } from '../../src/acceptor/shards/shard-port.js';
import type { CommandStats } from '../../src/acceptor/stats/command-stats.js';
import type { Acceptor } from '../../src/acceptor/turn/acceptor.js';
import type { Dispatcher } from '../../src/acceptor/turn/dispatcher.js';
import { Logger } from '../../src/base/logger/index.js';
import { monotonic } from '../../src/base/system/clocks.js';
import { type ConfigOptions, configOf, LiveConfig } from '../../src/config/index.js';
import type { Redirects } from '../../src/coordinator/topology/redirects.js';
import { CONN_AUTHENTICATED } from '../../src/engine/layout/connection.js';
import { OWNER_LONG, OWNER_SHARD } from '../../src/engine/layout/control.js';
import { type Memories, makeMemories } from '../../src/lifecycle/memories.js';
import { type ServerParts, wire } from '../../src/lifecycle/wiring/index.js';
import type { ConsensusStatus } from '../../src/rings/messages/consensus.js';
import { DutyCycle } from '../../src/shards/duty-cycle.js';
import type { Engine, HashKey } from '../../src/shards/wasm/engine.js';
import { compileEngine } from './engine.js';
import { FakeClock } from './fake-clock.js';
import { type Arg, request } from './resp.js';
import { SteppedDisk } from './stepped-disk.js';
import { TestClient } from './test-client.js';

/** Small enough for a test to reach the acceptor's limits. */
const CAPACITY = { connections: 64, bytes: 512 * 1024 ** 2 };
const KEY: HashKey = [0x0123456789abcdefn, -0x0123456789abcdefn];
const NO_DATAGRAMS = { received: 0, malformed: 0, refused: 0, shortened: 0, dropped: 0 };
/** After this many rounds, `settle` sleeps in idle ones: a module may be loading. It fails after `ROUNDS_MAX`. */
const QUICK_ROUNDS = 20_000;
const ROUNDS_MAX = 60_000;

export interface StackOptions extends ConfigOptions {
  readonly clock?: FakeClock;
  readonly connections?: number;
  /** Slow log threshold in microseconds. Below 1000, commands run one per engine call. */
  readonly slowFrom?: number;
  readonly hashKey?: HashKey;
  /** A fake consensus status. Requests still go straight to the shards. */
  readonly status?: () => ConsensusStatus;
  /** For a simulation that gives it a log. */
  readonly replication?: () => Replication | undefined;
}

export class Stack {
  readonly clock: FakeClock;
  readonly memories: Memories['all'];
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
  readonly parts: ServerParts;
  readonly stats: CommandStats;
  /** Set with the option `diskCache`. */
  readonly disk: SteppedDisk | undefined;
  readonly #known: Clients;
  readonly #asker: TestClient;

  constructor({
    clock = new FakeClock(),
    connections = CAPACITY.connections,
    slowFrom = -1,
    hashKey = KEY,
    status,
    replication = () => undefined,
    ...options
  }: StackOptions = {}) {
    const { now } = clock;
    // Most tests fill memory with one repeated byte, which would shrink to nothing.
    const defaults = { shards: 1, dispatch: 'direct', maxmemory: '256mb', maxmemoryCompression: false } as const;
    const config = new LiveConfig(configOf({ ...defaults, ...options }).config);
    const module = compileEngine();
    const memories = makeMemories(module, config, hashKey, now(), { ...CAPACITY, connections });
    const log = new Logger({ level: 'nothing', write: () => {} });
    const { parts } = wire({
      environment: {
        config,
        log,
        now,
        toWallClock: (at) => at,
        elapsed: now,
        waitTime: monotonic,
        isFrozen: () => false,
      },
      lifecycle: {
        since: now(),
        runId: '0'.repeat(40),
        addresses: () => [{ host: '127.0.0.1', port: 6379 }],
        tlsAddresses: () => [],
        isLeaving: () => false,
        isStopping: () => false,
        recoveries: () => ({ restarts: 0, emptied: 0 }),
        shutDown: needsServer,
        abortShutDown: needsServer,
        purge: needsServer,
      },
      module,
      memories,
      traffic: () => ({ in: 0, out: 0, reads: 0 }),
      udpCounts: () => NO_DATAGRAMS,
      replication,
      consensus: () => status && { status: status(), isRecovered: true, clusterId: 'c'.repeat(40) },
      keepsLog: () => replication() !== undefined,
      logControl: needsServer,
    });
    for (const port of parts.ports) port.setSlowThreshold(slowFrom);

    this.clock = clock;
    this.config = config;
    this.memories = memories.all;
    this.engine = memories.acceptor;
    this.shards = memories.shards;
    this.cycles = parts.ports.map((port) => cycleOf(port, memories.all, clock));
    this.disk = memories.disk && new SteppedDisk(memories.disk, memories.shards);
    this.#known = parts.clients;
    this.ports = parts.ports;
    this.dispatcher = parts.dispatcher;
    this.internal = parts.internal;
    this.acceptor = parts.acceptor;
    this.access = parts.access;
    this.longChanges = parts.longChanges;
    this.redirects = parts.redirects;
    this.gate = parts.gate;
    this.parts = parts;
    this.stats = parts.stats;
    this.#asker = this.connect();
  }

  /** Connects a client, authenticated by default. */
  connect(flags: number = CONN_AUTHENTICATED): TestClient {
    const client = new TestClient(this.acceptor, flags);
    this.#known.opened(client.connection);
    this.redirects.apply(this.#known.of(client.connection));
    this.clients.push(client);
    return client;
  }

  /** Connects a client as a user with these ACL rules. */
  connectAs(name: string, rules: string, flags: number = CONN_AUTHENTICATED): TestClient {
    const draft = atOnce(this.access.users.draft(name, rules.split(' ')));
    if (typeof draft === 'string') throw new Error(draft);
    const client = this.connect(flags);
    this.access.attach(client.connection, this.access.users.put(draft));
    return client;
  }

  /** One key per shard, indexed by shard. */
  keyOfEach(): string[] {
    const keys: string[] = [];
    for (let i = 0; Object.keys(keys).length < this.shards.length; i++) {
      keys[this.internal.shardOf(Buffer.from(`key${i}`))] ??= `key${i}`;
    }
    return keys;
  }

  disconnect(client: TestClient): void {
    this.acceptor.close(client.connection);
    this.#known.closed(client.connection);
    this.clients.splice(this.clients.indexOf(client), 1);
  }

  /** Runs one round of a shard's duty cycle. Returns false if it was idle. */
  stepShard(shard: number): boolean {
    const cycle = this.cycles[shard] as DutyCycle;
    const hasTransferred = this.disk?.step() === true;
    // A real shard sleeps while a script thread has it. To report work here would use up the rounds of `settle`.
    if (this.ports[shard]?.lock.holder() === OWNER_LONG) return hasTransferred;
    return cycle.doWork() || !cycle.rest() || hasTransferred;
  }

  /** Runs one round of clients, dispatcher and shards. Returns false if clients and shards were idle. */
  step(): boolean {
    let worked = false;
    for (const client of this.clients) worked = client.flush() || worked;
    this.dispatcher.turn();
    for (let shard = 0; shard < this.cycles.length; shard++) worked = this.stepShard(shard) || worked;
    this.dispatcher.turn();
    return worked;
  }

  /** Steps until all requests are answered and everything is idle. */
  async settle(): Promise<void> {
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const worked = this.step();
      await untilImmediate();
      if (!worked && !this.isBusy) return;
      if (!worked && (round > QUICK_ROUNDS || this.parts.executor.long.running.size !== 0)) await sleep(1);
    }
    throw new Error(`the work does not end: ${this.#state()}`);
  }

  /** Describes the unfinished work, for an error message. */
  #state(): string {
    const clients = this.clients.map(({ connection, hasUnsent }) => ({
      exchanges: connection.exchanges.length,
      held: connection.isWaiting,
      hasUnsent,
    }));
    const suspended = this.shards.map((shard) => shard.exports.suspendedBatches());
    return JSON.stringify({ outstanding: this.dispatcher.awaited.count, suspended, clients });
  }

  get isBusy(): boolean {
    if (this.dispatcher.awaited.count !== 0 || this.parts.blocking.isBusy) return true;
    return this.clients.some((client) => isBusy(client));
  }

  /** Pipelines requests and returns their replies. */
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

  /** Like `ask`, with space-separated arguments. */
  line(text: string): Promise<string> {
    return this.ask(...text.split(' '));
  }
}

/** Here a port and its duty cycle share one engine instance, so its notes go to whichever owns the shard. */
function cycleOf(port: ShardPort, memories: Memories['all'], clock: FakeClock): DutyCycle {
  const { engine } = port;
  const toPort = engine.onNote;
  const cycle = new DutyCycle(engine, memories, clock);
  const toCycle = engine.onNote;
  engine.onNote = (...note) => (port.lock.holder() === OWNER_SHARD ? toCycle : toPort)?.(...note);
  return cycle;
}

/** Whether a client has unprocessed input or outstanding replies. */
function isBusy({ connection, socket, hasUnsent }: TestClient): boolean {
  if (socket.isEnded) return false;
  if (connection.command.isAsleep) return !socket.isSlow && connection.output.pending !== 0;
  if (connection.staged !== 0 || connection.exchanges.length !== 0) return true;
  // Its replies wait for the end of the turn.
  if (connection.beforeSend !== undefined) return true;
  // Do not wait for a slow client whose input is held by backpressure.
  if (socket.isSlow && connection.isWaiting) return false;
  if (hasUnsent || connection.unframed.head !== undefined) return true;
  return !socket.isSlow && (connection.isWaiting || connection.output.pending !== 0);
}

function needsServer(): never {
  throw new Error('this needs a real server, not a Stack');
}

/**
 * The server without sockets and threads: the acceptor's real parts, and the shards' duty cycles, which are stepped
 * here, one after the other. With a seed and a clock that stands still, everything happens again as it did.
 */
import { setImmediate as untilImmediate } from 'node:timers/promises';
import { Access } from '../../src/acceptor/acl/access.js';
import { AclLog } from '../../src/acceptor/acl/acl-log.js';
import { Users } from '../../src/acceptor/acl/users.js';
import { Blocked } from '../../src/acceptor/clients/blocked.js';
import { Clients } from '../../src/acceptor/clients/clients.js';
import { Pause } from '../../src/acceptor/clients/pause.js';
import { Cluster } from '../../src/acceptor/cluster/cluster.js';
import { Redirects } from '../../src/acceptor/cluster/redirects.js';
import type { ServerParts } from '../../src/acceptor/commands/context.js';
import { HANDLERS } from '../../src/acceptor/commands/index.js';
import { spread } from '../../src/acceptor/commands/multi-shard/spread.js';
import { CommandRouter } from '../../src/acceptor/commands/router.js';
import { GATHER_ROOM, Gatherer } from '../../src/acceptor/connection/gather.js';
import { HASH_ROOM, InternalRequests } from '../../src/acceptor/internal/internal-requests.js';
import { shardChanges } from '../../src/acceptor/internal/shard-changes.js';
import { KeyNotes } from '../../src/acceptor/key-events/key-notes.js';
import { MemcachedCommands } from '../../src/acceptor/memcached/commands.js';
import type { Replication } from '../../src/acceptor/replicated/replication.js';
import { Gate } from '../../src/acceptor/scheduling/gate.js';
import { LongChanges } from '../../src/acceptor/scheduling/long-changes.js';
import { atOnce, Slices } from '../../src/acceptor/scheduling/slices.js';
import { ShardPort } from '../../src/acceptor/shards/shard-port.js';
import { ClientMemory } from '../../src/acceptor/stats/client-memory.js';
import { CommandStats } from '../../src/acceptor/stats/command-stats.js';
import { Counters } from '../../src/acceptor/stats/counters.js';
import { LatencyMonitor } from '../../src/acceptor/stats/latency-monitor.js';
import { SlowLog } from '../../src/acceptor/stats/slow-log.js';
import type { Tracking } from '../../src/acceptor/tracking/tracking.js';
import { Acceptor, READ_BYTES } from '../../src/acceptor/turn/acceptor.js';
import { Dispatcher } from '../../src/acceptor/turn/dispatcher.js';
import { type ConfigOptions, configOf, LiveConfig } from '../../src/config/index.js';
import { CONN_AUTHENTICATED } from '../../src/engine/layout/connection.js';
import { Logger } from '../../src/logger/index.js';
import type { ConsensusStatus } from '../../src/message/consensus.js';
import { SLOW_NOTES } from '../../src/message/slow.js';
import { applyToAcceptor, initShard, watchSettings } from '../../src/server/shard-settings.js';
import { DutyCycle } from '../../src/shard/duty-cycle.js';
import type { Saves } from '../../src/snapshot/save/saves.js';
import { Engine, type HashKey, reserveMemory } from '../../src/wasm/engine.js';
import { compileEngine } from './engine.js';
import { FakeClock } from './fake-clock.js';
import { type Arg, request } from './resp.js';
import { TestClient } from './test-client.js';

/** Enough for a test, little enough that the acceptor's limit can be reached by one. */
const ACCEPTOR_PAGES = 128 * 1024;
const CONNECTIONS = 64;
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
    const { shards: count, dispatch } = config.current;
    const memories = Array.from({ length: count + 1 }, reserveMemory);
    const [engine, ...shards] = memories.map((memory) => new Engine(compileEngine(), memory)) as [Engine, ...Engine[]];
    engine.exports.initAcceptor(count, CONNECTIONS, READ_BYTES, ACCEPTOR_PAGES, ...hashKey);
    engine.writeTables();
    for (const [i, shard] of shards.entries()) {
      initShard(shard, i, config, hashKey, now());
      shard.writeTables();
    }
    applyToAcceptor(config, engine);

    const takeRoom = (bytes: number) => engine.exports.takeRoom(bytes) >>> 0;
    const ports = shards.map((shard, i) => new ShardPort(i, shard));
    for (const port of ports) port.setSlowThreshold(slowFrom);
    const log = new Logger({ level: 'nothing', write: () => {} });
    const users = new Users(config);
    const clients = new Clients(config, users, log, now);
    const dispatcher: Dispatcher = new Dispatcher({
      engine,
      ports,
      gatherer: new Gatherer(engine, takeRoom(GATHER_ROOM)),
      dispatch,
      cores,
      now,
      connection: (id) => acceptor.connections[id],
      onInternal: (reply) => {
        if (reply.exchange !== SLOW_NOTES) internal.onReply(reply);
      },
    });
    const internal = new InternalRequests(engine, dispatcher, takeRoom(HASH_ROOM));
    const acceptor: Acceptor = new Acceptor({
      engine,
      dispatcher,
      commands: {
        run: (connection, asked) => (connection.isMemcached ? memcached : router).run(connection, asked),
        runQuickly: () => false,
        gathered: () => 0,
        runGathered: () => {},
      },
      outputPause: () => config.current.clientOutputPause,
      onBroken: () => {},
    });
    const access = new Access({ acceptor, users, log: new AclLog(() => 128, now), describe: () => 'test' });
    const blocked = new Blocked();
    const stats = new CommandStats(ports, engine, (command) => internal.calls(command));
    const gate = new Gate(engine);
    this.longChanges = new LongChanges(shardChanges({ gate, internal, ports }));
    const pretended = (): Replication | undefined =>
      status === undefined
        ? undefined
        : ({ status: status(), isRecovered: true, clusterId: 'c'.repeat(40) } as Replication);
    const addresses = () => [{ host: '127.0.0.1', port: 6379 }];
    const cluster = new Cluster({ config, replication: pretended, addresses, tlsAddresses: () => [] });
    const redirects = new Redirects({ config, cluster, clients, records: acceptor.records });
    const parts: Partial<ServerParts> = {
      gate,
      cluster,
      redirects,
      replication: () => undefined,
      config,
      log,
      acceptor,
      dispatcher,
      internal,
      ports,
      clients,
      clientMemory: new ClientMemory(clients, acceptor),
      access,
      now,
      shown: (at: number) => at,
      elapsed: now,
      since: now(),
      runId: '0'.repeat(40),
      stats,
      counters: new Counters(ports, engine, clients, stats, () => ({ in: 0, out: 0, reads: 0 })),
      slowLog: new SlowLog(() => 0),
      latency: new LatencyMonitor(() => 0),
      pause: new Pause({
        blocked,
        now,
        onChange: (mode) => {
          gate.set({ isPaused: mode !== undefined });
          acceptor.holdAll(mode === 'all');
        },
      }),
      blocked,
      longChanges: this.longChanges,
      slices: new Slices(),
      keyNotes: new KeyNotes([], () => {}),
      tracking: { forgetAll: () => {} } as Tracking,
      saves: { emptied: async () => {} } as unknown as Saves,
      isStopping: () => false,
    };
    const router = new CommandRouter(parts as ServerParts, HANDLERS, spread);
    const memcached = new MemcachedCommands(parts as ServerParts, () => NO_DATAGRAMS);
    watchSettings(config, internal, engine, { notify: () => 0, keepsLog: () => false });

    this.clock = clock;
    this.engine = engine;
    this.shards = shards;
    this.ports = ports;
    this.dispatcher = dispatcher;
    this.internal = internal;
    this.acceptor = acceptor;
    this.config = config;
    this.cycles = shards.map((shard) => new DutyCycle(shard, memories, clock));
    this.access = access;
    this.#known = clients;
    this.redirects = redirects;
    this.gate = gate;
    this.stats = stats;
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

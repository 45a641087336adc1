/**
 * The composition root: creates the memories and threads, builds the main thread's parts (wiring/index.ts), and starts
 * and stops them. Requests enter at listeners.ts, or at http/index.ts for HTTP.
 */

import { randomBytes } from 'node:crypto';
import type { Server as Listener } from 'node:net';
import { performance } from 'node:perf_hooks';
import type { Address, Lifecycle, ShutdownOptions } from '../acceptor/lifecycle.js';
import type { Replication } from '../acceptor/replication/replication.js';
import type { Logger } from '../base/logger/index.js';
import { RUNTIME } from '../base/system/runtime.js';
import { evictsAllKeys, hasLog, type LiveConfig } from '../config/index.js';
import { thisMachine } from '../config/machine/machine.js';
import { plainPortOf } from '../config/plain-ports.js';
import type { MemcachedCommands } from '../coordinator/handlers/memcached/commands.js';
import { loadSplitting } from '../coordinator/transactions/multi/splitting.js';
import type { HttpService } from '../http/index.js';
import { watchBudget } from '../rings/budget.js';
import type { ShardPool } from '../shards/pool.js';
import { compileEngine } from '../shards/wasm/load.js';
import { limitClients } from './client-limits.js';
import { ServerClock } from './clock.js';
import { DiskCache } from './disk-cache.js';
import { type Durability, guestOrigin, type LogOrigin } from './durability/durability.js';
import { LogSwitch } from './durability/log-switch.js';
import { refuseOpenPeerPort } from './durability/peer-secrets.js';
import { refuseUnsavable, StoredData } from './durability/stored-data.js';
import { chooseLanes } from './lanes.js';
import { linger } from './linger.js';
import { Listeners } from './listeners.js';
import { Maintenance, type MaintenanceParts } from './maintenance.js';
import { hashKey, makeMemories } from './memories.js';
import { withHeldClients } from './place/held-clients.js';
import { awaitSplitScripts, leaveRoster, passOnLead } from './place/leaving.js';
import type { Placement } from './place/placement.js';
import { type Deferral, startShardThreads } from './shard-threads.js';
import { Shutdown } from './shutdown.js';
import type { Snapshots } from './snapshot/snapshots.js';
import { SpareMemory } from './spare-memory.js';
import type { Supervisor } from './supervisor.js';
import { type ServerParts, wire } from './wiring/index.js';

/** While a file up to this size loads, clients are paused instead of getting LOADING errors. */
const SHORT_FILE_BYTES = 16 * 1024 ** 2;
/** Limit on that pause, in case the disk hangs. */
const SHORT_FILE_MS = 60_000;
/** For each second of `shutdown-timeout`, running scripts get this long to finish. */
const SCRIPT_GRACE_MS = 25;
/** The time for the holders of slot locks, for each second of `shutdown-timeout`. */
const LOCKS_GRACE_MS = 150;
/** Bun has address space for five servers. Beside this many, one without a port gets small memories. */
const BUN_FULL_SERVERS = 2;

export type { Address } from '../acceptor/lifecycle.js';

export interface ServerOptions {
  readonly config: LiveConfig;
  readonly log: Logger;
  /** Called when the server stops by itself: after SHUTDOWN, or after a fatal error (exit code 1, with a reason). */
  readonly onEnd?: (exitCode: number, reason?: string) => void;
  /** Starts empty even if there is a saved file. */
  readonly isFresh?: boolean;
  /** Serves only clients within the process. */
  readonly hasNoPort?: boolean;
  /** Starts the shards' threads only when they have enough work, unless the configuration asks for them. */
  readonly deferral?: Deferral | undefined;
  /** Loads Lua at the start. Otherwise the first script does, and delays all clients for some milliseconds. */
  readonly preloadsLua?: boolean;
  /** Uses the build of the engine that has assertions. */
  readonly checked?: boolean;
  /** Set if the server must find its place in a cluster before it opens its log (node.ts). */
  readonly placement?: Placement | undefined;
  /** The node's other servers (guests/host.ts). They stop before this one, which has their ports. */
  readonly guests?: (MaintenanceParts['guests'] & { reloadTls(): void; stop(): Promise<void> }) | undefined;
  /** Set if this server is such a guest. */
  readonly guestOf?: { readonly group: string; readonly host: Server };
}

export class Server {
  /** The number of this thread's servers that have not stopped. */
  static #open = 0;
  readonly #options: ServerOptions;
  readonly #pool: ShardPool;
  readonly #memcached: MemcachedCommands;
  readonly #maintenance: Maintenance;
  readonly clock: ServerClock;
  readonly parts: ServerParts;
  readonly supervisor: Supervisor;
  readonly listeners: Listeners;
  #http: HttpService | undefined;
  readonly #diskCache: DiskCache | undefined;
  readonly #logSwitch: LogSwitch;
  #unwatchBudget = (): void => {};
  readonly #spareMemory: SpareMemory;
  readonly #snapshots: Snapshots;
  readonly #storedData: StoredData;
  readonly #shutdown: Shutdown;
  /** Whether startup has finished. Until then the saved file may not be fully loaded. */
  #hasStarted = false;
  /** Makes a pending `start` reject. */
  #onEndedEarly: (reason: Error) => void = () => {};
  /** The server has been told to stop, but still serves. */
  #stillServes = false;
  /** Set while the server lingers. */
  #lingering: { isCut: boolean } | undefined;
  #stopping: Promise<string | undefined> | undefined;

  /** Starts a server; rejects when an address can't be listened on, or there is too little memory. */
  static async start(options: ServerOptions): Promise<Server> {
    const server = new Server(options);
    Server.#open++;
    const ended = new Promise<never>((_, reject) => {
      server.#onEndedEarly = reject;
    });
    try {
      await Promise.race([server.#begin(), ended]);
    } catch (error) {
      await server.stop({ isForced: true });
      throw error;
    }
    return server;
  }

  async #begin(): Promise<void> {
    const { config, placement } = this.#options;
    let began = performance.now();
    let { durability } = this.#logSwitch;
    const loads = !hasLog(config.current) && this.#snapshots.hasSaved;
    if (loads) this.#snapshots.keepSaving();
    if (config.current.save.length !== 0) refuseUnsavable(config.current);
    if (loads) {
      this.parts.gate.set({ isLoading: true });
      if (this.#snapshots.savedBytes <= SHORT_FILE_BYTES) this.parts.pause.start('all', SHORT_FILE_MS);
    }
    if (this.#diskCache !== undefined) await this.#diskCache.start();
    if (this.#options.preloadsLua === true) await this.parts.executor.load();
    if (config.current.clusterEnabled)
      await Promise.all([this.parts.groups.membership.load(), this.parts.routing.load(), loadSplitting()]);
    await durability?.ready(config.current.clusterEnabled);
    if (this.#options.guestOf === undefined && this.#options.hasNoPort !== true) await this.#listen();
    else durability?.announce();
    if (placement !== undefined) {
      durability = await this.#takePlace(placement);
      began = performance.now();
    }
    if (loads) {
      began = performance.now();
      await this.#snapshots.loadLast();
      this.parts.gate.set({ isLoading: false });
      this.parts.pause.end();
    }
    this.#hasStarted = true;
    void (durability?.replication.recovered() ?? Promise.resolve()).then(() => {
      this.#reportLoaded(began);
      // Only after recovery is it known which files the log covers.
      this.#reportUnread();
    });
    if (config.current.save.length !== 0) this.#snapshots.prepare();
  }

  async #listen(): Promise<void> {
    const { config, log } = this.#options;
    await this.listeners.listen();
    this.durability?.announce();
    await this.#startHttp();
    const http = limitClients(config, log, this.#http !== undefined);
    if (this.#http !== undefined) this.#http.maxConnections = http;
  }

  /** Undefined while there is no log. */
  get durability(): Durability | undefined {
    return this.#logSwitch.durability;
  }

  async #takePlace(placement: Placement): Promise<Durability> {
    const origin = await placement.find(this.parts);
    if (this.isStopping) throw new Error('the server was stopped before it had a place');
    refuseOpenPeerPort(this.parts);
    const durability = this.#openLog(origin, placement);
    durability.announce();
    await durability.ready(true);
    placement.release();
    return durability;
  }

  /**
   * Gives up the data and the log of a group that no longer has this node, and finds another place. Clients stay
   * connected. Their requests are forwarded while the keys are freed, and then wait for the new log.
   */
  async changeGroups(openPlacement: () => Promise<Placement>): Promise<void> {
    await this.#logSwitch.dropData();
    await withHeldClients(this.parts, async () => {
      await this.#logSwitch.discard();
      await this.#takePlace(await openPlacement());
    });
  }

  /** Gives up the data and the log of a group without disks that has lost its majority. Clients stay connected. */
  async #beginAnew(hadLeader: boolean): Promise<void> {
    const { log, gate, groups } = this.parts;
    if (hadLeader) {
      groups.standing.forgotten++;
      log.warning('The cluster has lost a majority of its nodes: its keys are forgotten, and it begins anew', {
        action: 'none; restart nodes one at a time, and wait for /readyz in between',
      });
    } else {
      log.notice('too few nodes have entered the log that this node has begun: it tries again');
    }
    gate.set({ isLoading: true });
    this.durability?.endSnapshots();
    try {
      await this.#logSwitch.discard();
      if (!this.isStopping) this.#openLog().announce();
    } catch (error) {
      if (!this.isStopping) await this.#endBySelf(1, (error as Error).message);
    }
  }

  #openLog(origin?: LogOrigin, placement?: Placement): Durability {
    const durability = this.#logSwitch.open(origin);
    void durability.replication.recovered().then(async () => {
      await placement?.complete(this.parts);
      this.parts.gate.set({ isLoading: false });
      this.parts.leaderless.review();
    });
    return durability;
  }

  /** Writes the same server log line whether the data came from the saved file or from the log. */
  #reportLoaded(since: number): void {
    const file = this.#snapshots.loadedPath ?? this.#storedData.log;
    if (file === undefined) return;
    const ms = Math.round(performance.now() - since);
    this.#options.log.notice('DB loaded from disk', { keys: this.#snapshots.keys, file, ms });
  }

  #reportUnread(): void {
    const { hasUnread, isFresh } = this.#snapshots;
    const line = isFresh ? undefined : this.#storedData.describeUnread(hasUnread);
    if (line !== undefined) this.#options.log[line.level](line.text);
  }

  private constructor(options: ServerOptions) {
    this.#options = options;
    const { config, log } = options;
    const module = compileEngine(options.checked);
    this.#storedData = new StoredData(config.current, module);
    if (options.isFresh !== true) this.#storedData.refuseOldData(config.isChosen('appendonly'));
    const key = hashKey(config.current.hashSeed);
    const isSmall = RUNTIME === 'Bun' && options.hasNoPort === true && Server.#open >= BUN_FULL_SERVERS;
    const memories = makeMemories(module, config, key, Date.now(), { isSmall });
    this.clock = new ServerClock(memories.all.slice(0, -1), hasLog(config.current));
    const { now, toWallClock, elapsed, waitTime, isFrozen } = this.clock;
    const { acceptor: engine } = memories;
    const isLogged = hasLog(config.current);
    const replication = (): Replication | undefined => this.#logSwitch?.durability?.replication;
    const { parts, snapshots, memcached, configureShards } = wire({
      environment: { config, log, now, toWallClock, elapsed, waitTime, isFrozen },
      lifecycle: this.#lifecycle(),
      module,
      memories,
      traffic: () => this.listeners.traffic,
      udpCounts: () => this.listeners.udp.counts,
      replication,
      consensus: replication,
      // The shards get their first settings before the log switch exists.
      keepsLog: () =>
        this.#logSwitch === undefined || config.current.clusterEnabled
          ? isLogged
          : this.#logSwitch.durability !== undefined,
      logControl: () => this.#logSwitch,
    });
    refuseOpenPeerPort(parts);
    const { acceptor, ports, gate } = parts;
    this.parts = parts;
    acceptor.time = elapsed();
    this.#snapshots = snapshots;
    snapshots.isFresh = options.isFresh === true;
    this.#memcached = memcached;
    this.listeners = new Listeners(parts);
    this.#diskCache = memories.disk && new DiskCache(parts, memories.disk);
    const { pool, supervisor } = startShardThreads({
      ...{ server: parts, module, memories },
      deferral: options.deferral,
      isReplica: () => this.durability !== undefined,
      giveUp: (reason) => void this.#endBySelf(1, this.durability?.explain(reason) ?? reason),
      onLoss: (shard) => this.#onShardLost(shard),
    });
    this.#pool = pool;
    if (thisMachine().cores > 1) chooseLanes(parts, pool);
    this.supervisor = supervisor;
    this.#logSwitch = new LogSwitch({
      server: this.parts,
      module,
      memories: memories.all,
      engines: [engine, ...memories.shards],
      snapshots: this.#snapshots,
      clock: this.clock,
      configureShards,
      holdMemories: (on) => this.#spareMemory.hold(on),
      hasReadLog: !this.#storedData.hasUnreadLog,
      isSavedNewer: this.#storedData.isSavedNewer,
      fatal: (reason) => void this.#endBySelf(1, reason),
      onLost: (hadLeader) => void this.#beginAnew(hadLeader),
    });
    if (isLogged) gate.set({ isLoading: true });
    if (isLogged && options.placement === undefined)
      this.#openLog(options.guestOf && guestOrigin(options.guestOf.group));
    this.#spareMemory = new SpareMemory({
      module,
      server: this.parts,
      pool: this.#pool,
      memories: memories.all,
      clock: this.clock,
      snapshots: this.#snapshots,
    });
    this.#shutdown = new Shutdown({
      server: this.parts,
      saves: snapshots.saves,
      udp: this.listeners.udp,
      threads: this.listeners.threads,
      http: () => this.#http,
      durability: () => this.#logSwitch.durability,
      stopAccepting: () => {
        this.listeners.close();
        this.#memcached.stop();
        this.#http?.stopAccepting();
      },
    });
    engine.follow(() => {
      this.#unwatchBudget();
      this.#unwatchBudget = watchBudget(engine.memory, (shard) => ports[shard]?.wake());
    });
    this.#maintenance = new Maintenance({
      server: parts,
      clock: this.clock,
      listeners: this.listeners,
      snapshots,
      spareMemory: this.#spareMemory,
      diskCache: this.#diskCache,
      guests: options.guests,
      host: options.guestOf === undefined ? undefined : options.guestOf.host.#maintenance,
      tooSmall: () => this.durability?.tooSmall,
      http: () => this.#http,
    });
  }

  #lifecycle(): Lifecycle {
    const listeners = (): Listeners => (this.#options.guestOf?.host ?? this).listeners;
    return {
      since: this.clock.elapsed(),
      runId: randomBytes(20).toString('hex'),
      addresses: () => listeners().addresses,
      ioThreads: () => listeners().threads.sizes,
      socketPath: () => listeners().socketPath,
      tlsAddresses: () => listeners().tlsAddresses,
      isLeaving: () => this.isStopping,
      isStopping: () => this.isStopping && !this.#stillServes,
      recoveries: () => this.supervisor,
      shutDown: (how) => this.#endBySelf(0, undefined, how),
      abortShutDown: () => this.#shutdown.abort(),
      purge: () => this.#spareMemory.purge(),
    };
  }

  /** From now on only external clients keep the process alive. */
  unref(): void {
    for (const part of [this.#maintenance, this.#pool, this.listeners, this.#http, this.#logSwitch]) part?.unref();
  }

  /** The listeners that accept clients' connections, of all protocols. */
  get ports(): readonly Listener[] {
    return [...this.listeners.tcp, this.#http].flatMap<Listener>((one) => one?.ports ?? []);
  }

  /** Closes the clients' sockets that are not in `parts.clients`: those of HTTP, and those in a TLS handshake. */
  dropOtherSockets(): void {
    for (const listener of this.listeners.tcp) listener.dropHandshakes();
    this.#http?.dropConnections();
  }

  get httpAddresses(): readonly Address[] {
    return this.#http?.addresses ?? [];
  }

  get httpsAddresses(): readonly Address[] {
    return this.#http?.secureAddresses ?? [];
  }

  get upstashAddresses(): readonly Address[] {
    return this.#http?.upstashAddresses ?? [];
  }

  /** Reloads the TLS files. If they are unusable, throws and keeps the old ones. */
  reloadTls(): void {
    this.parts.tls.reload();
    this.#logSwitch.durability?.reloadTls();
    this.#options.guests?.reloadTls();
  }

  /** The HTTP code is imported only if it is enabled, to keep startup fast. */
  async #startHttp(): Promise<void> {
    const { current } = this.#options.config;
    if (plainPortOf(current, 'httpPort') === 0 && current.httpTlsPort === 0 && current.upstashPort === 0) return;
    const { startHttp } = await import('../http/index.js');
    this.#http = await startHttp(this.parts);
  }

  /** Lets `change` move the clock. Client activity so far is recorded at the old time. */
  changeClock(change: () => void): void {
    if (this.isStopping) return;
    this.#maintenance.review();
    change();
    // Requests that arrive before the next review must get the new time.
    this.parts.acceptor.time = this.parts.elapsed();
    this.checkTimeouts();
  }

  /** Call when the clock has been moved. */
  checkTimeouts(): void {
    this.parts.blocked.checkTimeouts();
    this.#memcached.parts.flusher.checkTimeout();
  }

  /** A cache goes on, since the lost keys are mere misses. A store must neither serve nor save the rest of its data. */
  #onShardLost(shard: number): void {
    const { config, log, gate } = this.parts;
    if (evictsAllKeys(config.current)) {
      log.notice('the shard failed in the middle of a change: it has been emptied', { shard });
      return;
    }
    gate.set({ isLoading: true });
    this.#snapshots.isDataLost = true;
    const reason = `shard ${shard} has failed in the middle of a change, and lost its keys. The saved file stays as it is`;
    // The supervisor first answers the shard's requests.
    queueMicrotask(() => void this.#endBySelf(1, reason, { isForced: true, saves: false }));
  }

  /** Stops the server and calls `onEnd`. Resolves only if startup fails, or a failed save keeps the server running. */
  async #endBySelf(exitCode: number, reason?: string, how: ShutdownOptions = { isForced: true }): Promise<void> {
    if (!this.#hasStarted && reason !== undefined) {
      this.#onEndedEarly(new Error(reason));
      return;
    }
    // The keys of a node that has failed are not to be trusted.
    const isHurried = exitCode !== 0 && this.#hasRoster;
    const problem = await this.stop({ isHurried, ...how });
    if (this.#stopping === undefined) return;
    const isLost = problem !== undefined && exitCode === 0;
    this.#options.onEnd?.(isLost ? 1 : exitCode, isLost ? `the data was not saved: ${problem}` : reason);
    this.#onEndedEarly(new Error('the server was shut down while it started'));
    // Never resolves: SHUTDOWN has no reply, its connection just closes.
    await new Promise(() => {});
  }

  /** Whether shutdown is still writing data to disk. */
  get isPersisting(): boolean {
    return this.#shutdown.isPersisting;
  }

  get isStopping(): boolean {
    return this.#stopping !== undefined;
  }

  /**
   * Stops accepting, finishes received requests, persists the data and closes everything (shutdown.ts). If saving
   * fails, resolves to the reason, and the server keeps running (see `isStopping`) unless the stop was forced.
   */
  stop(how: ShutdownOptions = {}): Promise<string | undefined> {
    const earlier = this.#stopping;
    if (how.isHurried === true || how.lingers !== true) this.hurry();
    if (earlier !== undefined && how.isForced === true) {
      return earlier.then((problem) => (this.isStopping ? problem : this.stop(how)));
    }
    this.#stopping ??= this.#stop(how);
    return this.#stopping;
  }

  /** Ends the lingering, and makes the stop a hurried one. Returns false if the server does not linger. */
  hurry(): boolean {
    if (this.#lingering === undefined) return false;
    this.#lingering.isCut = true;
    return true;
  }

  get #hasRoster(): boolean {
    return this.#options.guestOf === undefined && this.parts.groups.standing.keeper !== undefined;
  }

  async #stop(asked: ShutdownOptions): Promise<string | undefined> {
    const { shutdownTimeout, shutdownDelay } = this.#options.config.current;
    const { executor, cluster } = this.parts;
    let how = asked;
    let began = performance.now();
    this.#stillServes = this.#hasStarted;
    if (
      this.#hasStarted &&
      how.lingers === true &&
      how.isHurried !== true &&
      (cluster.isEnabled || shutdownDelay !== 0)
    ) {
      const lingering = { isCut: false };
      this.#lingering = lingering;
      const usedMs = await linger(this.parts, this.#http, () => lingering.isCut);
      began = performance.now() - usedMs;
      this.#lingering = undefined;
      if (lingering.isCut) how = { ...how, isHurried: true };
    }
    const spareMs = (): number => (how.isHurried === true ? 0 : shutdownTimeout * 1000 - (performance.now() - began));
    if (this.#hasStarted && this.#hasRoster) await leaveRoster(this.parts, spareMs());
    // Without scripts and holders there is no pause, in which an embedded client's next call would still be served.
    const scripts = awaitSplitScripts(this.parts, spareMs());
    if (scripts !== undefined) await scripts;
    const holders = this.parts.routing.locks?.stop(shutdownTimeout * LOCKS_GRACE_MS);
    if (holders !== undefined) await holders;
    if (this.parts.routing.isDivided) await passOnLead(this.parts, async () => this.durability?.handOver(), spareMs());
    this.#stillServes = false;
    if (this.#hasStarted) this.#snapshots.keepOwnCopy();
    const { save } = this.#options.config.current;
    const leftMs = Math.max(shutdownTimeout * 1000 - (performance.now() - began), 0);
    executor.long.stop(shutdownTimeout * SCRIPT_GRACE_MS);
    await Promise.all([this.#logSwitch.settle(), this.#options.guests?.stop()]);
    // A save during startup, or between two groups, could replace the saved file with partial data.
    const hasData = this.#hasStarted && (this.durability !== undefined || !this.parts.cluster.isEnabled);
    const saves = hasData && !this.parts.gate.isTooSmall && (how.saves ?? save.length !== 0);
    const problem = await this.#shutdown.run({ ...how, saves }, this.#hasStarted ? leftMs : 0);
    if (problem !== undefined && how.isForced !== true) {
      this.#stopping = undefined;
      executor.long.resume();
      const { log } = this.#options;
      log.warning(`Error trying to save the DB, can't exit: ${problem}. SHUTDOWN NOSAVE ends without the data`);
      return problem;
    }
    if (this.durability !== undefined) this.#snapshots.markIfCurrent();
    Server.#open--;
    this.#maintenance.stop();
    this.#options.placement?.close();
    this.parts.groups.close();
    this.parts.routing.close();
    this.parts.eventFeeds.close();
    this.#unwatchBudget();
    await executor.close();
    await this.#pool.stop();
    await Promise.all([this.#diskCache?.stop(), this.#snapshots.close(), this.parts.libraries.close()]);
    this.parts.dispatcher.awaited.close();
    return problem;
  }
}

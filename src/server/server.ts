/**
 * The composition root: makes the memories and the threads, and what serves clients on them; starts and stops all that. The
 * one file that sees every folder.
 */

import { randomBytes } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { performance } from 'node:perf_hooks';
import type { Address, HowToEnd, Lifecycle } from '../acceptor/lifecycle.js';
import type { MemcachedCommands } from '../acceptor/memcached/commands.js';
import type { Replication } from '../acceptor/replicated/replication.js';
import { Listeners } from '../acceptor/sockets/listeners.js';
import { hasLog, type LiveConfig } from '../config/index.js';
import type { HttpService } from '../http/index.js';
import type { Logger } from '../logger/index.js';
import { ShardPool } from '../shard/pool.js';
import type { Snapshots } from '../snapshot/snapshots.js';
import type { Engine } from '../wasm/engine.js';
import { compileEngine } from '../wasm/load.js';
import { limitClients } from './client-limits.js';
import { ServerClock } from './clock.js';
import { LogSwitch } from './durability/log-switch.js';
import { StoredData } from './durability/stored-data.js';
import { hashKey, makeMemories } from './memories.js';
import { initShard } from './shard-settings.js';
import { Shutdown } from './shutdown.js';
import { SpareMemory } from './spare-memory.js';
import { Supervisor } from './supervisor.js';
import { type ServerParts, wire } from './wiring/index.js';

/** Clients that come while a file is loaded are told so only if that takes a while. */
const SHORT_FILE_BYTES = 16 * 1024 ** 2;
/** A disk that hangs makes any file long. */
const SHORT_FILE_MS = 60_000;
/** How often clients are reviewed. */
const REVIEW_MS = 100;

export type { Address } from '../acceptor/lifecycle.js';

export interface ServerOptions {
  readonly config: LiveConfig;
  readonly log: Logger;
  /** The server has ended by itself: SHUTDOWN was sent, or it can't go on (exit code 1, with the reason). */
  readonly onEnd?: (exitCode: number, reason?: string) => void;
  /** It begins without data, also where a file is that a server has saved. */
  readonly isFresh?: boolean;
  /** Uses the build of the engine that has assertions. */
  readonly checked?: boolean;
}

export class Server {
  readonly #options: ServerOptions;
  readonly #pool: ShardPool;
  readonly #memcached: MemcachedCommands;
  readonly #reviews: NodeJS.Timeout;
  #isReviewing = false;
  /** What the server takes for the time. */
  readonly clock: ServerClock;
  readonly parts: ServerParts;
  readonly supervisor: Supervisor;
  readonly listeners: Listeners;
  #http: HttpService | undefined;
  readonly #keeper: LogSwitch;
  readonly #spareMemory: SpareMemory;
  readonly #snapshots: Snapshots;
  readonly #kept: StoredData;
  readonly #shutdown: Shutdown;
  /** It has started: before, it may not have the data that the last file has. */
  #isComplete = false;
  /** Ends the wait for a start that can't succeed any more. */
  #onEndedEarly: (reason: Error) => void = () => {};
  #stopping: Promise<string | undefined> | undefined;

  /** Starts a server; rejects when an address can't be listened on, or there is too little memory. */
  static async start(options: ServerOptions): Promise<Server> {
    const server = new Server(options);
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
    const { config } = this.#options;
    let began = performance.now();
    const { durability } = this.#keeper;
    const loads = durability === undefined && this.#snapshots.hasSaved;
    if (loads) {
      this.parts.gate.set({ isLoading: true });
      if (this.#snapshots.savedBytes <= SHORT_FILE_BYTES) this.parts.pause.start('all', SHORT_FILE_MS);
    }
    await durability?.ready(config.current.clusterEnabled);
    await this.listeners.listen();
    durability?.announce();
    await this.#startHttp();
    const http = limitClients(config, this.#options.log, this.#http !== undefined);
    if (this.#http !== undefined) this.#http.most = http;
    if (loads) {
      began = performance.now();
      await this.#snapshots.loadLast();
      this.parts.gate.set({ isLoading: false });
      this.parts.pause.end();
    }
    this.#isComplete = true;
    void (durability?.replication.recovered() ?? Promise.resolve()).then(() => {
      this.#tellLoaded(began);
      // Only now it is known which files are the log's own.
      this.#tellUnread();
    });
    if (durability !== undefined || config.current.save.length !== 0) this.#snapshots.prepare();
  }

  /** The same line wherever the data has lain. */
  #tellLoaded(since: number): void {
    const file = this.#snapshots.begunWith ?? this.#kept.log;
    if (file === undefined) return;
    const ms = Math.round(performance.now() - since);
    this.#options.log.notice('DB loaded from disk', { keys: this.#snapshots.keys, file, ms });
  }

  #tellUnread(): void {
    const { hasUnread, isFresh } = this.#snapshots;
    const beside = isFresh ? undefined : this.#kept.beside(hasUnread);
    if (beside !== undefined) this.#options.log[beside.level](beside.text);
  }

  private constructor(options: ServerOptions) {
    this.#options = options;
    const { config, log } = options;
    this.#kept = new StoredData(config.current);
    const module = compileEngine(options.checked);
    const key = hashKey(config.current.hashSeed);
    const memories = makeMemories(module, config, key, Date.now());
    this.clock = new ServerClock(memories.all.slice(0, -1), hasLog(config.current));
    const { now, shown, elapsed } = this.clock;
    const { acceptor: engine } = memories;
    const isLogged = hasLog(config.current);
    const replication = (): Replication | undefined => this.#keeper?.durability?.replication;
    const { parts, snapshots, memcached, tellShards } = wire({
      environment: { config, log, now, shown, elapsed },
      lifecycle: this.#lifecycle(),
      module,
      memories,
      cores: availableParallelism(),
      traffic: () => this.listeners.traffic,
      udpCounts: () => this.listeners.udp.counts,
      replication,
      consensus: replication,
      // The shards get their first settings before the log switch exists.
      keepsLog: () => (this.#keeper === undefined ? isLogged : this.#keeper.durability !== undefined),
      logKeeping: () => this.#keeper,
    });
    const { dispatcher, internal, acceptor, ports, keyNotes, gate } = parts;
    this.parts = parts;
    acceptor.time = elapsed();
    this.#snapshots = snapshots;
    snapshots.isFresh = options.isFresh === true;
    this.#memcached = memcached;
    this.listeners = new Listeners(parts);
    this.supervisor = new Supervisor({
      log,
      dispatcher,
      internal,
      connections: () => acceptor.connections,
      isReplica: () => this.#keeper.durability !== undefined,
      // A log may have brought another key than the one that the server began with.
      empty: (shard) =>
        initShard(memories.shards[shard] as Engine, shard, config, engine.hashKey, now(), keyNotes.classes),
      start: (shard) => this.#pool.start(shard),
      restartLimit: () => config.current.restartLimit,
      giveUp: (reason) => void this.#endBySelf(1, reason),
      now: elapsed,
    });
    dispatcher.onDirectFailure = (port, failure) => this.supervisor.onDirectFailure(port, failure);
    this.#pool = new ShardPool({
      module,
      shards: ports.length,
      memories: memories.all,
      onFailure: (shard, error) => this.supervisor.onFailure(shard, error),
    });
    for (const port of ports) this.#pool.start(port.shard);
    this.#keeper = new LogSwitch({
      server: this.parts,
      module,
      memories: memories.all,
      engines: [engine, ...memories.shards],
      images: this.#snapshots,
      clock: this.clock,
      tellShards,
      holdMemories: (on) => this.#spareMemory.hold(on),
      hasReadLog: !this.#kept.hasUnreadLog,
      isSavedNewer: this.#kept.isSavedNewer,
      fatal: (reason) => void this.#endBySelf(1, reason),
    });
    const { durability } = this.#keeper;
    if (durability !== undefined) {
      gate.set({ isLoading: true });
      void durability.replication.recovered().then(() => gate.set({ isLoading: false }));
    }
    this.#spareMemory = new SpareMemory({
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
      http: () => this.#http,
      durability: () => this.#keeper.durability,
      closeDoors: () => {
        this.listeners.close();
        this.#memcached.stop();
        this.#http?.closeDoors();
      },
    });
    this.#reviews = setInterval(() => this.#review(), REVIEW_MS);
  }

  #lifecycle(): Lifecycle {
    return {
      since: this.clock.elapsed(),
      runId: randomBytes(20).toString('hex'),
      addresses: () => this.listeners.addresses,
      tlsAddresses: () => this.listeners.tlsAddresses,
      isStopping: () => this.isStopping,
      recoveries: () => this.supervisor,
      shutDown: (how) => this.#endBySelf(0, undefined, how),
      abortShutDown: () => this.#shutdown.abort(),
      purge: () => this.#spareMemory.purge(),
    };
  }

  /** From now on only clients from outside keep the process alive. */
  unref(): void {
    for (const part of [this.#reviews, this.#pool, this.listeners, this.#http, this.#keeper]) part?.unref();
  }

  /** Where it serves HTTP. */
  get httpAddresses(): readonly Address[] {
    return this.#http?.addresses ?? [];
  }

  get httpsAddresses(): readonly Address[] {
    return this.#http?.secureAddresses ?? [];
  }

  /** Reads the files of TLS again. Throws when they can't be served with: then the old ones stay. */
  reloadTls(): void {
    this.parts.tls.reload();
    this.#keeper.durability?.reloadTls();
  }

  /** Whoever has no use for HTTP does not pay for loading it. */
  async #startHttp(): Promise<void> {
    const { httpPort, httpTlsPort } = this.#options.config.current;
    if (httpPort === 0 && httpTlsPort === 0) return;
    const { startHttp } = await import('../http/index.js');
    this.#http = await startHttp(this.parts);
  }

  /** Moves time on. What clients have done until now counts for the time before. */
  advance(ms: number): void {
    this.#review();
    this.clock.advance(ms);
    // Who comes before the next review comes now.
    this.parts.acceptor.time = this.parts.elapsed();
  }

  #review(): void {
    this.clock.review();
    if (!this.parts.gate.isLoading) this.clock.tell(this.parts.log);
    const { now, shown, elapsed } = this.parts;
    this.parts.acceptor.time = elapsed();
    this.parts.sampler.tick(elapsed());
    void this.#reviewClients();
    this.parts.acceptor.pool.trim();
    this.parts.cluster.review(shown(now()));
    this.parts.redirects.review();
    this.parts.replication()?.evictor.review();
    this.#snapshots.saves.review();
    this.#spareMemory.review();
  }

  /** There may be very many: in slices. */
  async #reviewClients(): Promise<void> {
    if (this.#isReviewing) return;
    this.#isReviewing = true;
    const { slices, clients, clientMemory } = this.parts;
    try {
      for (const steps of [clients.review(), clientMemory.look(), this.listeners.count()]) await slices.run(steps);
    } finally {
      this.#isReviewing = false;
    }
  }

  /** Resolves, if at all, when the server goes on because its data can't be saved. */
  async #endBySelf(exitCode: number, reason?: string, how: HowToEnd = { isForced: true }): Promise<void> {
    if (!this.#isComplete && reason !== undefined) {
      this.#onEndedEarly(new Error(reason));
      return;
    }
    const problem = await this.stop(how);
    if (this.#stopping === undefined) return;
    const isLost = problem !== undefined && exitCode === 0;
    this.#options.onEnd?.(isLost ? 1 : exitCode, isLost ? `the data was not saved: ${problem}` : reason);
    this.#onEndedEarly(new Error('the server was shut down while it started'));
    // Whoever has asked for it learns it from the end of its connection.
    await new Promise(() => {});
  }

  /** Whether the data is not safe yet although the server is ending. */
  get isKeeping(): boolean {
    return this.#shutdown.isKeeping;
  }

  get isStopping(): boolean {
    return this.#stopping !== undefined;
  }

  /**
   * Accepts no more, finishes what was received, keeps the data, closes everything (shutdown.ts). Resolves to the reason if the data
   * could not be saved: then the server goes on (`isStopping`), unless it was forced to end.
   */
  stop(how: HowToEnd = {}): Promise<string | undefined> {
    const earlier = this.#stopping;
    if (earlier !== undefined && how.isForced === true) {
      return earlier.then((problem) => (this.isStopping ? problem : this.stop(how)));
    }
    this.#stopping ??= this.#stop(how);
    return this.#stopping;
  }

  async #stop(how: HowToEnd): Promise<string | undefined> {
    await this.#keeper.settle();
    const { save, shutdownTimeout } = this.#options.config.current;
    // Before it was complete it may not have had the data that the last file has.
    const saves = this.#isComplete && (how.saves ?? save.length !== 0);
    const problem = await this.#shutdown.run({ ...how, saves }, this.#isComplete ? shutdownTimeout * 1000 : 0);
    if (problem !== undefined && how.isForced !== true) {
      this.#stopping = undefined;
      const { log } = this.#options;
      log.warning(`Error trying to save the DB, can't exit: ${problem}. SHUTDOWN NOSAVE ends without the data`);
      return problem;
    }
    clearInterval(this.#reviews);
    await this.#pool.stop();
    await this.#snapshots.close();
    return problem;
  }
}

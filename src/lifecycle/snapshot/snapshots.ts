/**
 * The main thread's entry point for all saving and loading (docs/internals/storage.md). A snapshot is an RDB file:
 * either the saved file (`dbfilename`) or one of the log's snapshots. Both kinds use the same code.
 *
 *              thread      file
 *   Triggers   main        save/saves.ts            SAVE, BGSAVE, save points, shutdown
 *              main        lifecycle/server.ts         loads the saved file at startup
 *              consensus   consensus/compaction/    schedules, stores, sends and restores the log's snapshots
 *              main        log-snapshots.ts         takes and loads them on its behalf
 *
 *   Saving     main        save/save.ts             makes the cut: `_begin-snapshot` on every shard
 *              shard       engine/snapshot/         copy-on-write and an index walk turn items into records
 *              shard       shards/shard-walker.ts     drives the walk, publishes chunks (rings/snapshot-queue.ts)
 *              snapshot    save/worker.ts           encodes the chunks (rdb/encoder.ts) and writes the file
 *
 *   Loading    loading     load/worker.ts           decodes the file into records (rdb/decoder.ts)
 *              main        load/load.ts             sends them to the shards as `_load` requests
 *              shard       engine/snapshot/fill.ts  turns records into items
 *
 * rdb/ drives the codec, which runs in Wasm (engine/snapshot/rdb/). engine/layout/snapshot.ts defines the records.
 */

import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { Lifecycle } from '../../acceptor/lifecycle.js';
import type { Cut } from '../../acceptor/persistence.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import type { StatsParts } from '../../acceptor/stats/parts.js';
import type { Logger } from '../../base/logger/index.js';
import { sumOf } from '../../base/sum.js';
import { supportedLevel } from '../../config/commands/levels.js';
import { commandId } from '../../config/commands/table.js';
import { hasLog, snapshotMemory } from '../../config/index.js';
import { REDIS_SAVE_POINTS } from '../../config/options/snapshots.js';
import { readSharedState, STATE_FIELD } from '../../consensus/apply/shared-state.js';
import type { LeaderlessParts } from '../../coordinator/leaderless/leaderless.js';
import type { SearchParts } from '../../coordinator/search/indexes.js';
import { auxOfIndexes } from '../../coordinator/search/stored.js';
import type { ClusterParts } from '../../coordinator/topology/parts.js';
import type { FunctionParts } from '../../coordinator/transactions/functions/libraries.js';
import { DATABASES_MAX } from '../../engine/layout/placement.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { VERSION } from '../../version.js';
import type { SnapshotFile, TakenSnapshot } from './file.js';
import { RUN_FIELD, readHead } from './load/head.js';
import { emptyShards, type LoadedSnapshot, type LoadOptions, type LoadParts, loadSnapshot } from './load/load.js';
import { Loads } from './load/loads.js';
import { markLogAsReplaced, markLogAsSaved } from './log-marks.js';
import { describeCounts } from './rdb/types.js';
import type { Aux, Progress } from './save/messages.js';
import { registerPages } from './save/registers.js';
import { assertBegun, type SaveOptions, type SaveParts, saveSnapshot } from './save/save.js';
import { backUpFile, hasBegunWith, noteBegunWith, removeBackup, SavedFiles } from './save/saved-files.js';
import { Saves } from './save/saves.js';
import { SnapshotThread } from './save/thread.js';

const BEGIN_SNAPSHOT = commandId('_begin-snapshot');
/** A file for users lacks the keys of other groups' bins. */
const ONLY_VISIBLE = Buffer.from('visible');
/** Aux field that marks files of a server started with `isFresh`. The next such server may overwrite them. */
const FRESH_FIELD = 'ringshard-fresh';

type Parts = Pick<
  Environment & Lifecycle & RequestParts & SchedulingParts & StatsParts & ClusterParts,
  | 'config'
  | 'log'
  | 'ports'
  | 'internal'
  | 'counters'
  | 'gate'
  | 'longChanges'
  | 'dispatcher'
  | 'now'
  | 'toWallClock'
  | 'replication'
  | 'runId'
> &
  FunctionParts &
  SearchParts &
  LeaderlessParts;

export class Snapshots {
  readonly saves: Saves;
  readonly loads: Loads;
  readonly #server: Parts;
  readonly #parts: SaveParts;
  /** The last queued operation. Snapshots are taken one at a time. */
  #last: Promise<unknown> = Promise.resolve();
  #wanted = 0;
  readonly #files = new SavedFiles();
  /** The server starts empty even if there is a saved file. */
  isFresh = false;
  /** The shards have lost their data, so no snapshot may replace a file. */
  isDataLost = false;
  /** Path of the saved file that was loaded last, if any. */
  loadedPath: string | undefined;

  constructor(server: Parts, module: WebAssembly.Module) {
    const { config, log, ports, internal, counters, gate, now } = server;
    this.#server = server;
    this.#parts = {
      thread: new SnapshotThread(log),
      module,
      engines: ports.map(({ engine }) => engine),
      databases: DATABASES_MAX,
      call: (shard, command, args) => internal.call(shard, command, args),
      memoryLimit: () => snapshotMemory(config.current.snapshotMemory, counters.usedBytes),
      freeMemory: () =>
        config.current.snapshotMemory === 0 ? Math.max(0, config.memoryLimit - counters.usedBytes) : 0,
    };
    this.loads = new Loads(now);
    this.saves = new Saves({
      write: (onProgress, signal) => this.#write(onProgress, signal),
      changes: () => counters.changes + server.libraries.changes + server.indexes.changes,
      keys: () => this.keys,
      extraBytes: () => ({
        now: sumOf(ports, ({ engine }) => engine.exports.snapshotBytes() >>> 0),
        peak: sumOf(ports, ({ engine }) => engine.exports.snapshotPeak() >>> 0),
      }),
      points: () => config.current.save,
      hasLog: () => server.replication() !== undefined,
      log,
      now,
      onStatus: () => this.#updateGate(),
    });
    config.on('save', () =>
      queueMicrotask(() => {
        this.#updateGate();
        if (config.current.save.length !== 0) this.prepare();
      }),
    );
    config.on('stop-writes-on-bgsave-error', () => queueMicrotask(() => this.#updateGate()));
    gate.set({ isUnsaved: false });
  }

  /**
   * Call when a server has files from which its next start would load. Without a log they go stale, so it takes Redis's
   * save points, unless its operator has set `save`.
   */
  keepSaving(): void {
    if (this.#mayKeepSaving) this.#server.config.set([['save', REDIS_SAVE_POINTS.flat().join(' ')]]);
  }

  get #mayKeepSaving(): boolean {
    const { config } = this.#server;
    return !this.isFresh && !hasLog(config.current) && !config.isChosen('save');
  }

  /** Starts the snapshot thread ahead of the first snapshot. */
  prepare(): void {
    this.#parts.thread.start();
  }

  /** Whether a snapshot is running or queued. */
  get isTaking(): boolean {
    return this.#wanted !== 0;
  }

  /** Runs `act` after the queued snapshots. Later ones wait until it settles. */
  exclusively<T>(act: () => Promise<T>): Promise<T> {
    const done = this.#last.then(act);
    this.#last = done.catch(() => {});
    return done;
  }

  /** Ends the snapshot thread to drop its references to replaced shard memories. Starts a new one if needed. */
  async forgetMemories(): Promise<void> {
    await this.#parts.thread.end();
    if (this.#server.config.current.save.length !== 0) this.prepare();
  }

  /** Call after the last snapshot. */
  async close(): Promise<void> {
    await this.#parts.thread.end();
  }

  /** Queues a snapshot of all shards. */
  take(options: SaveOptions): Promise<TakenSnapshot> {
    this.#wanted++;
    const taken = this.#last
      .then(() => this.#take(options))
      .finally(() => {
        this.#wanted--;
      });
    this.#last = taken.catch(() => {});
    return taken;
  }

  async #take(options: SaveOptions): Promise<TakenSnapshot> {
    if (this.isDataLost) throw new Error('the data is not loaded');
    const snapshot = await saveSnapshot(this.#parts, options);
    if (snapshot.unfound !== 0) {
      const message =
        'Clients do not find all keys that there are. A restart mends it; without a log only after a SAVE';
      this.#server.log.warning(message, { keys: snapshot.unfound });
    }
    return snapshot;
  }

  /**
   * Loads a file into the shards, which must be empty. On failure, empties them again and rejects with a LoadError.
   * Clients must see no data until this settles. The file may use the first `databases` databases.
   */
  load(
    options: Omit<LoadOptions, 'onProgress'>,
    databases = this.#server.config.current.databases,
  ): Promise<LoadedSnapshot> {
    return this.loads.track((onProgress) =>
      loadSnapshot({ ...this.#loadParts(), databases }, { ...options, onProgress }),
    );
  }

  /** Empties the shards, bypassing the log. */
  empty(): Promise<void> {
    return emptyShards(this.#loadParts());
  }

  #loadParts(): LoadParts {
    const { module, engines, databases } = this.#parts;
    const { hashKey } = engines[0] as Engine;
    const level = supportedLevel(this.#server.config.current);
    const { internal, libraries, indexes, log, ports } = this.#server;
    const shards = engines.length;
    const compressesToLoad = () => ports.some(({ engine }) => engine.exports.compressesToLoad() !== 0);
    return { module, shards, databases, level, hashKey, internal, libraries, indexes, log, compressesToLoad };
  }

  /** Path of the saved file. */
  get path(): string {
    const { dir, dbfilename } = this.#server.config.current;
    return join(dir, dbfilename);
  }

  /** Whether there is a saved file to load at startup. */
  get hasSaved(): boolean {
    return !this.isFresh && this.#server.config.current.dbfilename !== '' && existsSync(this.path);
  }

  /** At startup: loads the saved file and writes it to `path`, with these aux fields, as the log's first snapshot. */
  async convertLast(path: string, aux: Aux): Promise<void> {
    await this.loadLast();
    const { leaderless, ports } = this.#server;
    const { database } = leaderless;
    // The log's snapshots can't hold these keys.
    if (database !== undefined && ports.some(({ engine }) => engine.exports.keysIn(database) !== 0)) {
      const advice = `Move the file away, start the server, and add all its keys with 'ringshard import'`;
      throw new Error(`${this.path} has keys of the leaderless database ${database}. ${advice}`);
    }
    await this.take({ path, aux, cut: (args) => this.#cutNow(args) });
    noteBegunWith(this.path, dirname(path));
    this.#server.log.notice(`The log begins with the data of ${this.path}`);
  }

  /** Records that a new log covers the saved file, provided that this server has read or written that file. */
  noteInLog(): void {
    const { dir, snapshotDirname } = this.#server.config.current;
    if (this.hasSaved && !this.hasUnread) noteBegunWith(this.path, join(dir, snapshotDirname));
  }

  /** Call when the log has closed. A start without the log may then load a saved file that has every write. */
  markIfCurrent(): void {
    const { current } = this.#server.config;
    if (current.clusterEnabled || this.saves.count === 0 || this.saves.unsaved !== 0) return;
    if (!this.#files.isUnread(this.path)) markLogAsSaved(current);
  }

  /** Size of the saved file. Infinite if it is not a regular file. */
  get savedBytes(): number {
    const stat = statSync(this.path);
    return stat.isFile() ? stat.size : Number.POSITIVE_INFINITY;
  }

  /** Loads the saved file into the empty shards. */
  async loadLast(): Promise<void> {
    const { config, log, now, toWallClock } = this.#server;
    const { path } = this;
    this.#files.note(path);
    const snapshot = await this.load({ path, unknownTypes: config.current.rdbUnknownTypes, now: toWallClock(now()) });
    this.loadedPath = path;
    const { skipped } = snapshot;
    warnOfDuplicates(log, snapshot);
    if (Object.keys(skipped).length !== 0)
      log.warning(`Not loaded: ${describeCounts(skipped)}`, {
        action: 'keep a copy of the file if you need these: the next save replaces it',
      });
  }

  /** Whether the file at the save path may hold data that this server does not have. */
  get hasUnread(): boolean {
    return this.#files.isUnread(this.path) && !this.#isOwn(this.path);
  }

  /** For a stop: calls `keepSaving` if the file is from this run, as an export is. Any other was put there to be loaded. */
  keepOwnCopy(): void {
    if (!this.#mayKeepSaving || !this.hasSaved) return;
    try {
      const run = Number.isFinite(this.savedBytes) ? readHead(this.#parts.module, this.path)[RUN_FIELD] : undefined;
      if (run !== undefined && Buffer.from(run).toString() === this.#server.runId) this.keepSaving();
    } catch {
      // The next start reports a damaged file.
    }
  }

  /** Whether the file is from an earlier run, and its data is either in the log or meant to be discarded. */
  #isOwn(path: string): boolean {
    try {
      const { config, replication } = this.#server;
      const log = replication();
      if (log !== undefined && hasBegunWith(path, join(config.current.dir, config.current.snapshotDirname)))
        return true;
      const head = readHead(this.#parts.module, path);
      if (this.isFresh && head[FRESH_FIELD] !== undefined) return true;
      const state = head[STATE_FIELD];
      if (state === undefined || log === undefined) return false;
      return readSharedState(Buffer.from(state).toString()).genesis.clusterId === log.clusterId;
    } catch {
      return false;
    }
  }

  /** Writes what a save would write, directly to `path`. */
  takeTemporary(path: string, signal: AbortSignal): Promise<SnapshotFile> {
    return this.take({ ...this.#saveOptions(), path, temporary: path, signal });
  }

  /** The same into a pipe (rings/byte-pipe.ts). */
  takeStream(pipe: SharedArrayBuffer, signal: AbortSignal): Promise<SnapshotFile> {
    return this.take({ ...this.#saveOptions(), path: undefined, pipe, signal });
  }

  #saveOptions(): Pick<SaveOptions, 'aux' | 'ahead' | 'cut' | 'registers'> {
    const { now, toWallClock, leaderless, log } = this.#server;
    const time = now();
    const ahead = time - toWallClock(time);
    const aux = {
      'redis-ver': '7.2.4',
      'redis-bits': '64',
      ctime: String(Math.floor(toWallClock(time) / 1000)),
      'used-mem': String(Math.round(this.#server.counters.usedBytes)),
      'aof-base': '0',
      'ringshard-ver': VERSION,
      [RUN_FIELD]: this.#server.runId,
      ...(this.isFresh ? { [FRESH_FIELD]: '1' } : {}),
    };
    return { aux, ahead, registers: registerPages(leaderless, log), cut: (args) => this.#cut([...args, ONLY_VISIBLE]) };
  }

  async #write(onProgress: (progress: Progress) => void, signal: AbortSignal): Promise<SnapshotFile> {
    const { path } = this;
    const kept = this.hasUnread ? await backUpFile(path) : undefined;
    const { config, replication } = this.#server;
    const hadLog = replication() !== undefined;
    try {
      const file = await this.take({ ...this.#saveOptions(), path, onProgress, signal });
      this.#files.note(path);
      if (!hadLog && replication() === undefined && !this.isFresh) markLogAsReplaced(config.current);
      this.keepSaving();
      if (kept !== undefined)
        this.#server.log.warning(`This server had not read ${path}: it is kept as ${kept}`, {
          action: "add its keys with 'ringshard import', or delete it",
        });
      return file;
    } catch (error) {
      if (kept !== undefined) await removeBackup(path, kept);
      throw error;
    }
  }

  /** Without a log, requests issued in one tick reach every shard at the same point in the order of requests. */
  async #cut(args: readonly Uint8Array[]): Promise<Cut> {
    const { longChanges, replication, dispatcher, ports } = this.#server;
    // The cut would wait for a long script anyway, and meanwhile delay writes on other shards.
    if (!dispatcher.longLocks.shards.isEmpty) await dispatcher.longLocks.whenFree(ports);
    const log = replication();
    return log === undefined ? longChanges.between(() => this.#cutNow(args)) : log.cut(args);
  }

  async #cutNow(args: readonly Uint8Array[]): Promise<Cut> {
    const { ports, internal, libraries, indexes } = this.#server;
    const cut = { aux: auxOfIndexes(indexes.sources), libraries: libraries.sources };
    assertBegun(await Promise.all(ports.map(({ shard }) => internal.call(shard, BEGIN_SNAPSHOT, args))));
    return cut;
  }

  /** Number of keys in all databases. */
  get keys(): number {
    const databases = Array.from({ length: this.#server.config.current.databases }, (_, i) => i);
    return sumOf(databases, (i) => sumOf(this.#server.ports, ({ engine }) => engine.exports.keysIn(i) >>> 0));
  }

  /** Implements `stop-writes-on-bgsave-error`: refuses writes if there are save points and the last save failed. */
  #updateGate(): void {
    const { save, stopWritesOnBgsaveError } = this.#server.config.current;
    this.#server.gate.set({ isUnsaved: stopWritesOnBgsaveError && save.length !== 0 && !this.saves.isOk });
  }
}

/** Warns if a loaded file had duplicate keys. The shards hold each key only once. */
export function warnOfDuplicates(log: Pick<Logger, 'warning'>, { path, duplicates }: LoadedSnapshot): void {
  if (duplicates === 0) return;
  const message =
    'Keys were in a file twice: each is there once now, but maybe with an old value (docs/operate/repair.md)';
  log.warning(message, { file: path, keys: duplicates });
}

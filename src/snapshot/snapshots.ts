/**
 * Puts saving and loading into a server: what goes into the file, where that lies, and how all shards begin at the same
 * moment.
 */

import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ClusterParts } from '../acceptor/cluster/parts.js';
import type { Environment } from '../acceptor/environment.js';
import type { RequestParts } from '../acceptor/internal/parts.js';
import type { SchedulingParts } from '../acceptor/scheduling/parts.js';
import type { StatsParts } from '../acceptor/stats/parts.js';
import { commandId } from '../commands/table.js';
import { snapshotMemory } from '../config/index.js';
import type { Logger } from '../logger/index.js';
import { readSharedState, STATE_FIELD } from '../message/shared-state.js';
import { VERSION } from '../version.js';
import type { Engine } from '../wasm/engine.js';
import type { SnapshotFile, TakenSnapshot } from './file.js';
import { readHead } from './load/head.js';
import { emptyShards, type LoadedSnapshot, type LoadOptions, type LoadParts, loadSnapshot } from './load/load.js';
import { Loads } from './load/loads.js';
import { describeCounts } from './rdb/types.js';
import type { Aux, Progress } from './save/messages.js';
import { assertBegun, type SaveOptions, type SaveParts, saveSnapshot } from './save/save.js';
import { hasBegunWith, keepFile, noteBegunWith, SavedFiles, unkeepFile } from './save/saved-files.js';
import { Saves } from './save/saves.js';
import { SnapshotThread } from './save/thread.js';

const BEGIN_SNAPSHOT = commandId('_begin-snapshot');
/** In files of servers that have begun without data: the next one of that kind has no use for them. */
const FRESH_FIELD = 'ringshard-fresh';

type Parts = Pick<
  Environment & RequestParts & SchedulingParts & StatsParts & ClusterParts,
  'config' | 'log' | 'ports' | 'internal' | 'counters' | 'gate' | 'longChanges' | 'now' | 'shown' | 'replication'
>;

export class Snapshots {
  readonly saves: Saves;
  readonly loads: Loads;
  readonly #server: Parts;
  readonly #parts: SaveParts;
  /** Snapshots are taken one at a time, whoever wants them. */
  #last: Promise<unknown> = Promise.resolve();
  #wanted = 0;
  readonly #files = new SavedFiles();
  /** The server begins without data whatever lies there. */
  isFresh = false;
  /** What the server has begun with, if it was a file that had been saved. */
  begunWith: string | undefined;

  constructor(server: Parts, module: WebAssembly.Module) {
    const { config, log, ports, internal, counters, gate, now } = server;
    this.#server = server;
    this.#parts = {
      thread: new SnapshotThread(),
      module,
      engines: ports.map(({ engine }) => engine),
      databases: config.current.databases,
      call: (shard, command, args) => internal.call(shard, command, args),
      memoryLimit: () => snapshotMemory(config.current.snapshotMemory, counters.usedBytes),
    };
    this.loads = new Loads(now);
    this.saves = new Saves({
      write: (onProgress, signal) => this.#write(onProgress, signal),
      changes: () => counters.changes,
      keys: () => this.keys,
      extraBytes: () => ({
        now: sum(ports, ({ engine }) => engine.exports.snapshotBytes() >>> 0),
        peak: sum(ports, ({ engine }) => engine.exports.snapshotPeak() >>> 0),
      }),
      points: () => config.current.save,
      log,
      now,
      onStatus: () => this.#tellGate(),
    });
    config.on('save', () =>
      queueMicrotask(() => {
        this.#tellGate();
        if (config.current.save.length !== 0) this.prepare();
      }),
    );
    config.on('stop-writes-on-bgsave-error', () => queueMicrotask(() => this.#tellGate()));
    gate.set({ isUnsaved: false });
  }

  /** Snapshots will be wanted: what takes time for the first one is done now. */
  prepare(): void {
    this.#parts.thread.start();
  }

  /** Whether a snapshot is being taken, or is to be. */
  get isTaking(): boolean {
    return this.#wanted !== 0;
  }

  /** Lets no snapshot begin before `act` has settled. */
  without<T>(act: () => Promise<T>): Promise<T> {
    const done = this.#last.then(act);
    this.#last = done.catch(() => {});
    return done;
  }

  /** Nobody reads the shards' memories any more that were there for earlier snapshots. */
  async forgetMemories(): Promise<void> {
    await this.#parts.thread.end();
    if (this.#server.replication() !== undefined || this.#server.config.current.save.length !== 0) this.prepare();
  }

  /** After the last snapshot. */
  async close(): Promise<void> {
    await this.#parts.thread.end();
  }

  /** Writes a snapshot of all shards when those that were asked for before are written. */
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
    const image = await saveSnapshot(this.#parts, options);
    if (image.unfound !== 0) {
      const message =
        'Clients do not find all keys that there are. A restart mends it; without a log only after a SAVE';
      this.#server.log.warning(message, { keys: image.unfound });
    }
    return image;
  }

  /**
   * Fills the shards, which must be empty, from a file. Rejects with a LoadError: then they are empty again. Clients must not
   * be shown anything until it has settled.
   */
  load(options: Omit<LoadOptions, 'onProgress'>): Promise<LoadedSnapshot> {
    return this.loads.follow((onProgress) => loadSnapshot(this.#loadParts(), { ...options, onProgress }));
  }

  /** Empties the shards, whatever the log says. */
  empty(): Promise<void> {
    return emptyShards(this.#loadParts());
  }

  #loadParts(): LoadParts {
    const { module, engines, databases } = this.#parts;
    const { hashKey } = engines[0] as Engine;
    return { module, shards: engines.length, databases, hashKey, internal: this.#server.internal };
  }

  /** Where the server saves to. */
  get path(): string {
    const { dir, dbfilename } = this.#server.config.current;
    return join(dir, dbfilename);
  }

  /** There is something to begin with. */
  get hasSaved(): boolean {
    return !this.isFresh && this.#server.config.current.dbfilename !== '' && existsSync(this.path);
  }

  /** Before anybody is served: writes what was saved last to another file, as a snapshot that has these fields at its head. */
  async convertLast(path: string, aux: Aux): Promise<void> {
    await this.loadLast();
    await this.take({ path, aux, cut: (args) => this.#cutNow(args) });
    noteBegunWith(this.path, dirname(path));
    this.#server.log.notice(`The log begins with the data of ${this.path}`);
  }

  /** A log has begun with all that the server has: the file that it has read, or saved, is not needed any more. */
  noteInLog(): void {
    const { dir, snapshotDirname } = this.#server.config.current;
    if (this.hasSaved && !this.hasUnread) noteBegunWith(this.path, join(dir, snapshotDirname));
  }

  /** Of that file. Nobody knows how long it is if it is none on a disk. */
  get savedBytes(): number {
    const stat = statSync(this.path);
    return stat.isFile() ? stat.size : Number.POSITIVE_INFINITY;
  }

  /** At the start: loads what was saved last. */
  async loadLast(): Promise<void> {
    const { config, log, now, shown } = this.#server;
    const { path } = this;
    this.#files.note(path);
    const image = await this.load({ path, unknownTypes: config.current.rdbUnknownTypes, now: shown(now()) });
    this.begunWith = path;
    const { skipped } = image;
    tellOfDoubles(log, image);
    if (Object.keys(skipped).length !== 0) log.warning(`Not loaded: ${describeCounts(skipped)}`);
  }

  /** Whether a file lies where the server saves to whose data it does not have, as far as it knows. */
  get hasUnread(): boolean {
    return this.#files.isUnread(this.path) && !this.#isOwn(this.path);
  }

  /** Whether a file was written by an earlier run of this server, whose data it has or was to forget. */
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

  async #write(onProgress: (progress: Progress) => void, signal: AbortSignal): Promise<SnapshotFile> {
    const { path } = this;
    const { now, shown } = this.#server;
    const time = now();
    const ahead = time - shown(time);
    const aux = {
      'redis-ver': '7.2.4',
      'redis-bits': '64',
      ctime: String(Math.floor(shown(time) / 1000)),
      'used-mem': String(Math.round(this.#server.counters.usedBytes)),
      'aof-base': '0',
      'ringshard-ver': VERSION,
      ...(this.isFresh ? { [FRESH_FIELD]: '1' } : {}),
    };
    const kept = this.hasUnread ? await keepFile(path) : undefined;
    try {
      const file = await this.take({ path, aux, ahead, cut: (args) => this.#cut(args), onProgress, signal });
      this.#files.note(path);
      if (kept !== undefined) this.#server.log.warning(`This server had not read ${path}: it is kept as ${kept}`);
      return file;
    } catch (error) {
      if (kept !== undefined) await unkeepFile(path, kept);
      throw error;
    }
  }

  /** All requests that are made in one go stand together in every shard's queue. */
  async #cut(args: readonly Uint8Array[]): Promise<Readonly<Record<string, string>>> {
    const { longChanges, replication } = this.#server;
    const log = replication();
    return log === undefined ? longChanges.between(() => this.#cutNow(args)) : log.cut(args);
  }

  async #cutNow(args: readonly Uint8Array[]): Promise<Readonly<Record<string, string>>> {
    const { ports, internal } = this.#server;
    assertBegun(await Promise.all(ports.map(({ shard }) => internal.call(shard, BEGIN_SNAPSHOT, args))));
    return {};
  }

  /** In all databases. */
  get keys(): number {
    const databases = Array.from({ length: this.#server.config.current.databases }, (_, i) => i);
    return sum(databases, (i) => sum(this.#server.ports, ({ engine }) => engine.exports.keysIn(i) >>> 0));
  }

  /** Who has asked for saves and gets none is told so by every write. */
  #tellGate(): void {
    const { save, stopWritesOnBgsaveError } = this.#server.config.current;
    this.#server.gate.set({ isUnsaved: stopWritesOnBgsaveError && save.length !== 0 && !this.saves.isOk });
  }
}

function sum<T>(all: readonly T[], of: (each: T) => number): number {
  return all.reduce((total, each) => total + of(each), 0);
}

/** The shards have each key once, whatever the file had. */
export function tellOfDoubles(log: Pick<Logger, 'warning'>, { path, doubles }: LoadedSnapshot): void {
  if (doubles === 0) return;
  const message = 'Keys were in a file twice: each is there once now, but maybe with an old value (docs/operations.md)';
  log.warning(message, { file: path, keys: doubles });
}

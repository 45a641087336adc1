/**
 * Inspects the data directory at startup. Refuses a start that would return to old data or could not save, and words the
 * server log lines on persistence and on unread files.
 */

import { accessSync, constants, existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { syncDirectory } from '../../base/files/sync-directory.js';
import type { Logger } from '../../base/logger/index.js';
import { type Config, hasLog, isDiskless, systemErrorText } from '../../config/index.js';
import { parsePeers } from '../../config/peers.js';
import { equalTo, replacedBy } from '../../consensus/compaction/end-marks.js';
import { needsPlace, placePath } from '../place/place-file.js';
import { readHead } from '../snapshot/load/head.js';

const SEGMENT = /^\d+\.log$/;

export interface Line {
  readonly level: 'notice' | 'warning';
  readonly text: string;
}

/** Must be constructed before the server writes to the log or the saved file. */
export class StoredData {
  readonly #config: Config;
  readonly #module: WebAssembly.Module;
  /** When the log was last written, in milliseconds since 1970. Undefined if absent. */
  readonly #logMs: number | undefined;
  readonly #hasSaved: boolean;
  /** Whether the saved file was written after the log. */
  readonly isSavedNewer: boolean;
  /** Whether the log is off although the one on disk may have writes that the saved file lacks. */
  readonly hasUnreadLog: boolean;

  constructor(config: Config, module: WebAssembly.Module) {
    this.#config = config;
    this.#module = module;
    const logMs = lastWritten(logDirectory(config));
    this.#logMs = logMs;
    this.#hasSaved = timeOf(savedFile(config)) !== undefined;
    const marks = this.#hasSaved && logMs !== undefined ? namesIn(join(config.dir, config.snapshotDirname)) : [];
    this.isSavedNewer =
      this.#hasSaved &&
      (logMs === undefined || marks.includes(replacedBy(config.dbfilename)) || this.#isSavedAfter(logMs));
    const isCovered = this.isSavedNewer || marks.includes(equalTo(config.dbfilename));
    this.hasUnreadLog = !hasLog(config) && logMs !== undefined && !isCovered;
  }

  /** A copy of a file has a new modification time, so the time in its header must agree. That counts whole seconds. */
  #isSavedAfter(ms: number, slackMs = 0): boolean {
    const path = savedFile(this.#config);
    if ((timeOf(path) ?? 0) <= ms) return false;
    try {
      const { ctime } = readHead(this.#module, path);
      return ctime !== undefined && Number(Buffer.from(ctime).toString()) * 1000 + slackMs > ms;
    } catch {
      // Loading it will name the damage.
      return true;
    }
  }

  /** Directory of the existing log that the server resumes. Undefined if it starts a new log or keeps none. */
  get log(): string | undefined {
    return hasLog(this.#config) && this.#logMs !== undefined ? logDirectory(this.#config) : undefined;
  }

  /** A line about stored data that is not loaded. `hasUnread`: there is a saved file that the log does not cover. */
  describeUnread(hasUnread: boolean): Line | undefined {
    return hasLog(this.#config) ? this.#unreadFile(hasUnread) : this.#unreadLog();
  }

  #unreadFile(hasUnread: boolean): Line | undefined {
    if (!hasUnread) return undefined;
    const path = savedFile(this.#config);
    if (isDiskless(this.#config)) {
      const text = `${path} is not read, since its values may be old. To add them all the same: ringshard import ${path}`;
      return { level: 'warning', text };
    }
    const isNewer = this.isSavedNewer;
    return {
      level: isNewer ? 'warning' : 'notice',
      text: `${path} is not read${isNewer ? ', although it is newer than the log' : ''}: the data is what the log says. To add what the file has: ringshard import ${path}`,
    };
  }

  #unreadLog(): Line | undefined {
    if (!this.hasUnreadLog) return undefined;
    const text = `The log in ${logDirectory(this.#config)} is not read: the server begins without data. To begin with what the log has: --appendonly yes`;
    return { level: 'notice', text };
  }

  /**
   * Throws if the server would begin without the latest writes, which a log or Redis's AOF has. With `isLogDeclined`, the
   * operator has set `appendonly no`. The server may then ignore a log, if it neither loads nor saves a file.
   */
  refuseOldData(isLogDeclined: boolean): void {
    const config = this.#config;
    const path = savedFile(config);
    const isLoaded = this.#hasSaved;
    const saved = isLoaded ? `${path} is older` : `there is no ${path}`;
    if (this.hasUnreadLog && (!isLogDeclined || isLoaded || config.save.length !== 0)) throw unreadLog(config, saved);
    const aof = this.#logMs === undefined && !isDiskless(config) ? newestAof(config) : undefined;
    if (aof === undefined || !(isLoaded || hasLog(config))) return;
    // The log's directory must not have other files, however old.
    const isInTheWay = hasLog(config) && aof.path.startsWith(logDirectory(config));
    // Redis saves in the very second of its last write, if it is stopped then.
    const isCovered = this.#isSavedAfter(aof.ms, 1000);
    if (isCovered && !isInTheWay) return;
    throw new Error(
      `${aof.path} is Redis's AOF, which ringshard cannot read${isCovered ? '' : `, and ${saved}`}. ` +
        'To keep its writes: start Redis on it, run SHUTDOWN SAVE, and start this server in a directory with only the saved file',
    );
  }
}

function unreadLog(config: Config, instead: string): Error {
  return new Error(
    `the log in ${logDirectory(config)} would not be read, and ${instead}. ` +
      'To keep its writes, start with --appendonly yes. To do without them, move that directory away',
  );
}

/**
 * Whether `ringshard cache` ignores the saved file. Unless it saves, the file would bring the same old values back at
 * every start.
 */
export function startsEmpty(config: Config, isLogDeclined: boolean, log: Logger): boolean {
  const saves = config.save.length !== 0 || [...config.shutdownOnSigterm, ...config.shutdownOnSigint].includes('save');
  if (saves || hasLog(config) || needsPlace(config, true)) return false;
  // A later start with the log would serve values that this run has replaced.
  if (!isLogDeclined && hasLogIn(logDirectory(config))) throw unreadLog(config, 'a cache would begin empty');
  const path = savedFile(config);
  if (timeOf(path) !== undefined) log.notice(`${path} is not read: a cache begins empty, unless it has save points`);
  return true;
}

/** Throws if no save could succeed: `dir` is read-only, or Node's permission model forbids writing or syncing. */
export function refuseUnsavable({ dir }: Config): void {
  try {
    accessSync(dir, constants.W_OK);
    syncDirectory(dir);
  } catch (error) {
    const cause = systemErrorText(error).replace(/\.$/, '');
    throw new Error(`no file can be saved in ${dir}: ${cause}. To serve without saving, give --save ""`);
  }
}

/**
 * Redis 6 has one file in `dir`. Later versions have several in `appenddirname`, whose names begin alike. Their manifest
 * has no data, and Redis 8 writes it after its last save.
 */
function newestAof(config: Config): { readonly path: string; readonly ms: number } | undefined {
  const { dir, appendfilename } = config;
  const directory = logDirectory(config);
  const parts = namesIn(directory).filter(
    (name) => name.startsWith(`${appendfilename}.`) && !name.endsWith('.manifest'),
  );
  return [join(dir, appendfilename), ...parts.map((name) => join(directory, name))]
    .map((path) => ({ path, ms: timeOf(path) ?? 0 }))
    .filter(({ ms }) => ms !== 0)
    .sort((a, b) => b.ms - a.ms)[0];
}

/** Describes in one sentence how data is persisted. */
export function describePersistence(config: Config): string {
  if (isDiskless(config))
    return 'data is kept in memory only, and may be forgotten when nodes fail (cluster-storage memory)';
  const ways: string[] = [];
  const { clusterEnabled, save } = config;
  if (hasLog(config)) ways.push(`in the log in ${logDirectory(config)} (appendfsync ${fsyncOf(config)})`);
  if (config.replicas !== 0) ways.push("on all nodes of this node's group");
  else if (clusterEnabled)
    ways.push(`on all nodes of the cluster (${Math.max(1, parsePeers(config.peers).length)} to begin with)`);
  if (save.length !== 0) {
    const points = save.map(([seconds, changes]) => `${seconds} s with ${changes} change${changes === 1 ? '' : 's'}`);
    ways.push(`in ${savedFile(config)}, saved after ${points.join(', ')}, and when the server ends`);
  }
  if (ways.length !== 0) return `data is kept ${ways.join('; ')}`;
  return "data is kept in memory only, and gone when the server ends (see 'save' and 'appendonly')";
}

/** Resolves `appendfsync auto`: `always` for a node with peers or a place, otherwise `everysec`. */
export function fsyncOf({ appendfsync, clusterEnabled, peers, replicas }: Config): 'always' | 'everysec' | 'no' {
  if (appendfsync !== 'auto') return appendfsync;
  return clusterEnabled && (replicas !== 0 || parsePeers(peers).length > 1) ? 'always' : 'everysec';
}

function savedFile({ dir, dbfilename }: Config): string {
  return join(dir, dbfilename);
}

function logDirectory({ dir, appenddirname }: Config): string {
  return join(dir, appenddirname);
}

/** A node without a disk would never use such files, and a later start with a disk would serve their old values. */
export function refuseStoredCluster(config: Config): void {
  const found = hasLogIn(logDirectory(config)) ? logDirectory(config) : placePath(config);
  if (!existsSync(found)) return;
  throw new Error(
    `${found} is from a server with a disk, and cluster-storage memory would ignore it: move it away, or choose another dir. ` +
      "To keep its keys, run 'ringshard backup' on that server first",
  );
}

export function hasLogIn(directory: string): boolean {
  return lastWritten(directory) !== undefined;
}

function lastWritten(directory: string): number | undefined {
  const times = namesIn(directory)
    .filter((name) => SEGMENT.test(name))
    .map((name) => timeOf(join(directory, name)) ?? 0);
  return times.length === 0 ? undefined : Math.max(...times);
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

function timeOf(path: string): number | undefined {
  const stat = statSync(path, { throwIfNoEntry: false });
  return stat?.isFile() === true ? stat.mtimeMs : undefined;
}

/** Inspects the data directory at startup, and words the server log lines on persistence and on unread files. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type Config, hasLog, isDiskless } from '../../config/index.js';
import { parsePeers } from '../../config/peers.js';
import { placePath } from '../place/place-file.js';

const SEGMENT = /^\d+\.log$/;

export interface Line {
  readonly level: 'notice' | 'warning';
  readonly text: string;
}

/** Must be constructed before the server writes to the log or the saved file. */
export class StoredData {
  readonly #config: Config;
  /** Modification times of the log and the saved file, in milliseconds since 1970. Undefined if absent. */
  readonly #logMs: number | undefined;
  readonly #savedMs: number | undefined;

  constructor(config: Config) {
    this.#config = config;
    this.#logMs = lastWritten(logDirectory(config));
    this.#savedMs = timeOf(savedFile(config));
  }

  /** Directory of the existing log that the server resumes. Undefined if it starts a new log or keeps none. */
  get log(): string | undefined {
    return hasLog(this.#config) && this.#logMs !== undefined ? logDirectory(this.#config) : undefined;
  }

  /** Whether the saved file was written after the log. */
  get isSavedNewer(): boolean {
    return (this.#savedMs ?? 0) > (this.#logMs ?? 0);
  }

  /** Whether the log is off although the one on disk is newer than the saved file. */
  get hasUnreadLog(): boolean {
    return !hasLog(this.#config) && this.#logMs !== undefined && this.#logMs > (this.#savedMs ?? 0);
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
    const path = savedFile(this.#config);
    const data =
      this.#savedMs === undefined ? `there is no ${path}: the server begins without data` : `${path} is older`;
    return {
      level: 'warning',
      text: `The log in ${logDirectory(this.#config)} is not read, and ${data}. To begin with what the log has: --appendonly yes`,
    };
  }
}

/**
 * Warnings for a server that is about to start with old data. `hasChosenSaving`: its operator has set `save`, and so
 * expects of the saved file what Redis would do.
 */
export function warningsOnFiles(config: Config, hasChosenSaving: boolean): string[] {
  const warnings: string[] = [];
  const path = savedFile(config);
  const savedMs = timeOf(path);
  const aof = newestAof(config);
  if (aof !== undefined && aof.ms > (savedMs ?? 0) && !hasLogIn(logDirectory(config))) {
    warnings.push(
      `${aof.path} is Redis's AOF, which is not read, and ${savedMs === undefined ? `there is no ${path}` : `${path} is older`}. ` +
        'To keep its writes: start Redis on it, run SHUTDOWN SAVE, and start this server in a directory with only the saved file',
    );
  }
  if (savedMs !== undefined && !hasLog(config) && config.save.length === 0 && !hasChosenSaving) {
    warnings.push(
      `${path} is loaded at every start, but nothing is saved: a restart loses the later writes, and brings deleted keys ` +
        "back. Set 'appendonly yes' or 'save' to keep the data, or remove the file to start empty",
    );
  }
  return warnings;
}

/** Redis 6 has one file in `dir`. Later versions have several in `appenddirname`, whose names begin alike. */
function newestAof(config: Config): { readonly path: string; readonly ms: number } | undefined {
  const { dir, appendfilename } = config;
  const directory = logDirectory(config);
  const parts = namesIn(directory).filter((name) => name.startsWith(`${appendfilename}.`));
  return [join(dir, appendfilename), ...parts.map((name) => join(directory, name))]
    .map((path) => ({ path, ms: timeOf(path) ?? 0 }))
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

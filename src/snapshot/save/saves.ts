/**
 * The server's saves: SAVE, BGSAVE, and those that save points ask for; what is told of them. One at a time; the last good
 * file stays until the next one is whole.
 */
import type { SaveProgress, Saving } from '../../acceptor/persistence.js';
import { SnapshotError, type SnapshotFile } from '../file.js';
import type { Progress } from './messages.js';

/** How often a save is tried that was given up because keys were changed too fast, or a shard failed. */
const ATTEMPTS = 3;
/** After a failure, save points wait so long before they try again. */
const RETRY_MS = 5000;

export interface SavesOptions {
  /** Writes the file; `path` and what it says of itself are known there. */
  readonly write: (onProgress: (progress: Progress) => void, signal: AbortSignal) => Promise<SnapshotFile>;
  /** Changes of data since the start. */
  readonly changes: () => number;
  readonly keys: () => number;
  /** Most bytes that snapshots have taken beside the data, and what the present one takes. */
  readonly extraBytes: () => { readonly peak: number; readonly now: number };
  /** Seconds and changes after which it is saved. */
  readonly points: () => readonly (readonly [seconds: number, changes: number])[];
  readonly log: {
    notice(message: string, fields?: Readonly<Record<string, unknown>>): void;
    warning(message: string, fields?: Readonly<Record<string, unknown>>): void;
  };
  /** Milliseconds since 1970. */
  readonly now: () => number;
  /** Told when it has become known whether saving works. */
  readonly onStatus: (isOk: boolean) => void;
}

interface Current {
  readonly since: number;
  readonly keysInAll: number;
  keys: number;
  readonly abort: AbortController;
  readonly ended: Promise<unknown>;
}

export class Saves implements Saving {
  readonly #options: SavesOptions;
  #current: Current | undefined;
  #changesSaved: number;
  #lastAttempt = 0;
  #emptied: Promise<void> = Promise.resolve();
  /** The server saves for the last time. */
  #isLast = false;
  /** When the last good one was begun, in milliseconds since 1970; before there is any, when the server was started. */
  lastSave: number;
  isOk = true;
  /** How long the last one took, in milliseconds; undefined before there is any. */
  lastMs: number | undefined;
  lastExtraBytes = 0;
  /** Good ones since the start. */
  count = 0;

  constructor(options: SavesOptions) {
    this.#options = options;
    this.lastSave = options.now();
    this.#changesSaved = options.changes();
  }

  get isSaving(): boolean {
    return this.#current !== undefined;
  }

  /** Changes that the last good file does not have. */
  get unsaved(): number {
    return this.#options.changes() - this.#changesSaved;
  }

  /** The save that is under way. */
  get progress(): SaveProgress {
    const { now, extraBytes } = this.#options;
    if (this.#current === undefined) return { ms: -1, keys: 0, keysInAll: 0, extraBytes: 0 };
    const { since, keys, keysInAll } = this.#current;
    return { ms: now() - since, keys, keysInAll, extraBytes: extraBytes().now };
  }

  /** Saves; there must be no other save under way. Rejects with the reason if it can't be done. */
  save(): Promise<SnapshotFile> {
    if (this.#current !== undefined) throw new Error('a save is under way already');
    const { now, keys } = this.#options;
    const abort = new AbortController();
    const saved = this.#save(abort.signal);
    this.#current = { since: now(), keysInAll: keys(), keys: 0, abort, ended: saved.catch(() => {}) };
    return saved;
  }

  async #save(signal: AbortSignal): Promise<SnapshotFile> {
    const { now, changes, log } = this.#options;
    await Promise.resolve();
    const since = now();
    this.#lastAttempt = since;
    try {
      for (let attempt = 1; ; attempt++) {
        const changesBefore = changes();
        try {
          const file = await this.#write(signal);
          this.#changesSaved = changesBefore;
          this.lastSave = now();
          this.count++;
          this.#end(true, since);
          log.notice('DB saved on disk', { keys: file.keys, bytes: file.bytes, ms: Math.round(file.ms) });
          return file;
        } catch (error) {
          const mayRetry = error instanceof SnapshotError && (error.code === 'memory' || error.code === 'lost');
          if (!mayRetry || attempt === ATTEMPTS) throw error;
          log.warning(`The save is begun again: ${error.message}`);
        }
      }
    } catch (error) {
      const isStopped = error instanceof SnapshotError && error.code === 'stopped';
      this.#end(isStopped && this.isOk, since);
      log.warning(`The data was not saved, the last file stays in force: ${(error as Error).message}`);
      throw error;
    }
  }

  #write(signal: AbortSignal): Promise<SnapshotFile> {
    return this.#options.write(({ keys }) => {
      if (this.#current !== undefined) this.#current.keys = keys;
    }, signal);
  }

  #end(isOk: boolean, since: number): void {
    const { now, extraBytes, onStatus } = this.#options;
    this.#current = undefined;
    this.lastMs = now() - since;
    this.lastExtraBytes = extraBytes().peak;
    this.isOk = isOk;
    onStatus(isOk);
  }

  /** Saves if a save point says so. To be called now and then. */
  review(): void {
    if (this.#current !== undefined) return;
    const { points, now, log } = this.#options;
    const { unsaved } = this;
    if (unsaved === 0 || (!this.isOk && now() - this.#lastAttempt < RETRY_MS)) return;
    const elapsed = (now() - this.lastSave) / 1000;
    const point = points().find(([seconds, changes]) => unsaved >= changes && elapsed > seconds);
    if (point === undefined) return;
    log.notice(`${point[1]} changes in ${point[0]} seconds. Saving...`);
    this.save().catch(() => {});
  }

  /**
   * All data was given up by a client. If there are save points, the file must not bring it back after a crash: settles when
   * there is one without it, or when that can't be written.
   */
  emptied(): Promise<void> {
    if (this.#options.points().length === 0) return Promise.resolve();
    this.#emptied = this.#emptied.then(async () => {
      // It may have begun before.
      while (this.#current !== undefined && !this.#isLast) {
        this.abort();
        await this.#current.ended;
      }
      // The last one of all has it too.
      if (!this.#isLast) await this.save().catch(() => {});
    });
    return this.#emptied;
  }

  /** Gives up the save that is under way; whether there was one. */
  abort(): boolean {
    this.#current?.abort.abort();
    return this.#current !== undefined;
  }

  /** The server ends: saves what there is now, in place of a save that is under way. Rejects if that can't be done. */
  async saveLast(): Promise<void> {
    this.#isLast = true;
    try {
      await this.stop();
      await this.save();
    } finally {
      this.#isLast = false;
    }
  }

  /** Resolves when no save is under way any more. */
  async stop(): Promise<void> {
    while (this.#current !== undefined) {
      this.abort();
      await this.#current.ended;
    }
  }
}

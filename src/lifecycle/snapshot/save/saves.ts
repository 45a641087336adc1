/**
 * Schedules saves (SAVE, BGSAVE and save points) and keeps their statistics. One save runs at a time. The last good
 * file stays until the next one is complete.
 */
import type { SaveProgress, Saving } from '../../../acceptor/persistence.js';
import { SnapshotError, type SnapshotFile } from '../file.js';
import type { Progress } from './messages.js';

/** Attempts per save if it fails because keys changed too fast or a shard failed. */
const ATTEMPTS = 3;
/** Delay before a save point triggers again after a failure. */
const RETRY_MS = 5000;

export interface SavesOptions {
  /** Writes the file. The callback chooses the path and the aux fields. */
  readonly write: (onProgress: (progress: Progress) => void, signal: AbortSignal) => Promise<SnapshotFile>;
  /** Number of writes since startup. */
  readonly changes: () => number;
  readonly keys: () => number;
  /** Extra memory used by the latest snapshot: at its peak, and now. */
  readonly extraBytes: () => { readonly peak: number; readonly now: number };
  /** The save points (option `save`). */
  readonly points: () => readonly (readonly [seconds: number, changes: number])[];
  /** Whether a log has the writes, and so makes a flush durable. */
  readonly hasLog: () => boolean;
  readonly log: {
    notice(message: string, fields?: Readonly<Record<string, unknown>>): void;
    warning(message: string, fields?: Readonly<Record<string, unknown>>): void;
  };
  /** Milliseconds since 1970. */
  readonly now: () => number;
  /** Called with the outcome of each save. */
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
  #flushSaved: Promise<void> = Promise.resolve();
  /** The calls of `replacing` that have not ended. */
  #replacements = 0;
  /** True during the final save at shutdown. */
  #isLast = false;
  /** When the last successful save finished, in milliseconds since 1970. Initially the server's start time. */
  lastSave: number;
  isOk = true;
  /** Duration of the last save. Undefined before the first. */
  lastMs: number | undefined;
  lastExtraBytes = 0;
  /** Number of successful saves. */
  count = 0;

  constructor(options: SavesOptions) {
    this.#options = options;
    this.lastSave = options.now();
    this.#changesSaved = options.changes();
  }

  get isSaving(): boolean {
    return this.#current !== undefined;
  }

  /** Number of writes since the last successful save. */
  get unsaved(): number {
    return this.#options.changes() - this.#changesSaved;
  }

  get progress(): SaveProgress {
    const { now, extraBytes } = this.#options;
    if (this.#current === undefined) return { ms: -1, keys: 0, keysInAll: 0, extraBytes: 0 };
    const { since, keys, keysInAll } = this.#current;
    return { ms: now() - since, keys, keysInAll, extraBytes: extraBytes().now };
  }

  /** Starts a save. No other save may be running. */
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
      log.warning(`The data was not saved, the last file stays in force: ${(error as Error).message}`, {
        action: "check free space and permissions in 'dir', and free memory; then BGSAVE",
      });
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

  /** Starts a save if a save point is due. Call periodically. */
  review(): void {
    if (this.#current !== undefined || this.#replacements !== 0) return;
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
   * Called after a client has flushed all data. If there are save points, saves at once so that a crash cannot bring
   * the data back. Resolves when that save has succeeded or failed.
   */
  afterFlush(): Promise<void> {
    const { points, hasLog } = this.#options;
    if (points().length === 0 || hasLog() || this.#replacements !== 0) return Promise.resolve();
    this.#flushSaved = this.#flushSaved.then(async () => {
      // A running save may have started before the flush.
      while (this.#current !== undefined && !this.#isLast) {
        this.abort();
        await this.#current.ended;
      }
      // The final save at shutdown covers the flush.
      if (!this.#isLast) await this.save().catch(() => {});
    });
    return this.#flushSaved;
  }

  /**
   * Runs `replace`, a flush and the writes that fill the server again, with no save in between. Without a log, a crash
   * therefore leaves the old data or the new.
   */
  async replacing(replace: () => Promise<void>): Promise<void> {
    this.#replacements++;
    try {
      // A save that has begun may not have taken its snapshot yet.
      while (this.#current !== undefined) await this.#current.ended;
      await replace();
    } finally {
      this.#replacements--;
      await this.afterFlush();
    }
  }

  /** Aborts the running save. Returns whether there was one. */
  abort(): boolean {
    this.#current?.abort.abort();
    return this.#current !== undefined;
  }

  /** For shutdown: aborts any running save and saves the current data. Rejects on failure. */
  async saveLast(): Promise<void> {
    this.#isLast = true;
    try {
      await this.stop();
      await this.save();
    } finally {
      this.#isLast = false;
    }
  }

  /** Aborts any running save and waits for it to end. */
  async stop(): Promise<void> {
    while (this.#current !== undefined) {
      this.abort();
      await this.#current.ended;
    }
  }
}

/** Decides when to take a snapshot, and compacts the log afterwards. */
import type { SnapshotStatus } from '../../message/consensus.js';
import type { SnapshotMeta } from '../../raft/entry.js';
import type { Jobs } from './jobs.js';
import { type CompactionParts, note, type SnapshotLimits, type SnapshotSettings, warn } from './parts.js';
import { type SnapshotStore, TAKEN } from './snapshot-store.js';

/** After a failure, wait RETRY_MS or RETRY_TIMES the duration of the attempt, whichever is longer. */
const RETRY_MS = 10_000;
const RETRY_TIMES = 10;
/** The threshold is multiplied by this during a transfer, which a new snapshot would restart. */
const SENDING_FACTOR = 4;

/** Gets undefined on success, or a client error reply. */
export type TakenAnswer = (error: string | undefined) => void;

export class Taking {
  readonly #settings: SnapshotSettings;
  readonly #parts: CompactionParts;
  readonly #store: SnapshotStore;
  readonly #jobs: Jobs;
  /** The applier's count of bytes at the last snapshot. */
  #bytesBefore = 0;
  #bytesAtCut = 0;
  /** Undefined between attempts. */
  #begunAt: number | undefined;
  #retryAt = Number.NEGATIVE_INFINITY;
  #waiting: TakenAnswer[] = [];
  limits: SnapshotLimits;
  /** Take a snapshot regardless of the log's size. */
  isWanted = false;
  /** When the last snapshot completed, in Unix milliseconds, and the error of the last attempt. */
  takenMs = 0;
  error = '';
  #taken = 0;
  #failures = 0;
  #lastMs = -1;

  constructor(settings: SnapshotSettings, parts: CompactionParts, store: SnapshotStore, jobs: Jobs) {
    this.#settings = settings;
    this.limits = settings;
    this.#parts = parts;
    this.#store = store;
    this.#jobs = jobs;
  }

  get counts(): Pick<SnapshotStatus, 'taken' | 'failures' | 'lastMs' | 'runningMs'> {
    const runningMs = this.#begunAt === undefined ? -1 : this.#parts.monotonic() - this.#begunAt;
    return { taken: this.#taken, failures: this.#failures, lastMs: this.#lastMs, runningMs };
  }

  /** Takes a snapshot as soon as possible. */
  take(done: TakenAnswer): void {
    this.#waiting.push(done);
    this.isWanted = true;
    this.#retryAt = Number.NEGATIVE_INFINITY;
  }

  /** A snapshot has been loaded: measure the log's growth from here. */
  restored(): void {
    this.#bytesBefore = this.#parts.applier.bytes;
  }

  /** `isSending`: the latest snapshot is being transferred to a peer. */
  work(now: number, isSending: boolean): void {
    if (!this.#jobs.isFree || !this.#isDue(now, isSending)) return;
    this.#begunAt = now;
    if (this.#store.at(this.#parts.applier.index) !== undefined) {
      // Nothing has been applied since the last snapshot.
      this.#ended('');
      return;
    }
    if (!this.#hasSpace()) {
      this.#ended('there is no room for it on the disk');
      return;
    }
    this.#bytesAtCut = this.#parts.applier.bytes;
    this.#jobs.snapshot(this.#store.pathOf(TAKEN), (meta, _, error) => {
      if (meta === undefined || error !== '') this.#ended(error);
      else this.#keep(meta);
    });
  }

  /** Assumes the size of the last snapshot. A doomed attempt would use up the disk space that the log needs. */
  #hasSpace(): boolean {
    try {
      return this.#parts.disk.freeBytes() >= (this.#store.snapshots[0]?.bytes ?? 0);
    } catch {
      return true;
    }
  }

  #isDue(now: number, isSending: boolean): boolean {
    const { applier, log, isRecovered } = this.#parts;
    const isPossible = this.#jobs.genesis !== undefined && log.failure === undefined && isRecovered();
    if (!isPossible || now < this.#retryAt) return false;
    if (this.isWanted) return true;
    const { minBytes, percentage } = this.limits;
    if (percentage === 0) return false;
    const least = Math.max(minBytes, ((this.#store.snapshots[0]?.bytes ?? 0) * percentage) / 100);
    return applier.bytes - this.#bytesBefore >= least * (isSending ? SENDING_FACTOR : 1);
  }

  /** Registers a completed snapshot, records it in the log, and compacts. */
  #keep(meta: SnapshotMeta): void {
    const { log } = this.#parts;
    // A snapshot from the leader may have superseded it meanwhile.
    if (log.term(meta.index) !== meta.term || meta.index < log.snapshot.index) {
      this.#ended('');
      return;
    }
    try {
      this.#store.keep(TAKEN, meta.index, meta.term);
    } catch (error) {
      this.#ended((error as Error).message);
      return;
    }
    this.#bytesBefore = this.#bytesAtCut;
    // Do not start another snapshot while the log records this one.
    this.isWanted = false;
    log.mark(meta, (failure) => {
      if (failure === undefined) this.#shorten(meta);
      this.#ended(failure?.message ?? '');
    });
  }

  /** Keeps two snapshots, and the log from the older one on. */
  #shorten(newest: SnapshotMeta): void {
    const { log } = this.#parts;
    try {
      const before = this.#store.snapshots.find(({ index }) => index < newest.index);
      this.#store.retain(({ index }) => index >= (before?.index ?? 0));
      log.compact(before?.index ?? 0, this.#settings.keepBytes);
    } catch (error) {
      warn(this.#parts, 'an old image can not be removed', {
        error: (error as Error).message,
        action: "check the permissions of 'snapshotdir'",
      });
    }
  }

  #ended(error: string): void {
    this.error = error;
    this.isWanted = false;
    const now = this.#parts.monotonic();
    this.#lastMs = now - (this.#begunAt ?? now);
    this.#begunAt = undefined;
    this.#failures = error === '' ? 0 : this.#failures + 1;
    if (error === '') {
      this.#taken++;
      this.takenMs = this.#parts.now();
      const [newest] = this.#store.snapshots;
      const fields = { index: newest?.index ?? 0, bytes: newest?.bytes ?? 0, log: this.#parts.log.sizeBytes };
      note(this.#parts, 'an image was taken', fields);
    } else {
      this.#retryAt = now + Math.max(RETRY_MS, this.#lastMs * RETRY_TIMES);
      warn(this.#parts, 'no image could be taken: the log stays as it is', {
        error,
        action: "check free space and permissions in 'snapshotdir', and free memory; the server tries again",
      });
    }
    for (const done of this.#waiting.splice(0)) done(error === '' ? undefined : `ERR ${error}`);
  }
}

/**
 * Completes a log that was switched on at run time. The log has every change since then. Once a snapshot covers the
 * earlier data, it replaces the old files in its directory (log/successor.ts).
 */

import type { Compaction } from './compaction/compaction.js';
import type { DiskLog } from './log/disk-log.js';
import { type SuccessorDisk, succeed } from './log/successor.js';

/** Directories of the log and of its snapshots. */
export type Successors = readonly [log: SuccessorDisk, snapshotDisk: SuccessorDisk];

export interface SuccessionParts {
  readonly successors: Successors;
  readonly log: DiskLog;
  readonly compaction: Compaction;
}

export class Succession {
  readonly #parts: SuccessionParts;
  /** The pending callback, if any. It gets undefined on success, or the error. */
  #done: ((error: string | undefined) => void) | undefined;

  constructor(parts: SuccessionParts) {
    this.#parts = parts;
  }

  begin(done: (error: string | undefined) => void): void {
    const { log, compaction } = this.#parts;
    this.#done = done;
    if (log.failure !== undefined) {
      this.end(log.failure.message);
      return;
    }
    compaction.take((error) => {
      if (error === undefined) log.flush((failure) => this.#settle(failure));
      else this.end(error.replace(/^[A-Z]+ /, ''));
    });
  }

  #settle(failure: Error | undefined): void {
    if (this.#done === undefined) return;
    try {
      if (failure !== undefined) throw failure;
      succeed(...this.#parts.successors);
      this.end();
    } catch (error) {
      this.end((error as Error).message);
    }
  }

  /** Reports the outcome, at most once. `error`: the snapshot or the log has failed. */
  end(error?: string): void {
    this.#done?.(error);
    this.#done = undefined;
  }
}

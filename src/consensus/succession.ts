/**
 * How a server begins to keep a log while it runs. What it does is in the log from its first entry on; once there is a snapshot of
 * what it had before, the log is whole and takes the place of what lay in its directory (log/successor.ts).
 */

import type { Compaction } from './compaction/compaction.js';
import type { DiskLog } from './log/disk-log.js';
import { type SuccessorDisk, succeed } from './log/successor.js';

/** Directories of the log and of its snapshots. */
export type Successors = readonly [log: SuccessorDisk, images: SuccessorDisk];

export interface SuccessionParts {
  readonly successors: Successors;
  readonly log: DiskLog;
  readonly snapshots: Compaction;
}

export class Succession {
  readonly #parts: SuccessionParts;
  /** Gets undefined when all is done, else why it can't be. Undefined: it was told. */
  #done: ((error: string | undefined) => void) | undefined;

  constructor(parts: SuccessionParts) {
    this.#parts = parts;
  }

  begin(done: (error: string | undefined) => void): void {
    const { log, snapshots } = this.#parts;
    this.#done = done;
    if (log.failure !== undefined) {
      this.end(log.failure.message);
      return;
    }
    snapshots.take((error) => {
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

  /** With an error: there will be no snapshot, or the log can't be written. */
  end(error?: string): void {
    this.#done?.(error);
    this.#done = undefined;
  }
}

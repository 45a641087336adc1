/**
 * How fast a node makes use of a snapshot that another one has sent it: as fast as it can, since nobody is served here yet. But if that
 * one runs on the same machine, its clients would feel it: then half as fast as it was sent, which takes about as much time of
 * the processors as receiving it did.
 *
 *   snapshot received ─► loaded ─► the log behind it, at the same pace, and then faster and faster since the log goes on
 */
import type { Applier } from '../apply/applier.js';

/** The pace at which the log is run doubles in this time, in milliseconds. */
const DOUBLE_MS = 10_000;
/** What was not used is not saved up for longer than this, in milliseconds. */
const SAVED_MS = 5;
/** However slowly it was sent: the connection may have been gone in between. In bytes a millisecond. */
const LEAST_PACE = 4 * 1024;

export interface CatchingUpOptions {
  readonly applier: Pick<Applier, 'budget'>;
  /** This node has all that it needs to serve. */
  readonly isOver: () => boolean;
}

export class CatchingUp {
  readonly #options: CatchingUpOptions;
  /** When the first piece of a snapshot came, if from this machine; when the log could be run behind it. */
  #begunAt: number | undefined;
  #restoredAt: number | undefined;
  #at = 0;
  /** Bytes in a millisecond; 0: as fast as it can. */
  #pace = 0;

  constructor(options: CatchingUpOptions) {
    this.#options = options;
  }

  /** The first piece of a snapshot has come. */
  begin(now: number, isFromHere: boolean): void {
    this.#begunAt = isFromHere ? now : undefined;
  }

  /** All of it has; returns how fast it should be loaded, in bytes a second, or 0. */
  received(now: number, bytes: number): number {
    const begunAt = this.#begunAt;
    this.#pace = begunAt === undefined ? 0 : Math.max(LEAST_PACE, bytes / Math.max(1, now - begunAt) / 2);
    return this.#pace * 1000;
  }

  /** The shards have got their data, from whatever snapshot. */
  restored(now: number): void {
    if (this.#pace === 0) return;
    this.#restoredAt = now;
    this.#at = now;
    this.#options.applier.budget = 0;
  }

  /** To be called at least every few milliseconds. */
  work(now: number): void {
    if (this.#restoredAt === undefined) return;
    const { applier, isOver } = this.#options;
    if (isOver()) {
      this.#restoredAt = undefined;
      this.#pace = 0;
      applier.budget = Number.POSITIVE_INFINITY;
      return;
    }
    const pace = this.#pace * 2 ** ((now - this.#restoredAt) / DOUBLE_MS);
    applier.budget = Math.min(applier.budget + (now - this.#at) * pace, SAVED_MS * pace);
    this.#at = now;
  }
}

/**
 * Throttles catching up after a received snapshot. Normally there is no limit, because this node serves no clients
 * yet. If the sender shares this machine its clients would suffer, so the rate is then half that of the transfer,
 * which uses about as much CPU as receiving did.
 *
 *   snapshot received ─► loaded ─► later entries applied at the same rate, then ever faster as the log keeps growing
 */
import type { Applier } from '../apply/applier.js';

/** The apply rate doubles in this time. */
const DOUBLE_MS = 10_000;
/** Unused budget accumulates for at most this long. */
const BURST_MS = 5;
/** Minimum rate in bytes per millisecond. A transfer may look slow only because it was interrupted. */
const MIN_PACE = 4 * 1024;

export interface CatchingUpOptions {
  readonly applier: Pick<Applier, 'budget'>;
  /** Whether this node has caught up. */
  readonly isOver: () => boolean;
}

export class CatchingUp {
  readonly #options: CatchingUpOptions;
  /** When the first chunk arrived (only if from this machine), and when loading finished. */
  #begunAt: number | undefined;
  #restoredAt: number | undefined;
  #at = 0;
  /** Bytes per millisecond; 0: unlimited. */
  #pace = 0;

  constructor(options: CatchingUpOptions) {
    this.#options = options;
  }

  /** Call when the first chunk of a snapshot arrives. */
  begin(now: number, isFromHere: boolean): void {
    this.#begunAt = isFromHere ? now : undefined;
  }

  /** Call when the snapshot is complete. Returns the rate limit for loading it, in bytes per second, or 0. */
  received(now: number, bytes: number): number {
    const begunAt = this.#begunAt;
    this.#pace = begunAt === undefined ? 0 : Math.max(MIN_PACE, bytes / Math.max(1, now - begunAt) / 2);
    return this.#pace * 1000;
  }

  /** Call when the shards have loaded any snapshot. */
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
    applier.budget = Math.min(applier.budget + (now - this.#at) * pace, BURST_MS * pace);
    this.#at = now;
  }
}

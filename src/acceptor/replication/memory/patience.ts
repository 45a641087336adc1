/**
 * Decides whether writers wait for memory to be freed, or are refused. Waiting does not help if nobody evicts, as on a
 * follower with a lower limit than its leader. So a wait ends when memory use has stopped falling: writers then go on
 * within the slack of a limit, and are refused beyond it.
 */

import type { LiveConfig } from '../../../config/index.js';

/** Within the slack, writers wait for eviction or a snapshot only if memory use has fallen within this time. */
const PATIENCE_MS = 2000;

export interface PatienceOptions {
  readonly config: LiveConfig;
  readonly leads: () => boolean;
  /** Monotonic milliseconds. */
  readonly elapsed: () => number;
}

export class Patience {
  readonly #config: LiveConfig;
  readonly #near: Progress;
  readonly #far: Progress;

  constructor(options: PatienceOptions) {
    this.#config = options.config;
    this.#near = new Progress(options);
    this.#far = new Progress(options);
  }

  /** Takes the bytes beyond the point from which writers should wait, and those beyond the slack. */
  judge(excess: number, beyondSlack: number): 'go' | 'wait' | 'refuse' {
    const near = this.#near.stalledMs(excess);
    const far = this.#far.stalledMs(beyondSlack);
    // An eviction is a write, and may take as long as any other.
    if (beyondSlack > 0) return far < PATIENCE_MS + this.#config.current.clusterWriteTimeout ? 'wait' : 'refuse';
    return excess > 0 && near < PATIENCE_MS ? 'wait' : 'go';
  }
}

class Progress {
  readonly #options: PatienceOptions;
  /** The excess that the next call compares with. */
  #excess = 0;
  #beganAt = 0;
  #fellAt = 0;
  #led = false;

  constructor(options: PatienceOptions) {
    this.#options = options;
  }

  /** The time since `excess` became positive or last fell. A change of this node's role starts it again. */
  stalledMs(excess: number): number {
    const before = this.#excess;
    this.#excess = excess;
    if (excess <= 0) return 0;
    const now = this.#options.elapsed();
    const leads = this.#options.leads();
    const begins = before <= 0 || leads !== this.#led;
    this.#led = leads;
    if (begins) this.#beganAt = now;
    if (begins || excess < before) this.#fellAt = now;
    // On a follower the excess goes up and down with the leader's evictions. So once the writes that were in flight have
    // arrived, only a new low counts as progress.
    else if (!leads && now - this.#beganAt >= PATIENCE_MS) this.#excess = before;
    return now - this.#fellAt;
  }
}

/**
 * Compacts the log of a group that has given many bins away. Its snapshot still has their keys, so a restart or a new
 * guest would need the memory for all of them.
 */

import type { Environment } from '../../acceptor/environment.js';
import { SLOT_BINS } from '../../engine/layout/bins.js';
import type { ConsensusStatus } from '../../rings/messages/consensus.js';
import { binsOf } from './protocol/map.js';
import type { GroupState } from './protocol/state.js';
import type { ReplicaParts } from './replica.js';

/** A snapshot is due when at most this part of the slots is left. */
const LEFT_PART = 0.75;
/** The time for the deletion of the keys, and for the next move to begin. */
const CALM_MS = 10_000;

export class Shrinkage {
  readonly #parts: Environment & ReplicaParts;
  #state: GroupState | undefined;
  /** The number of bins of database 0, now and at most since the last snapshot that was taken for this reason. */
  #bins = 0;
  #most = 0;
  #dueAt = Number.POSITIVE_INFINITY;

  constructor(parts: Environment & ReplicaParts) {
    this.#parts = parts;
  }

  /** Called with each state, also while the log is replayed. */
  note(state: GroupState | undefined): void {
    if (state === this.#state) return;
    this.#state = state;
    this.#bins = state === undefined ? 0 : binsOf(state.map, state.id).filter((bin) => bin < SLOT_BINS).length;
    this.#most = state === undefined ? 0 : Math.max(this.#most, this.#bins);
    const isDue = this.#bins !== 0 && this.#bins <= LEFT_PART * this.#most && state?.outgoing === undefined;
    this.#dueAt = isDue ? this.#parts.elapsed() + CALM_MS : Number.POSITIVE_INFINITY;
  }

  /** Called periodically, once the log is recovered. */
  review({ logBytes, snapshots }: ConsensusStatus): void {
    const { elapsed, config, replication } = this.#parts;
    if (elapsed() < this.#dueAt) return;
    this.#dueAt = Number.POSITIVE_INFINITY;
    const { autoAofRewriteMinSize: minBytes, autoAofRewritePercentage: percentage } = config.current;
    if (percentage === 0 || logBytes + snapshots.bytes < minBytes) return;
    this.#most = this.#bins;
    void replication()?.snapshot();
  }
}

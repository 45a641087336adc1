/**
 * Decides when a node may serve, after a start or a snapshot load: once its shards have applied the log up to a new read
 * index (read/freshness.ts). They then have every write that the node has ever acknowledged.
 */
import { LOWEST_LEVEL } from '../config/commands/levels.js';
import type { DriverSettings, LogParts } from './driver-parts.js';

/** A node whose applier is never idle counts as caught up when it exceeds the staleness bound by at most this. */
const LAG_MS = 2000;

export class Recovery {
  readonly #settings: DriverSettings;
  readonly #parts: LogParts;
  #hasExplained = false;
  isComplete = false;

  constructor(settings: DriverSettings, parts: LogParts) {
    this.#settings = settings;
    this.#parts = parts;
  }

  /** Completes the recovery if the shards have caught up. Call in every round. */
  review(): void {
    if (!this.isComplete && !this.#parts.applier.isBehind) this.#tryToComplete();
  }

  /** Like `review`, for a steady stream of entries for the main thread, under which no round finds the applier idle. */
  reviewBetweenEntries(now: number): void {
    const lagMs = now - this.#parts.freshness.since;
    if (!this.isComplete && lagMs <= this.#settings.stalenessMs + LAG_MS) this.#tryToComplete();
  }

  #tryToComplete(): void {
    const { applier, origins, freshness, outage, own, proposer, shards, clock, now, post } = this.#parts;
    if (applier.genesis === undefined || freshness.since === Number.NEGATIVE_INFINITY) return;
    if (!shards.every((shard) => shard.isDone)) return;
    // The feature level rises first, so that an upgraded single node has its new commands from the first request on.
    if (!outage.isOn && proposer.raiseLevel()) return;
    if (applier.level < LOWEST_LEVEL) {
      this.#explainWait();
      return;
    }
    if (own.boot === 0n) own.boot = origins.nextBoot(this.#settings.id, now());
    this.isComplete = true;
    clock.startPublishing();
    post({ type: 'recovered', index: applier.index });
  }

  /** A leader of this release raises the level at once, if it can write its log. One of 0.5.0 waits for all members. */
  #explainWait(): void {
    if (this.#hasExplained) return;
    this.#hasExplained = true;
    const action = 'if that lasts, make this node the leader, or remove the members that are gone';
    const message = `this node serves once the leader has raised the feature level to ${LOWEST_LEVEL}`;
    this.#parts.post({ type: 'log', level: 'notice', message, fields: { from: this.#parts.applier.level, action } });
  }
}

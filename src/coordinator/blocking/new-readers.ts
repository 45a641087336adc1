/**
 * The XREADs with BLOCK and `$` that have not had their first attempt. `$` stands for the stream's last ID at that
 * attempt, so a reader never gets the entry of a write that has overtaken it. Therefore these wait for the readers that
 * have arrived before them:
 *
 *   writes to a waited key         they become calls, and are queued behind the readers (blocking.ts)
 *   transactions and scripts       they get no turn until then (transactions/scheduler/units.ts)
 */
import type { Call } from './call.js';

export class NewReaders {
  /** `LockScheduler.rounds` when each arrived, oldest first. */
  readonly #arrivals = new Map<Call, number>();
  /** Set while some are not queued yet, because they wait for a read index. Resolves when they are. */
  queued: Promise<void> | undefined;

  get isEmpty(): boolean {
    return this.#arrivals.size === 0;
  }

  /** Whether one may have arrived before a request that came when `LockScheduler.rounds` was `arrival`. */
  hasAnyBefore(arrival: number): boolean {
    return !this.isEmpty && (this.#arrivals.values().next().value as number) <= arrival;
  }

  add(call: Call, arrival: number): void {
    this.#arrivals.set(call, arrival);
  }

  /** `queued` resolves when the newest reader is queued. Read indexes come in order, so the others are queued by then. */
  noteDelayed(queued: Promise<void>): void {
    this.queued = queued;
    void queued.then(() => {
      if (this.queued === queued) this.queued = undefined;
    });
  }

  delete(call: Call): void {
    if (call.readsFromEnd) this.#arrivals.delete(call);
  }
}

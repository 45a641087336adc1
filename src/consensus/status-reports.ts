/** Decides when the main thread gets a status (status.ts). Reports go with rounds, so they cost this thread no wake-up. */
import type { ConsensusStatus } from '../rings/messages/consensus.js';

/** How often the status is compared while it changes, and while nothing suggests a change. */
const BUSY_MS = 190;
const IDLE_MS = 950;

export interface StatusReportsParts {
  readonly status: () => ConsensusStatus;
  /** Whether something differs from this report that must not wait, such as the leader that redirects name. */
  readonly isOutdated: (reported: ConsensusStatus) => boolean;
  /** A cheap check for the usual changes. */
  readonly hasAdvanced: (reported: ConsensusStatus) => boolean;
  /** During a start, the main thread looks for a stuck entry at each report (lifecycle/durability/apply-watch.ts). */
  readonly isStarting: () => boolean;
  readonly post: (status: ConsensusStatus) => void;
}

export class StatusReports {
  readonly #parts: StatusReportsParts;
  #reported: ConsensusStatus | undefined;
  #text = '';
  #comparedAt = 0;
  #mayChange = true;

  constructor(parts: StatusReportsParts) {
    this.#parts = parts;
  }

  /** Call for input that may change the status without advancing the log. */
  expectChange(): void {
    this.#mayChange = true;
  }

  /** Call in every round. */
  review(now: number): void {
    const { isOutdated, hasAdvanced } = this.#parts;
    const reported = this.#reported;
    const age = now - this.#comparedAt;
    if (reported === undefined || age >= IDLE_MS || isOutdated(reported)) this.report(now);
    else if (age >= BUSY_MS && (this.#mayChange || hasAdvanced(reported))) this.report(now);
  }

  /** Posts the status if it has changed. */
  report(now: number): void {
    const { status, isStarting, post } = this.#parts;
    this.#reported = status();
    const text = JSON.stringify(this.#reported);
    this.#mayChange = text !== this.#text || isStarting();
    this.#text = text;
    this.#comparedAt = now;
    if (this.#mayChange) post(this.#reported);
  }
}

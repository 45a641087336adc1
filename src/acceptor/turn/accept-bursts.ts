/**
 * Lets a busy server take many new connections in a row. libuv accepts one in each iteration of the event loop, and a
 * busy iteration serves all other clients once. So while connections keep coming, later input waits in the queue of
 * arrival-order.ts, which makes the iterations short. That lasts no longer than the busy iteration before it.
 */
import type { ArrivalOrder } from './arrival-order.js';

/** A shorter iteration, in milliseconds, is mostly the accepting itself. */
const BUSY_MS = 1;
const WAIT_MAX_MS = 100;

export class AcceptBursts {
  readonly #order: Pick<ArrivalOrder, 'enter' | 'leave'>;
  readonly #now: () => number;
  #hasAccepted = false;
  #isScheduled = false;
  /** When the last iteration ended, if it has accepted a connection. */
  #endedAt: number | undefined;
  /** Set while input waits. */
  #waitsUntil: number | undefined;

  constructor(order: Pick<ArrivalOrder, 'enter' | 'leave'>, now: () => number) {
    this.#order = order;
    this.#now = now;
  }

  /** Call for each connection that any port accepts. */
  note(): void {
    this.#hasAccepted = true;
    if (!this.#isScheduled) setImmediate(this.#endIteration);
    this.#isScheduled = true;
  }

  readonly #endIteration = (): void => {
    const now = this.#now();
    const hasAccepted = this.#hasAccepted;
    if (this.#waitsUntil === undefined) {
      if (hasAccepted) this.#waitIfBusy();
    } else if (!hasAccepted || now >= this.#waitsUntil) {
      this.#waitsUntil = undefined;
      this.#order.leave(this);
      // The input that has waited is framed in a microtask, which is the others' round.
      if (hasAccepted) queueMicrotask(this.#waitIfBusy);
    }
    this.#hasAccepted = false;
    this.#isScheduled = hasAccepted;
    this.#endedAt = hasAccepted ? now : undefined;
    if (hasAccepted) setImmediate(this.#endIteration);
  };

  readonly #waitIfBusy = (): void => {
    const now = this.#now();
    const busyMs = now - (this.#endedAt ?? now);
    if (busyMs < BUSY_MS) return;
    this.#waitsUntil = now + Math.min(busyMs, WAIT_MAX_MS);
    this.#order.enter(this);
  };
}

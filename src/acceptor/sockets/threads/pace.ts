/**
 * Makes batches of the requests of many clients. Waking up and waking the I/O threads costs the acceptor as much as
 * twenty requests. So while a crowd is sending, it sleeps after each round until half of the crowd has a request
 * waiting, or the round has lasted `roundMs`. The other half keeps the threads and the clients busy.
 *
 * That sleep blocks the event loop on purpose: the acceptor's own sockets are then read once per round, too. Time spent
 * on other work counts as part of the round, so a busy acceptor never sleeps.
 */
import type { Countdown } from '../../../rings/countdown.js';

/** A crowd is at least this many different clients that send within one period. With fewer, waiting would gain little. */
export const CROWD_MIN = 24;
/** Senders are counted in periods of this many times `roundMs`. */
const PERIOD_ROUNDS = 5;
/** A crowd counts for so many periods, because a thread that waits for a core makes a gap in its requests. */
const CROWD_PERIODS = 5;

export interface Sender {
  /** The last period in which it has been counted. */
  period: number;
}

export interface PaceOptions {
  /** 0: the acceptor never waits. */
  readonly roundMs: () => number;
  /** Monotonic fractional milliseconds. */
  readonly now: () => number;
  /** Whether replies are due from a shard, the log or another node. They could not end the sleep. */
  readonly awaitsReplies: () => boolean;
}

export class Pace {
  readonly #countdown: Pick<Countdown, 'start' | 'wait'>;
  readonly #options: PaceOptions;
  #period = 1;
  #periodStart = 0;
  #senders = 0;
  /** The requests to wait for, or 0 without a crowd. */
  #batch = 0;
  #crowdEnd = 0;
  #roundEnd = 0;

  constructor(countdown: Pick<Countdown, 'start' | 'wait'>, options: PaceOptions) {
    this.#countdown = countdown;
    this.#options = options;
  }

  /** Call before the rings are read. */
  beginRound(): void {
    const now = this.#options.now();
    const roundMs = this.#options.roundMs();
    if (roundMs === 0) this.#batch = 0;
    else this.#watchCrowd(now, roundMs * PERIOD_ROUNDS);
    this.#roundEnd = now + roundMs;
    this.#countdown.start(this.#batch);
  }

  #watchCrowd(now: number, periodMs: number): void {
    const periods = Math.floor((now - this.#periodStart) / periodMs);
    if (periods === 0) return;
    if (this.#senders >= CROWD_MIN * periods) {
      this.#batch = this.#senders >> 1;
      this.#crowdEnd = now + periodMs * CROWD_PERIODS;
    } else if (now >= this.#crowdEnd) this.#batch = 0;
    this.#senders = 0;
    this.#period++;
    this.#periodStart = now;
  }

  count(sender: Sender): void {
    if (sender.period === this.#period) return;
    sender.period = this.#period;
    this.#senders++;
  }

  /** Call when the round's replies have been published. Returns true if it has waited: the next round is then due. */
  endRound(): boolean {
    if (this.#batch === 0) return false;
    const leftMs = this.#roundEnd - this.#options.now();
    if (leftMs <= 0 || this.#options.awaitsReplies()) return false;
    this.#countdown.wait(leftMs);
    return true;
  }
}

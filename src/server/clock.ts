/**
 * The time as a server sees it, in all of its threads: the system's, but it never goes back, and whoever tests with it can
 * move it on. With a log, that time is the log's, and the consensus thread sets it.
 */
import { SteadyClock } from '../base/steady-clock.js';
import type { Logger } from '../logger/index.js';
import { monotonic, systemMs } from '../ring/clocks.js';
import { SharedClock } from '../ring/shared-clock.js';

/** Smaller differences between clocks are not worth a line, nor are those that are gone after so many looks. */
const DIFFERENT_MS = 2000;
const LOOKS = 20;

export class ServerClock extends SharedClock {
  readonly #steady: SteadyClock;
  #hasLog: boolean;
  /** What was told last: by how much keys' time is ahead of the system's clock, and that ahead of the leader's. */
  #ahead = 0;
  #wrong = 0;
  #looks = 0;

  constructor(memories: readonly WebAssembly.Memory[], hasLog: boolean) {
    super(memories);
    this.#hasLog = hasLog;
    this.#steady = new SteadyClock({ monotonic, system: systemMs, tell: (offset, ahead) => this.set(offset, ahead) });
    this.#steady.followSystem();
    this.#steady.show();
  }

  /** Whether the consensus thread sets the time from now on. */
  followLog(on: boolean): void {
    this.#hasLog = on;
    // It may have come later there.
    if (!on) this.#steady.reach(this.now() - this.moved);
  }

  /** To be called often. */
  review(): void {
    if (!this.#hasLog) this.#steady.followSystem();
  }

  /** Says so when clocks disagree, once for each change. To be called after `review`. */
  tell(log: Logger): void {
    const now = this.now();
    const ahead = now - this.shown(now);
    const wrong = systemMs() + this.moved - this.shown(now);
    if (Math.abs(ahead - this.#ahead) < DIFFERENT_MS && Math.abs(wrong - this.#wrong) < DIFFERENT_MS) {
      this.#looks = 0;
      return;
    }
    if (++this.#looks < LOOKS) return;
    this.#ahead = ahead;
    this.#wrong = wrong;
    const seconds = { secondsBehind: Math.round(ahead / 1000), secondsAheadOfLeader: Math.round(wrong / 1000) };
    log.warning("the system's clock is not the time that keys live by", seconds);
  }

  /** Moves the clock on. What expires in between is gone for every request that comes after. */
  advance(ms: number): void {
    this.move(ms);
  }
}

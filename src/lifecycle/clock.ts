/**
 * The main thread's side of the shared clock. It follows the wall clock but never goes back, and tests can control it.
 * With a log it follows the log's time, and the consensus thread sets it.
 */

import type { Logger } from '../base/logger/index.js';
import { SteadyClock } from '../base/steady-clock.js';
import { monotonic, systemMs } from '../base/system/clocks.js';
import { SharedClock } from '../rings/shared-clock.js';

/** Clock skew is reported only if it changes by at least SKEW_MS for SKEW_CHECKS checks in a row. */
const SKEW_MS = 2000;
const SKEW_CHECKS = 20;
const FLOAT32_BITS = 24;

export class ServerClock extends SharedClock {
  readonly #steady: SteadyClock;
  #hasLog: boolean;
  /** Last reported skews: of the expiry clock from the wall clock, and of this wall clock from the leader's. */
  #ahead = 0;
  #leaderSkew = 0;
  #checks = 0;

  constructor(memories: readonly WebAssembly.Memory[], hasLog: boolean) {
    super(memories);
    this.#hasLog = hasLog;
    this.#steady = new SteadyClock({
      monotonic,
      system: systemMs,
      back: this.back,
      publish: (offset, ahead) => this.set(offset, ahead),
    });
    this.#steady.followSystem();
    this.#steady.startPublishing();
  }

  /** Whether the consensus thread sets the time from now on. */
  followLog(on: boolean): void {
    this.#hasLog = on;
    // The log's time may have run ahead of this thread's.
    if (!on) this.#steady.advanceTo(this.now() - (this.waitTime() - monotonic()));
  }

  /** Call periodically. */
  review(): void {
    if (!this.#hasLog && !this.isFrozen()) this.#steady.followSystem();
  }

  /** Warns about clock skew, once per change. Call after `review`. */
  reportSkew(log: Logger): void {
    const now = this.now();
    const ahead = now - this.toWallClock(now) - this.back();
    const leaderSkew = this.system() - this.back() - this.toWallClock(now);
    if (Math.abs(ahead - this.#ahead) < SKEW_MS && Math.abs(leaderSkew - this.#leaderSkew) < SKEW_MS) {
      this.#checks = 0;
      return;
    }
    if (++this.#checks < SKEW_CHECKS) return;
    this.#ahead = ahead;
    this.#leaderSkew = leaderSkew;
    const seconds = { secondsBehind: Math.round(ahead / 1000), secondsAheadOfLeader: Math.round(leaderSkew / 1000) };
    log.warning("the system's clock is not the time that keys live by", {
      ...seconds,
      action: 'synchronize the clocks of all nodes (NTP)',
    });
  }

  /** A log stores the lead over the wall clock as a float32. What it takes to round that up passes as time. */
  override setBack(ms: number): void {
    const step = this.#hasLog ? 2 ** Math.max(0, Math.ceil(Math.log2(ms)) - FLOAT32_BITS) : 1;
    const rounded = Math.ceil(ms / step) * step;
    super.setBack(rounded);
    this.advance(rounded - ms);
  }
}

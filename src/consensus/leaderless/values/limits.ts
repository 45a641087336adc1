/** Limits on the cost of one command, which blocks the consensus thread and its heartbeats while it runs. */
import { Abort } from '../../../coordinator/transactions/session/abort.js';

export const LENGTH_MAX: number = 512 * 1024;
/** The MEMORY USAGE of a value that is no string. It is built anew for every command. */
export const USAGE_MAX: number = 128 * 1024;
/** A request's arguments together, and a value in its stored form. */
export const ENCODED_MAX: number = 1024 ** 2;
/** In the steps of Lua, which take about 10 ns. */
const COMMAND_STEPS = 1_000_000;
/** The commands that run together on one key begin only within this many. */
const TOGETHER_STEPS = 2 * COMMAND_STEPS;
/** An allowance that is enough to read back any value within USAGE_MAX, unless it exceeds ENCODED_MAX. */
export const READ_ALLOWANCE = 12;
/** What a step of a long command counts for. */
const JOB_STEPS = 4000;
/** A script ends after this time too, because steps do not reflect what its commands cost. */
const SCRIPT_MS = 20;
/** Once commands have taken this long in a round of the thread, those on further keys wait for the next. */
export const ROUND_MS = 5;
const SCRIPT_BYTES = 8 * 1024 ** 2;
const SOURCE_MAX = 64 * 1024;

export const TOO_LARGE: string =
  `-ERR in the leaderless database a string may have ${LENGTH_MAX / 1024} KiB, and any other value ` +
  `${USAGE_MAX / 1024} KiB. Nothing was changed\r\n`;
export const TOO_LONG =
  '-ERR the command needs more time or memory than the leaderless database allows. Nothing was changed\r\n';
export const TOO_MANY = '-TRYAGAIN too many long commands wait for this key. This one has not run\r\n';

/** Throws an Abort when a command exceeds a limit. It is also a script's Supervisor. */
export class Budget {
  readonly interval = 1000;
  readonly maxBytes: number = SCRIPT_BYTES;
  readonly #elapsed: () => number;
  /** Steps of the earlier commands; of this one's script; of its long commands. */
  #earlier = 0;
  #steps = 0;
  #jobSteps = 0;
  /** The times of the first and the last check. Short scripts read no clock. */
  #since = -1;
  #checkedAt = 0;
  /** The longest gap between two checks does not count: it may be a garbage collection or another process. */
  #longestMs = 0;

  constructor(elapsed: () => number) {
    this.#elapsed = elapsed;
  }

  /** Forgets all that has been spent. Until the next `reset`, long commands get `allowance` times the usual steps. */
  reset(allowance = 1): void {
    this.next();
    this.#earlier = 0;
    this.#jobSteps = (1 - allowance) * COMMAND_STEPS;
  }

  /** Begins a command. Returns false if the earlier ones have taken too long. */
  next(): boolean {
    this.#earlier += this.#steps + this.#jobSteps;
    this.#steps = 0;
    this.#jobSteps = 0;
    this.#since = -1;
    this.#longestMs = 0;
    return this.#earlier < TOGETHER_STEPS;
  }

  readonly onJobStep = (): void => {
    this.#jobSteps += JOB_STEPS;
    if (this.#steps + this.#jobSteps > COMMAND_STEPS) throw new Abort('long');
  };

  check(steps: number, bytes: number): void {
    const now = this.#elapsed();
    if (this.#since < 0) this.#since = now;
    else this.#longestMs = Math.max(this.#longestMs, now - this.#checkedAt);
    this.#checkedAt = now;
    this.#steps = now - this.#since - this.#longestMs > SCRIPT_MS ? COMMAND_STEPS : Math.min(steps, COMMAND_STEPS);
    if (bytes > SCRIPT_BYTES || this.#steps + this.#jobSteps >= COMMAND_STEPS) throw new Abort('long');
  }

  beforeCompile(size: number): void {
    if (size > SOURCE_MAX) throw new Abort('long');
  }

  /** A stack overflow in the engine would leave it in the middle of a change. */
  beforeDeepCall(): void {
    throw new Abort('long');
  }
}

/**
 * The clock by which keys expire, shared by all threads of a server. It never goes back. One thread sets it
 * (base/steady-clock.ts): the consensus thread if there is a log, otherwise the main thread.
 */
import { CLOCK_AHEAD, CLOCK_MOVED, CLOCK_OFFSET } from '../engine/layout/control.js';
import { CONTROL } from '../engine/layout/memory.js';
import { monotonic } from './clocks.js';

const OFFSET = 0;
const AHEAD = (CLOCK_AHEAD - CLOCK_OFFSET) / Float64Array.BYTES_PER_ELEMENT;
const MOVED = (CLOCK_MOVED - CLOCK_OFFSET) / Float64Array.BYTES_PER_ELEMENT;

export class SharedClock {
  /** Each memory has a copy of the clock's words, for its thread and its engine. */
  readonly #copies: Float64Array[];
  readonly #words: Float64Array;

  constructor(memories: readonly WebAssembly.Memory[]) {
    this.#copies = memories.map(clockWordsOf);
    this.#words = this.#copies[0] as Float64Array;
  }

  /** Replaces a memory. The new one must already contain the clock's words. */
  replace(number: number, memory: WebAssembly.Memory): void {
    this.#copies[number] = clockWordsOf(memory);
  }

  /** Milliseconds since 1970, by which keys expire. */
  readonly now = (): number =>
    Math.floor(monotonic() + (this.#words[OFFSET] as number) + (this.#words[MOVED] as number));

  /** Converts a reading of `now` to wall-clock time, for display or for comparison with other clocks. */
  readonly toWallClock = (at: number): number => at - (this.#words[AHEAD] as number);

  /** Monotonic milliseconds, for durations and timeouts. */
  readonly elapsed = (): number => Math.floor(monotonic() + (this.#words[MOVED] as number));

  /** Milliseconds by which a test or an embedding program has advanced the clock. */
  get moved(): number {
    return this.#words[MOVED] as number;
  }

  /** `offset` is `now` minus the monotonic clock. `ahead` is `now` minus the wall clock. */
  set(offset: number, ahead: number): void {
    for (const copy of this.#copies) {
      copy[OFFSET] = offset;
      copy[AHEAD] = ahead;
    }
  }

  move(ms: number): void {
    for (const copy of this.#copies) copy[MOVED] = (copy[MOVED] as number) + ms;
  }
}

function clockWordsOf({ buffer }: WebAssembly.Memory): Float64Array {
  return new Float64Array(buffer, CONTROL + CLOCK_OFFSET, MOVED + 1);
}

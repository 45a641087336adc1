/**
 * The clock by which keys expire, shared by all threads of a server. It never goes back. One thread sets it
 * (base/steady-clock.ts): the consensus thread if there is a log, otherwise the main thread. An embedding program can
 * advance or freeze it, and set its wall-clock time back, always on the main thread.
 */

import { monotonic, systemMs } from '../base/system/clocks.js';
import { CLOCK_AHEAD, CLOCK_CONTROLS, CLOCK_OFFSET } from '../engine/layout/control.js';
import { CONTROL } from '../engine/layout/memory.js';

const OFFSET = 0;
const AHEAD = (CLOCK_AHEAD - CLOCK_OFFSET) / Float64Array.BYTES_PER_ELEMENT;
/** The sum of all advances. */
const MOVED = (CLOCK_CONTROLS - CLOCK_OFFSET) / Float64Array.BYTES_PER_ELEMENT;
/** `waitTime` minus the monotonic clock, unless it is frozen. */
const SHIFT = MOVED + 1;
/** `waitTime` while it is frozen, otherwise 0. */
const FROZEN = MOVED + 2;
/** The part of AHEAD by which the program has set the wall-clock time back. */
const BACK = MOVED + 3;

export class SharedClock {
  /** Each memory has a copy of the clock's words, for its thread and its engine. */
  readonly #copies: Float64Array[];
  #words: Float64Array;
  /** Called before this thread reads the frozen clock, so that it can follow another. */
  beforeFrozenRead: (() => void) | undefined;

  constructor(memories: readonly WebAssembly.Memory[]) {
    this.#copies = memories.map(clockWordsOf);
    this.#words = this.#copies[0] as Float64Array;
  }

  /** Replaces a memory. The new one must already contain the clock's words, but for what `set` has changed since. */
  replace(number: number, memory: WebAssembly.Memory): void {
    const copy = clockWordsOf(memory);
    for (const word of [OFFSET, AHEAD]) copy[word] = this.#words[word] as number;
    this.#copies[number] = copy;
    this.#words = this.#copies[0] as Float64Array;
  }

  /** Monotonic fractional milliseconds that advance and freeze with `now`, for waits for keys and delayed flushes. */
  readonly waitTime = (): number => {
    if (this.#words[FROZEN] === 0) return monotonic() + (this.#words[SHIFT] as number);
    this.beforeFrozenRead?.();
    return this.#words[FROZEN] as number;
  };

  /** Milliseconds since 1970, by which keys expire. */
  readonly now = (): number => Math.floor(this.waitTime() + (this.#words[OFFSET] as number));

  /** Converts a reading of `now` to wall-clock time, for display or for comparison with other clocks. */
  readonly toWallClock = (at: number): number => at - (this.#words[AHEAD] as number);

  /** Monotonic milliseconds, for durations and other timeouts. They advance with `now`, but never freeze. */
  readonly elapsed = (): number => Math.floor(monotonic() + (this.#words[MOVED] as number));

  readonly isFrozen = (): boolean => this.#words[FROZEN] !== 0;

  /** The machine's wall clock, advanced and frozen like `waitTime`. */
  readonly system = (): number => {
    const words = this.#words;
    if (!this.isFrozen()) return systemMs() + (words[SHIFT] as number);
    return this.toWallClock(this.waitTime() + (words[OFFSET] as number)) + this.back();
  };

  /** Milliseconds by which the program has set the wall-clock time back. */
  readonly back = (): number => this.#words[BACK] as number;

  /** `offset` is `now` minus `waitTime`. `ahead` is `now` minus the wall clock. */
  set(offset: number, ahead: number): void {
    this.#store(OFFSET, offset);
    this.#store(AHEAD, ahead);
  }

  /** Keys that expire in the skipped time are gone for all later requests. */
  advance(ms: number): void {
    for (const word of [MOVED, this.isFrozen() ? FROZEN : SHIFT]) this.#add(word, ms);
  }

  /** Freezes in the middle of a millisecond of `now`, so that no rounding error changes that. */
  freeze(): void {
    if (this.isFrozen()) return;
    const offset = this.#words[OFFSET] as number;
    this.#store(FROZEN, Math.ceil(this.waitTime() + offset - 0.5) + 0.5 - offset);
  }

  resume(): void {
    this.#store(SHIFT, this.waitTime() - monotonic());
    this.#store(FROZEN, 0);
  }

  /** Changes the wall-clock time alone, so keys keep the time that they have left. */
  setBack(ms: number): void {
    this.#add(AHEAD, ms - this.back());
    this.#store(BACK, ms);
  }

  #add(word: number, ms: number): void {
    this.#store(word, (this.#words[word] as number) + ms);
  }

  #store(word: number, value: number): void {
    for (const copy of this.#copies) copy[word] = value;
  }
}

function clockWordsOf({ buffer }: WebAssembly.Memory): Float64Array {
  return new Float64Array(buffer, CONTROL + CLOCK_OFFSET, BACK + 1);
}

/** In-process reference implementations of LRU and FIFO, with a capacity in items. */
import type { Trace } from './traces.js';

export interface Counted {
  readonly gets: number;
  readonly hits: number;
}

export interface ExactCache {
  /** Looks up a key and inserts it on a miss. Returns true on a hit. */
  access(key: number): boolean;
}

export function replayExact(trace: Trace, cache: ExactCache): Counted {
  const { keys, warmup } = trace;
  let hits = 0;
  for (let position = 0; position < keys.length; position++) {
    if (cache.access(keys[position] as number) && position >= warmup) hits++;
  }
  return { gets: keys.length - warmup, hits };
}

export class ExactFifo implements ExactCache {
  /** Circular buffer of keys in insertion order. */
  readonly #queue: Uint32Array;
  readonly #isIn: Uint8Array;
  #count = 0;

  constructor(items: number, keyCount: number) {
    this.#queue = new Uint32Array(items);
    this.#isIn = new Uint8Array(keyCount);
  }

  access(key: number): boolean {
    if (this.#isIn[key] === 1) return true;
    const position = this.#count++ % this.#queue.length;
    if (this.#count > this.#queue.length) this.#isIn[this.#queue[position] as number] = 0;
    this.#queue[position] = key;
    this.#isIn[key] = 1;
    return false;
  }
}

export class ExactLru implements ExactCache {
  readonly #items: number;
  /** Circular doubly linked list. The sentinel `#end` comes after the newest key and before the oldest. */
  readonly #before: Uint32Array;
  readonly #after: Uint32Array;
  readonly #isIn: Uint8Array;
  readonly #end: number;
  #count = 0;

  constructor(items: number, keyCount: number) {
    this.#items = items;
    this.#end = keyCount;
    this.#before = new Uint32Array(keyCount + 1).fill(keyCount);
    this.#after = new Uint32Array(keyCount + 1).fill(keyCount);
    this.#isIn = new Uint8Array(keyCount);
  }

  access(key: number): boolean {
    const wasIn = this.#isIn[key] === 1;
    if (wasIn) this.#unlink(key);
    else if (this.#count === this.#items) this.#evict();
    else this.#count++;
    this.#isIn[key] = 1;
    this.#link(this.#before[this.#end] as number, key);
    this.#link(key, this.#end);
    return wasIn;
  }

  #evict(): void {
    const oldest = this.#after[this.#end] as number;
    this.#unlink(oldest);
    this.#isIn[oldest] = 0;
  }

  #unlink(key: number): void {
    this.#link(this.#before[key] as number, this.#after[key] as number);
  }

  #link(before: number, after: number): void {
    this.#after[before] = after;
    this.#before[after] = before;
  }
}

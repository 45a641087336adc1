/**
 * Reference S3-FIFO as published (Yang et al., SOSP 2023). The engine's differs in that one use promotes a key, and
 * the small queue's share follows the traffic.
 */
import type { ExactCache } from './exact.js';

const SMALL_SHARE = 0.1;
/** The access counter's cap, and the count that promotes a key from the small queue to the main one. */
const COUNT_MAX = 3;
const COUNT_TO_MOVE = 2;

const OUT = 0;
const SMALL = 1;
const MAIN = 2;

/** A fixed-capacity FIFO of keys. */
class Queue {
  readonly #keys: Uint32Array;
  #first = 0;
  length = 0;

  constructor(capacity: number) {
    this.#keys = new Uint32Array(capacity);
  }

  push(key: number): void {
    this.#keys[(this.#first + this.length++) % this.#keys.length] = key;
  }

  shift(): number {
    const key = this.#keys[this.#first] as number;
    this.#first = (this.#first + 1) % this.#keys.length;
    this.length--;
    return key;
  }
}

export class ExactS3Fifo implements ExactCache {
  readonly #items: number;
  readonly #smallCapacity: number;
  readonly #small: Queue;
  readonly #main: Queue;
  readonly #place: Uint8Array;
  readonly #count: Uint8Array;
  /** Per key, the 1-based sequence number of its eviction from the small queue; 0 if none or since reinserted. */
  readonly #ghost: Float64Array;
  #ghosts = 0;

  constructor(items: number, keyCount: number) {
    this.#items = items;
    this.#smallCapacity = Math.floor(items * SMALL_SHARE);
    this.#small = new Queue(items);
    this.#main = new Queue(items);
    this.#place = new Uint8Array(keyCount);
    this.#count = new Uint8Array(keyCount);
    this.#ghost = new Float64Array(keyCount);
  }

  isIn(key: number): boolean {
    return this.#place[key] !== OUT;
  }

  access(key: number): boolean {
    if (this.isIn(key)) {
      this.#count[key] = Math.min(COUNT_MAX, (this.#count[key] as number) + 1);
      return true;
    }
    while (this.#small.length + this.#main.length === this.#items) this.#evict();
    const ghost = this.#ghost[key] as number;
    this.#ghost[key] = 0;
    this.#enter(key, ghost !== 0 && this.#ghosts - ghost <= this.#items ? MAIN : SMALL, 0);
    return false;
  }

  #enter(key: number, place: number, count: number): void {
    this.#place[key] = place;
    this.#count[key] = count;
    (place === MAIN ? this.#main : this.#small).push(key);
  }

  /** Evicts or requeues one key. */
  #evict(): void {
    if (this.#small.length > this.#smallCapacity || this.#main.length === 0) {
      const key = this.#small.shift();
      if ((this.#count[key] as number) >= COUNT_TO_MOVE) {
        this.#enter(key, MAIN, 0);
        return;
      }
      this.#place[key] = OUT;
      this.#ghost[key] = ++this.#ghosts;
      return;
    }
    const key = this.#main.shift();
    const count = this.#count[key] as number;
    if (count > 0) this.#enter(key, MAIN, count - 1);
    else this.#place[key] = OUT;
  }
}

/** Recognizes a digest or a source by its bytes in a frame, which saves making a string and hashing it. */
import type { CachedScript } from '../scripts/cache.js';

interface Known {
  readonly script: CachedScript;
  readonly length: number;
  readonly words: Int32Array;
  /** The bytes after the last whole word. */
  readonly tail: number;
}

const SLOT_BITS = 10;

/** Arguments start at word boundaries. `at` is the index of the first word, and `length` counts bytes. */
export class RecentScripts {
  readonly #memory: Int32Array;
  readonly #slots = new Map<number, Known>();

  constructor(memory: Int32Array) {
    this.#memory = memory;
  }

  find(at: number, length: number): CachedScript | undefined {
    const known = this.#slots.get(this.#slotOf(at, length));
    if (known === undefined || known.length !== length || known.tail !== this.#tail(at, length)) return undefined;
    const memory = this.#memory;
    const { words } = known;
    for (let i = 0; i < words.length; i++) if (words[i] !== memory[at + i]) return undefined;
    return known.script;
  }

  add(at: number, length: number, script: CachedScript): void {
    const words = this.#memory.slice(at, at + (length >> 2));
    this.#slots.set(this.#slotOf(at, length), { script, length, words, tail: this.#tail(at, length) });
  }

  clear(): void {
    this.#slots.clear();
  }

  #slotOf(at: number, length: number): number {
    const middle = length < 4 ? 0 : (this.#memory[at + (length >> 3)] as number);
    return Math.imul(middle + length, 0x9e3779b1) >>> (32 - SLOT_BITS);
  }

  #tail(at: number, length: number): number {
    return (this.#memory[at + (length >> 2)] as number) & ((1 << (8 * (length & 3))) - 1);
  }
}

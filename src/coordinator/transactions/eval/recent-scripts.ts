/** Recognizes a digest or a source by its bytes in a frame, which saves making a string and hashing it. */
import type { Engine } from '../../../shards/wasm/engine.js';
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
  readonly #engine: Engine;
  readonly #slots = new Map<number, Known>();

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  find(at: number, length: number): CachedScript | undefined {
    const known = this.#slots.get(this.#slotOf(at, length));
    if (known === undefined || known.length !== length || known.tail !== this.#tail(at, length)) return undefined;
    const memory = this.#engine.viewsUpTo(4 * at + length).words;
    const { words } = known;
    for (let i = 0; i < words.length; i++) if (words[i] !== memory[at + i]) return undefined;
    return known.script;
  }

  add(at: number, length: number, script: CachedScript): void {
    const words = this.#engine.words.slice(at, at + (length >> 2));
    this.#slots.set(this.#slotOf(at, length), { script, length, words, tail: this.#tail(at, length) });
  }

  clear(): void {
    this.#slots.clear();
  }

  #slotOf(at: number, length: number): number {
    const middle = length < 4 ? 0 : this.#engine.wordAt(4 * (at + (length >> 3)));
    return Math.imul(middle + length, 0x9e3779b1) >>> (32 - SLOT_BITS);
  }

  #tail(at: number, length: number): number {
    return this.#engine.wordAt(4 * (at + (length >> 2))) & ((1 << (8 * (length & 3))) - 1);
  }
}

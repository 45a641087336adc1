/**
 * Limits how many writes of overwrite.ts are under way, so that their time limits measure the server and not the burst that
 * they are in. The limit rises while writes are quick, so a distant server gets more.
 *
 * Each write learns what this process has changed since it was called.
 */
import { performance } from 'node:perf_hooks';
import { Fifo } from '../../base/fifo.js';
import type { Write } from '../embed/cache-backend.js';

const LEAST_LIMIT = 32;

/** What has been called after a write. */
export interface Later {
  hasWrittenKey: boolean;
  hasRemovedKey: boolean;
  hasInvalidatedTag: boolean;
}

type ByName = Map<string, Set<Later>>;

export class WriteQueue {
  readonly #byKey: ByName = new Map();
  readonly #byTag: ByName = new Map();
  /** By key, its latest write. The earlier ones already know that another has followed. */
  readonly #latest = new Map<string, Later>();
  readonly #waiting = new Fifo<() => void>();
  readonly #quickMs: number;
  #running = 0;
  #limit = LEAST_LIMIT;

  /** `timeoutMs` is the time limit of each of a write's two steps. */
  constructor(timeoutMs: number) {
    // The limit can double before a slow write shows that it is too high.
    this.#quickMs = timeoutMs / 3;
  }

  /** Call when a deletion begins. */
  noteRemoval(key: string): void {
    for (const later of this.#byKey.get(String(key)) ?? []) later.hasRemovedKey = true;
  }

  /** Call when an invalidation begins. */
  noteInvalidation(tag: string): void {
    for (const later of this.#byTag.get(String(tag)) ?? []) later.hasInvalidatedTag = true;
  }

  /** Calls `act` in the order of the calls, and after `earlier`, which must not reject. */
  async run<T>(
    { key, tags }: Pick<Write, 'key' | 'tags'>,
    earlier: Promise<unknown> | undefined,
    act: (later: Later) => Promise<T>,
  ): Promise<T> {
    const name = String(key);
    const previous = this.#latest.get(name);
    if (previous !== undefined) previous.hasWrittenKey = true;
    const later = { hasWrittenKey: false, hasRemovedKey: false, hasInvalidatedTag: false };
    this.#latest.set(name, later);
    const unlist = [list(this.#byKey, key, later), ...tags.map((tag) => list(this.#byTag, tag, later))];
    if (earlier !== undefined) await earlier;
    if (this.#running < this.#limit) this.#running++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    const began = performance.now();
    try {
      return await act(later);
    } finally {
      for (const remove of unlist) remove();
      if (this.#latest.get(name) === later) this.#latest.delete(name);
      this.#end(performance.now() - began);
    }
  }

  #end(ms: number): void {
    this.#running--;
    const change = ms > this.#quickMs ? -1 : Number(this.#waiting.size !== 0);
    this.#limit = Math.max(this.#limit + change, LEAST_LIMIT);
    for (; this.#running < this.#limit && this.#waiting.size !== 0; this.#running++) this.#waiting.shift()?.();
    if (this.#running === 0) this.#limit = LEAST_LIMIT;
  }
}

/** Returns the function that removes the entry again. */
function list(lists: ByName, given: string, later: Later): () => void {
  const name = String(given);
  const set = lists.getOrInsertComputed(name, () => new Set()).add(later);
  return () => set.delete(later) && set.size === 0 && lists.delete(name);
}

/** The invalidations that have failed, and must be repeated before the cache is read again. */

/** A command with one tag or key. */
export type Removal = readonly [command: 'CACHE.INVALIDATE' | 'CACHE.STALE' | 'UNLINK', name: string];

const REMOVALS_MAX = 10_000;
const BATCH = 250;

export class Backlog {
  readonly #removals = new Map<string, Removal>();

  get isEmpty(): boolean {
    return this.#removals.size === 0;
  }

  /** When it is full, it takes the tag `wider` instead, of which a caller has few. Returns false if there is none. */
  add(removal: Removal, wider: string | undefined): boolean {
    const fits = this.#removals.size < REMOVALS_MAX || this.#removals.has(removal.join(' '));
    if (!fits && wider === undefined) return false;
    const kept: Removal = fits ? [...removal] : ['CACHE.INVALIDATE', wider as string];
    this.#removals.set(kept.join(' '), kept);
    return true;
  }

  /** Rejects at the first error, and keeps what is not done. */
  async drain(send: (removal: Removal) => Promise<unknown>): Promise<void> {
    const repeat = async ([id, removal]: [string, Removal]): Promise<void> => {
      await send(removal);
      // One that was added again meanwhile may concern a later value.
      if (this.#removals.get(id) === removal) this.#removals.delete(id);
    };
    // The first goes alone, since the server may still refuse all.
    for (let count = 1; !this.isEmpty; count = BATCH) {
      const batch: Promise<void>[] = [];
      for (const entry of this.#removals) if (batch.push(repeat(entry)) === count) break;
      await Promise.all(batch);
    }
  }
}

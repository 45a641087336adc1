/**
 * Tells the local caches of the invalidations that this process makes, through whichever adapter. The server's messages
 * come on another connection, so they may arrive after the reply.
 */

class OwnInvalidations {
  readonly listeners = new Set<(tags: readonly string[]) => void>();
  #begun = 0;
  #running = 0;

  /** A value may be kept if this was the same before and after its read. NaN equals nothing. */
  get mark(): number {
    return this.#running === 0 ? this.#begun : Number.NaN;
  }

  during<T>(tags: readonly string[], invalidation: Promise<T>): Promise<T> {
    this.#begun++;
    this.#running++;
    for (const listener of this.listeners) listener(tags);
    return invalidation.finally(() => this.#running--);
  }
}

export const ownInvalidations: OwnInvalidations = new OwnInvalidations();

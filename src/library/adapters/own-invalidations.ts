/**
 * Tells the local caches of the invalidations that this process makes, through whichever adapter. The server's messages
 * come on another connection, so they may arrive after the reply.
 *
 * A write or deletion counts as an invalidation of the key's name. A key and a tag of one name only cause a needless read.
 */

type Names = readonly string[];

/** A list from older to newer, so that only the reads under way keep it from being collected. */
interface Ended {
  readonly names: ReadonlySet<string>;
  next?: Ended;
}

class OwnInvalidations {
  /** Called when one begins. */
  readonly listeners = new Set<(names: Iterable<string>) => void>();
  lastEnded: Ended = { names: new Set() };
  /** Their number, by name. */
  readonly #running = new Map<string, number>();

  /** Whether an invalidation of one of the names is running, or has ended after `since`. */
  concern(names: Names, since: Ended = this.lastEnded): boolean {
    for (let ended = since.next; ended !== undefined; ended = ended.next)
      for (const name of names) if (ended.names.has(name)) return true;
    return names.some((name) => this.#running.has(name));
  }

  during<T>(given: Names, invalidation: Promise<T>): Promise<T> {
    const names = new Set(given.map(String));
    this.#count(names, 1);
    for (const listener of this.listeners) listener(names);
    return invalidation.finally(() => {
      this.#count(names, -1);
      this.lastEnded.next = { names };
      this.lastEnded = this.lastEnded.next;
    });
  }

  #count(names: Iterable<string>, change: number): void {
    for (const name of names) {
      const count = (this.#running.get(name) ?? 0) + change;
      if (count === 0) this.#running.delete(name);
      else this.#running.set(name, count);
    }
  }
}

export const ownInvalidations: OwnInvalidations = new OwnInvalidations();

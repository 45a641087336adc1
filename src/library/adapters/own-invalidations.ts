/**
 * Tells the local caches of the invalidations that this process makes, through whichever adapter. The server's messages
 * come on another connection, so they may arrive after the reply.
 */

type Tags = readonly string[];

/** A list from older to newer, so that only the reads under way keep it from being collected. */
interface Ended {
  readonly tags: ReadonlySet<string>;
  next?: Ended;
}

class OwnInvalidations {
  /** Called when one begins. */
  readonly listeners = new Set<(tags: Iterable<string>) => void>();
  lastEnded: Ended = { tags: new Set() };
  /** Their number, by tag. */
  readonly #running = new Map<string, number>();

  /** Whether an invalidation of one of the tags is running, or has ended after `since`. */
  concern(tags: Tags, since: Ended = this.lastEnded): boolean {
    for (let ended = since.next; ended !== undefined; ended = ended.next)
      for (const tag of tags) if (ended.tags.has(tag)) return true;
    return tags.some((tag) => this.#running.has(tag));
  }

  during<T>(names: Tags, invalidation: Promise<T>): Promise<T> {
    const tags = new Set(names.map(String));
    this.#count(tags, 1);
    for (const listener of this.listeners) listener(tags);
    return invalidation.finally(() => {
      this.#count(tags, -1);
      this.lastEnded.next = { tags };
      this.lastEnded = this.lastEnded.next;
    });
  }

  #count(tags: Iterable<string>, change: number): void {
    for (const tag of tags) {
      const count = (this.#running.get(tag) ?? 0) + change;
      if (count === 0) this.#running.delete(tag);
      else this.#running.set(tag, count);
    }
  }
}

export const ownInvalidations: OwnInvalidations = new OwnInvalidations();

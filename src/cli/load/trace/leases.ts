/** Rewrites the CACHE commands without their leases, whose recorded tokens mean nothing to another server. */

/** The oldest lease is forgotten beyond this number. A load that has failed leaves one. */
const LEASES_MAX = 10_000;

const indexOf = (words: readonly string[], option: string, from: number): number =>
  words.findIndex((word, at) => at >= from && word.toUpperCase() === option);

export class Leases {
  /** The tags of each lease that has been asked for, by database and key. */
  readonly #tags = new Map<string, readonly string[]>();

  /** For CACHE.LEASE and CACHE.BLEASE. `periods` is how many numbers precede the tags. */
  note(words: readonly string[], database: number, periods: number): void {
    const isStrict = words[2]?.toUpperCase() === 'STRICT';
    if (this.#tags.size === LEASES_MAX) this.#tags.delete(this.#tags.keys().next().value as string);
    this.#tags.set(`${database} ${words[1]}`, words.slice(2 + Number(isStrict) + periods));
  }

  /** A CACHE.SET with the tags of its lease. It becomes a SET, which any server has, if it needs no more. */
  store(words: readonly string[], database: number): string[] {
    const id = `${database} ${words[1]}`;
    const tagsAt = indexOf(words, 'TAGS', 3);
    const head = words.slice(0, tagsAt < 0 ? undefined : tagsAt);
    const leaseAt = indexOf(head, 'LEASE', 3);
    const leased = leaseAt < 0 ? undefined : this.#tags.get(id);
    const tags = tagsAt < 0 ? (leased ?? []) : words.slice(tagsAt + 1);
    this.#tags.delete(id);
    if (leaseAt >= 0) head.splice(leaseAt, 2);
    if (tags.length !== 0) return [...head, 'TAGS', ...tags];
    return head.slice(3).every((word) => /^([ep]x(at)?|\d+)$/i.test(word)) ? head.with(0, 'SET') : head;
  }
}

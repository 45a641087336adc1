/** Rewrites the CACHE commands without their leases, whose recorded tokens mean nothing to another server. */
import type { TraceRequest } from './request.js';

/** The oldest lease is forgotten beyond this number. A load that has failed leaves one. */
const LEASES_MAX = 10_000;

const indexOf = (words: readonly string[], option: string, from: number): number =>
  words.findIndex((word, at) => at >= from && word.toUpperCase() === option);

interface Lease {
  readonly tags: readonly string[];
  /** In recorded seconds. */
  readonly endsAt: number;
}

type Origin = Pick<TraceRequest, 'database' | 'time'>;

const idOf = (key: string, database: number): string => `${database} ${key}`;

export class Leases {
  /** By database and key. */
  readonly #open = new Map<string, Lease>();

  /** For CACHE.LEASE and CACHE.BLEASE. `periods` is how many numbers precede the tags. */
  note(words: readonly string[], origin: Origin, periods: number): void {
    if (this.has(words[1] as string, origin)) return;
    const at = words[2]?.toUpperCase() === 'STRICT' ? 3 : 2;
    const lease = { tags: words.slice(at + periods), endsAt: origin.time + Number(words[at]) / 1000 };
    if (this.#open.size === LEASES_MAX) this.#open.delete(this.#open.keys().next().value as string);
    this.#open.set(idOf(words[1] as string, origin.database), lease);
  }

  has(key: string, { database, time }: Origin): boolean {
    return this.#open.size !== 0 && time < (this.#open.get(idOf(key, database))?.endsAt ?? 0);
  }

  end(key: string, { database }: Origin): void {
    if (this.#open.size !== 0) this.#open.delete(idOf(key, database));
  }

  /** A CACHE.SET with the tags of its lease. It becomes a SET, which any server has, if it needs no more. */
  store(words: readonly string[], { database }: Origin): string[] {
    const tagsAt = indexOf(words, 'TAGS', 3);
    const head = words.slice(0, tagsAt < 0 ? undefined : tagsAt);
    const leaseAt = indexOf(head, 'LEASE', 3);
    const leased = leaseAt < 0 ? undefined : this.#open.get(idOf(words[1] as string, database))?.tags;
    const tags = tagsAt < 0 ? (leased ?? []) : words.slice(tagsAt + 1);
    if (leaseAt >= 0) head.splice(leaseAt, 2);
    const turnAt = indexOf(head, 'TURN', 3);
    if (turnAt >= 0) head.splice(turnAt, 2);
    if (tags.length !== 0) return [...head, 'TAGS', ...tags];
    return head.slice(3).every((word) => /^([ep]x(at)?|\d+)$/i.test(word)) ? head.with(0, 'SET') : head;
  }
}

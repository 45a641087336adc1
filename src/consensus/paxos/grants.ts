/** The leases that an acceptor has granted. Any number of readers may hold one on a key. */
import { Recent } from './recent.js';
import { CONTESTED_MS, LEASE_MS } from './timing.js';

interface Grant {
  readonly seat: number;
  /** The number of the lease request, so that a late release cannot end a newer lease. */
  readonly number: number;
  readonly until: number;
}

export class Grants {
  readonly #grants = new Recent<readonly Grant[]>();
  readonly #contestedUntil = new Recent<number>();
  /** Grants are not stored, so until then any key may have one from before the restart. */
  readonly #unknownUntil: number;
  #agedAt: number;

  constructor(now: number) {
    this.#unknownUntil = now + LEASE_MS;
    this.#agedAt = now;
  }

  /** Returns false if writers come first. */
  grant(key: string, seat: number, number: number, now: number): boolean {
    if (now - this.#agedAt >= CONTESTED_MS + LEASE_MS) {
      this.#agedAt = now;
      this.#grants.age();
      this.#contestedUntil.age();
    }
    if (now < (this.#contestedUntil.get(key) ?? 0)) return false;
    const live = this.#grants.get(key)?.filter(({ until }) => until > now) ?? [];
    this.#grants.set(key, [...live, { seat, number, until: now + LEASE_MS }]);
    return true;
  }

  release(key: string, seat: number, number: number): void {
    const others = this.#grants.get(key)?.filter((grant) => grant.seat !== seat || grant.number !== number);
    if (others !== undefined) this.#grants.set(key, others);
  }

  /** Whole milliseconds until the key may change. A writer that has to wait stops further grants. */
  delayWriter(key: string, now: number): number {
    const until = this.#grants.get(key)?.at(-1)?.until ?? 0;
    if (until > now) this.#contestedUntil.set(key, now + CONTESTED_MS);
    return Math.max(0, Math.ceil(Math.max(until, this.#unknownUntil) - now));
  }
}

/** What lets a proposer skip a round trip on a key. All of it may be dropped at any time. */
import { NO_BYTES } from './bytes.js';
import type { Value } from './ports.js';
import type { Post } from './post.js';
import { Recent } from './recent.js';
import { LEASE_MS } from './timing.js';

/** Keys in each of the two generations of own ballots. */
const OWN_MAX = 50_000;

/** A key's latest read. */
export interface LastRead {
  readonly at: number;
  /** The number of the read's request if it asked for a lease; otherwise 0. */
  readonly number: number;
  /** `value` is the key's value until then, by a clock that includes the suspends. */
  leasedUntil: number;
  value: Value;
}

export class Privileges {
  readonly #post: Post;
  /** The ballots of this node's last changes. A quorum has promised each one's successor to this node. */
  readonly #own = new Recent<number>();
  readonly #reads = new Recent<LastRead>();
  #agedAt = 0;

  constructor(post: Post) {
    this.#post = post;
  }

  setBallot(key: string, ballot: number): void {
    if (this.#own.size >= OWN_MAX) this.#own.age();
    this.#own.set(key, ballot);
  }

  /** Only once, because a ballot must never carry two values. */
  takeBallot(key: string): number | undefined {
    const ballot = this.#own.get(key);
    if (ballot !== undefined) this.#own.delete(key);
    return ballot;
  }

  lastRead(key: string): LastRead | undefined {
    return this.#reads.get(key);
  }

  setRead(key: string, read: LastRead): void {
    if (read.at - this.#agedAt >= 2 * LEASE_MS) {
      this.#agedAt = read.at;
      this.#reads.age();
    }
    this.#reads.set(key, read);
  }

  /** Gives up the lease, so that this node's own change need not wait for it. */
  release(key: string): void {
    const number = this.#reads.get(key)?.number;
    if (number === undefined) return;
    this.#reads.delete(key);
    if (number !== 0) this.#post.broadcast({ type: 'release', number, key, ballot: 0, content: NO_BYTES });
  }

  clear(): void {
    this.#own.clear();
    this.#reads.clear();
  }
}

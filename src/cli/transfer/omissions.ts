/** What a tool has left out: for its summary, and for the rule that it succeeds only if a flag has allowed each loss. */
import { describeCounts } from '../../lifecycle/snapshot/rdb/types.js';

export class Omissions {
  readonly #counts: Record<string, number> = {};
  readonly #uncounted = new Set<string>();
  readonly #allowsLosses: boolean;
  #hasLosses = false;
  /** The number of keys that `key` and `needlessKey` have counted. */
  keys = 0;

  /** `allowsLosses` is `--skip-unknown`. */
  constructor(allowsLosses: boolean) {
    this.#allowsLosses = allowsLosses;
  }

  key(name: string): void {
    this.keys++;
    this.add({ [name]: 1 });
  }

  add(counts: Readonly<Record<string, number>>): void {
    this.#hasLosses ||= Object.values(counts).some((count) => count !== 0);
    this.needless(counts);
  }

  /** For a key that is no loss: no client could read it, or another flag has asked to leave it out. */
  needlessKey(name: string): void {
    this.keys++;
    this.needless({ [name]: 1 });
  }

  needless(counts: Readonly<Record<string, number>>): void {
    for (const [name, count] of Object.entries(counts)) this.#counts[name] = (this.#counts[name] ?? 0) + count;
  }

  /** For what the source does not show, and so can't be counted. */
  unseen(what: string): void {
    this.#hasLosses = true;
    this.#uncounted.add(`any ${what}`);
  }

  assertAllowed(): void {
    if (this.#hasLosses && !this.#allowsLosses)
      throw new Error(`not everything can be copied${this.suffix}. --skip-unknown accepts that`);
  }

  /** The end of a summary; '' if nothing is missing. */
  get suffix(): string {
    const text = [describeCounts(this.#counts), ...this.#uncounted].filter((part) => part !== '').join(', ');
    return text === '' ? '' : `; left out: ${text}`;
  }
}

/** What a tool has left out, for its summary. */
import { describeCounts } from '../../lifecycle/snapshot/rdb/types.js';

export class Omissions {
  readonly #counts: Record<string, number> = {};
  readonly #uncounted = new Set<string>();
  /** The number of calls of `key`. */
  keys = 0;

  key(name: string): void {
    this.keys++;
    this.add({ [name]: 1 });
  }

  add(counts: Readonly<Record<string, number>>): void {
    for (const [name, count] of Object.entries(counts)) this.#counts[name] = (this.#counts[name] ?? 0) + count;
  }

  /** For what the source does not show, and so can't be counted. */
  unseen(what: string): void {
    this.#uncounted.add(`any ${what}`);
  }

  /** The end of a summary; '' if nothing is missing. */
  get suffix(): string {
    const text = [describeCounts(this.#counts), ...this.#uncounted].filter((part) => part !== '').join(', ');
    return text === '' ? '' : `; left out: ${text}`;
  }
}

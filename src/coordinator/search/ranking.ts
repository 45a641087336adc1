/**
 * The statistics of BM25 (engine/search/ranking.ts), which are those of all shards together. A plan has a *slot* for
 * each: the length of the documents, a rarity for all patterns, and then each form of each word.
 */
import { sumOf } from '../../base/sum.js';
import { STEMMED_FORMS } from '../../engine/layout/search.js';
import type { Field } from './definition.js';
import type { Part, Plan, Query } from './plan.js';

/** The documents with a prefix or a fuzzy word would take long to count, so all patterns have the rarity 1. */
const PATTERN_SLOT = 1;

function isText(query: Query, fields: readonly Field[]): boolean {
  return 'fields' in query && fields[query.fields[0] as number]?.type === 'TEXT';
}

/** Whether a query has a clause that adds to the score. */
export function scoresText(query: Query, fields: readonly Field[]): boolean {
  if ('children' in query) {
    for (const child of query.children) if (scoresText(child, fields)) return true;
    return false;
  }
  return query.kind === 'optional' ? scoresText(query.child, fields) : isText(query, fields);
}

export class Ranking {
  /** The first slot of each scored clause. */
  readonly #slots = new Map<Query, number>();
  readonly #fields: readonly Field[];
  #size = PATTERN_SLOT + 1;

  constructor(query: Query, fields: readonly Field[]) {
    this.#fields = fields;
    this.#add(query);
  }

  #add(query: Query): void {
    if ('children' in query) for (const child of query.children) this.#add(child);
    if (query.kind === 'optional') this.#add(query.child);
    if (!isText(query, this.#fields)) return;
    const forms =
      query.kind === 'phrase' ? query.words.length : { stemmed: STEMMED_FORMS, exact: 1 }[query.kind as string];
    this.#slots.set(query, forms === undefined ? PATTERN_SLOT : this.#size);
    this.#size += forms ?? 0;
  }

  /** For the round that counts. A form counts in all TEXT fields, and so does a word of a phrase. */
  counting(): Pick<Plan, 'query' | 'slots' | 'statistics'> {
    const fields = this.#fields.flatMap(({ type, isIndexed }, field) => (type === 'TEXT' && isIndexed ? field : []));
    const slots = new Map<Query, number>();
    for (const [query, slot] of this.#slots) {
      if ('words' in query)
        for (const [i, word] of query.words.entries()) slots.set({ kind: 'exact', fields, word }, slot + i);
      else if (slot !== PATTERN_SLOT) slots.set({ ...query, fields } as Query, slot);
    }
    return { query: { kind: 'or', children: [...slots.keys()] }, slots, statistics: Array(this.#size).fill(0) };
  }

  /** From the replies to that round: the average length, and the rarities. */
  static statisticsOf(parts: readonly Part[]): number[] {
    const documents = sumOf(parts, ({ total }) => total);
    return Array.from(parts[0]?.statistics ?? [], (_, slot) => {
      const count = sumOf(parts, ({ statistics }) => statistics?.[slot] as number);
      if (slot === 0) return count / Math.max(documents, 1);
      if (slot === PATTERN_SLOT) return 1;
      // A rarity of 0 saves the shards from looking for a form that no document has.
      return count === 0 ? 0 : Math.log(1 + (Math.max(documents, count) - count + 0.5) / (count + 0.5));
    });
  }

  /** For the rounds that score. Without statistics, all words are equally rare, and lengths do not count. */
  scoring(statistics: readonly number[]): Pick<Plan, 'slots' | 'statistics'> {
    const all = Array.from({ length: this.#size }, (_, slot) => statistics[slot] ?? Number(slot !== 0));
    return { slots: this.#slots, statistics: all };
  }
}

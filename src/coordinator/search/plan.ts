/** What a shard is asked for a search, and what it answers. Fields are named by their position in the definition. */
import type { ByteString } from './definition.js';

/** Words have their escapes removed, and are no stop words. The shard folds their case and stems them. */
export type Query = { readonly weight?: number } & (
  | { readonly kind: 'all' | 'none' }
  | { readonly kind: 'and' | 'or'; readonly children: readonly Query[] }
  /** `optional` matches every document, and adds to the score of those that match its child. */
  | { readonly kind: 'not' | 'optional'; readonly child: Query }
  /** A word in any of some TEXT fields, or a tag in one TAG field. `stemmed` is `exact` in a field without stems. */
  | {
      readonly kind: 'exact' | 'stemmed' | 'prefix' | 'suffix' | 'infix';
      readonly fields: readonly number[];
      readonly word: ByteString;
    }
  | { readonly kind: 'fuzzy'; readonly fields: readonly number[]; readonly word: ByteString; readonly edits: number }
  /** At least one word. They follow one another in one value, apart from stop words, and are not stemmed. */
  | { readonly kind: 'phrase'; readonly fields: readonly number[]; readonly words: readonly ByteString[] }
  | {
      readonly kind: 'numeric';
      readonly field: number;
      readonly min: number;
      readonly max: number;
      readonly excludesMin: boolean;
      readonly excludesMax: boolean;
    }
  | {
      readonly kind: 'geo';
      readonly field: number;
      readonly longitude: number;
      readonly latitude: number;
      readonly metres: number;
    }
  | { readonly kind: 'missing'; readonly field: number }
  /** The distance to a probe is at most the radius. */
  | { readonly kind: 'range'; readonly probe: number; readonly radius: number }
);

/** A vector to which distances are measured. */
export interface Probe {
  readonly field: number;
  /** Finite float32 numbers, as many as the field has dimensions. */
  readonly vector: ByteString;
}

/** Documents without the value come last in either direction. Ties are in the order of the keys' bytes. */
export type Order =
  /** Highest first. */
  | { readonly by: 'score' }
  | { readonly by: 'distance'; readonly probe: number; readonly descends: boolean }
  /** By `Plan.sortField`. */
  | { readonly by: 'field'; readonly descends: boolean }
  /** KNN: ascending distance. Documents without the vector are left out, and `total` counts only those returned. */
  | { readonly by: 'nearest'; readonly probe: number; readonly efRuntime: number };

export interface Plan {
  readonly query: Query;
  /** At most PROBES_MAX. */
  readonly probes: readonly Probe[];
  readonly order: Order;
  /** A TAG, TEXT or NUMERIC field whose first value each document is to come with. */
  readonly sortField?: number | undefined;
  readonly isSortedByNumber?: boolean;
  /** How many of its first documents a shard returns. */
  readonly keep: number;
  /** How many of those come without content. */
  readonly skip: number;
  /** Fields of a hash or JSON paths; or all fields of a hash. */
  readonly content: readonly ByteString[] | 'all';
  /** Only keys in these bins count. By default, all that the group shows to clients do. */
  readonly bins?: Iterable<number> | undefined;
  /** 0 for no limit. */
  readonly timeoutMs: number;
  /** The limit begins only once the index has caught up. */
  readonly waitsForIndex?: boolean;
  /** Fails if a document is too large to index. */
  readonly needsAll?: boolean;
  /** Instead of searching: finds the documents that could not be indexed (`failureOf`), or fills in the statistics. */
  readonly task?: 'findFailed' | 'countWords' | 'estimateRecall' | undefined;
  /** The scored clauses, and their places among the statistics (ranking.ts). */
  readonly slots?: ReadonlyMap<Query, number>;
  readonly statistics?: readonly number[];
}

/** The part of a plan that only counts. */
export const NO_DOCUMENTS = { probes: [], order: { by: 'score' }, keep: 0, skip: 0, content: [] } as const;

export interface Found {
  readonly key: Buffer;
  /** The score, or the distance by which the plan orders; NaN if there is none. */
  readonly rank: number;
  readonly score: number;
  /** Of `Plan.sortField`. */
  readonly value: number | Buffer | undefined;
  /** By probe. NaN unless it is the probe of a KNN clause, or of a range that the document is in. */
  readonly distances: readonly number[];
  /**
   * Undefined if it is skipped or none was asked for. For `all`, names and values in turn, both null for an expired
   * field. Otherwise a value or null for each that was asked for; a JSON value is the text of the path's first match.
   */
  readonly content: readonly (Buffer | null)[] | undefined;
}

/** One shard's answer. */
export interface Part {
  /** The documents that match. */
  readonly total: number;
  /** The documents that could not be indexed. It is complete only for the query `all` without KNN. */
  readonly failures: number;
  /** The memory of the index, and the number of its pairs of a term and a document. */
  readonly bytes: number;
  readonly postings: number;
  /** If the plan's task has filled them in. */
  readonly statistics: readonly number[] | undefined;
  /** In the plan's order. */
  readonly found: readonly Found[];
}

/** Commands on search indexes. */
import type { CommandSpec } from '../spec.js';

const COMMON = { group: 'search', since: '8.0.0', categories: ['search'] } as const;

// biome-ignore format: a table
export const SEARCH_READS: readonly CommandSpec[] = [
  {
    ...COMMON, name: 'ft.search', arity: -3, place: 'shard', slow: true, flags: ['readonly'],
    syntax: 'index query [NOCONTENT] [RETURN (fields: count:integer [field...])] [SORTBY (sort: field [order: ASC | DESC])] [LIMIT (range: offset:integer count:integer)] [PARAMS (params: count:integer [word...])] [DIALECT dialect:integer]',
    summary: 'Returns the documents of an index that match a query.',
    complexity: 'O(N), N being the number of documents with the rarest required term, or of all if there is none',
  },
  {
    ...COMMON, name: 'ft.info', arity: 2, place: 'shard', slow: true, flags: ['readonly'], syntax: 'index',
    summary: 'Returns the definition and the size of an index.',
    complexity: 'O(1), or O(N) for N documents if any has an expiry',
  },
];

/** Commands on search indexes. */
import type { CommandSpec } from '../spec.js';

const COMMON = { group: 'search', since: '8.0.0', categories: ['search'] } as const;
/** They wait for the shards, the log or other groups, which a transaction or a script cannot do. */
const ALONE = ['noscript', 'no_multi'] as const;
const PER_INDEX = 'O(N), N being the number of indexes';

// biome-ignore format: a table
export const SEARCH: readonly CommandSpec[] = [
  {
    ...COMMON, name: 'ft.create', arity: -4, flags: ['write', 'denyoom', ...ALONE],
    syntax: 'index [ON type] [PREFIX (prefixes: count:integer prefix...)] [STOPWORDS (stopwords: count:integer [stopword...])] SCHEMA field...',
    summary: 'Defines an index of the hashes or JSON documents under some prefixes.',
    complexity: 'O(1); existing keys are indexed in the background',
  },
  {
    ...COMMON, name: 'ft.dropindex', arity: -2, flags: ['write', ...ALONE], syntax: 'index [DD]',
    summary: 'Deletes an index, and with DD its documents.',
    complexity: 'O(1), or with DD O(N), N being the number of keys in the database',
  },
  {
    ...COMMON, name: 'ft._list', arity: 1, flags: ['readonly', ...ALONE], complexity: PER_INDEX,
    summary: 'Returns the names of the indexes.',
  },
  {
    ...COMMON, name: 'ft._definitions', arity: 1, flags: ['readonly', ...ALONE], complexity: PER_INDEX,
    summary: 'Returns the arguments of FT.CREATE for each index. Not a Redis command.',
  },
  {
    ...COMMON, name: 'ft.search', arity: -3, place: 'shard', slow: true, flags: ['readonly'],
    syntax: 'index query [NOCONTENT] [WITHSCORES] [SCORER scorer] [RETURN (fields: count:integer [field...])] [SORTBY (sort: field [order: ASC | DESC])] [LIMIT (range: offset:integer count:integer)] [PARAMS (params: count:integer [word...])] [DIALECT dialect:integer]',
    summary: 'Returns the documents of an index that match a query.',
    complexity: 'O(N), N being the number of documents with the rarest required term or range, or of all if there is none',
  },
  {
    ...COMMON, name: 'ft.info', arity: 2, place: 'shard', slow: true, flags: ['readonly'], syntax: 'index',
    summary: 'Returns the definition and the size of an index.',
    complexity: 'O(1), or O(N) for N vectors if it estimates their recall anew',
  },
];

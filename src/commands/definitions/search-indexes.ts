/** Commands on the definitions of search indexes. */
import type { CommandSpec } from '../spec.js';

const COMMON = { group: 'search', since: '8.0.0', categories: ['search'] } as const;
/** They wait for the shards, the log or other groups, which a transaction or a script cannot do. */
const ALONE = ['noscript', 'no_multi'] as const;
const PER_INDEX = 'O(N), N being the number of indexes';

// biome-ignore format: a table
export const SEARCH_INDEXES: readonly CommandSpec[] = [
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
];

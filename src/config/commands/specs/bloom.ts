/** Commands on Bloom filters. */
import { oneKey } from '../key-spec.js';
import type { CommandSpec } from '../spec.js';

const COMMON = { group: 'bf', since: '8.0.0', place: 'shard', categories: ['bloom'] } as const;
const WRITES = { ...COMMON, flags: ['write', 'denyoom'], keys: oneKey('RW', 'access', 'insert') } as const;
const READS = { ...COMMON, flags: ['readonly', 'fast'], keys: oneKey('RO', 'access') } as const;
const ONE_ITEM = 'O(K), K being the number of hashes of all sub-filters';
const PER_ITEM = 'O(K) for each item, K being the number of hashes of all sub-filters';
const PER_LAYER = 'O(N), N being the number of sub-filters';
const PER_BYTE = 'O(N), N being the length of the chunk';

// biome-ignore format: a table
export const BLOOM: readonly CommandSpec[] = [
  {
    ...WRITES, name: 'bf.reserve', arity: -4, summary: 'Creates an empty Bloom filter.', complexity: 'O(1)',
    syntax: 'key error_rate:double capacity:integer [EXPANSION expansion:integer] [NONSCALING]',
    flags: ['write', 'denyoom', 'fast'], keys: oneKey('RW', 'insert'),
  },
  {
    ...WRITES, name: 'bf.add', arity: 3, summary: 'Adds an item to a Bloom filter, creating it if needed.',
    complexity: ONE_ITEM, syntax: 'key item',
  },
  {
    ...WRITES, name: 'bf.madd', arity: -3, summary: 'Adds items to a Bloom filter, creating it if needed.',
    complexity: PER_ITEM, syntax: 'key item...',
  },
  {
    ...WRITES, name: 'bf.insert', arity: -4, complexity: PER_ITEM,
    summary: 'Adds items to a Bloom filter, creating it with the given settings if needed.',
    syntax: 'key [CAPACITY capacity:integer] [ERROR error:double] [EXPANSION expansion:integer] [NOCREATE] [NONSCALING] ITEMS item...',
  },
  {
    ...READS, name: 'bf.exists', arity: 3, summary: 'Tells whether an item may have been added to a Bloom filter.',
    complexity: ONE_ITEM, syntax: 'key item',
  },
  {
    ...READS, name: 'bf.mexists', arity: -3, summary: 'Tells for each item whether it may have been added to a Bloom filter.',
    complexity: PER_ITEM, syntax: 'key item...',
  },
  {
    ...READS, name: 'bf.info', arity: -2, summary: 'Returns the capacity, size and settings of a Bloom filter.',
    complexity: PER_LAYER, syntax: 'key [(field: CAPACITY | SIZE | FILTERS | ITEMS | EXPANSION)]',
  },
  {
    ...READS, name: 'bf.card', arity: 2, summary: 'Returns the number of items that a Bloom filter has taken as new.',
    complexity: PER_LAYER, syntax: 'key',
  },
  {
    ...READS, name: 'bf.debug', arity: 2, summary: 'Describes the sub-filters of a Bloom filter.',
    complexity: PER_LAYER, syntax: 'key',
  },
  {
    ...READS, name: 'bf.scandump', arity: 3, summary: 'Returns the next chunk of a Bloom filter, for BF.LOADCHUNK.',
    complexity: PER_BYTE, syntax: 'key iterator:integer',
  },
  {
    ...WRITES, name: 'bf.loadchunk', arity: 4, summary: 'Restores a chunk of a Bloom filter from BF.SCANDUMP.',
    complexity: PER_BYTE, syntax: 'key iterator:integer data', keys: oneKey('RW', 'update'),
  },
];

/** The memory of an index: it is counted, evicted with its keys, and freed. */
import { describe, expect, it } from 'vitest';
import { FakeClock } from '../../../support/fake-clock.js';
import { Random } from '../../../support/random.js';
import { type Arg, request } from '../../../support/resp.js';
import { Stack, type StackOptions } from '../../../support/stack.js';
import { housekeep } from '../../../support/values.js';
import { countOf, createIndex, floatBytes, indexBytes, randomVector, search, sendMany, usedBytes } from './support.js';

const MIB = 2 ** 20;
const SCHEMA = 'PREFIX 1 d: SCHEMA text TEXT tag TAG v VECTOR HNSW 6 TYPE FLOAT32 DIM 256 DISTANCE_METRIC L2';

function storing(seed: number): (i: number) => Arg[] {
  const random = new Random(seed);
  return (i) => {
    const text = Array.from({ length: 20 }, () => `w${random.below(5000)}`).join(' ');
    return ['HSET', `d:${i}`, 'text', text, 'tag', 'a', 'v', floatBytes(randomVector(random, 256))];
  };
}

const keyCount = async (stack: Stack): Promise<number> => Number((await stack.line('DBSIZE')).slice(1));

describe('the memory of an index', () => {
  it('is what INFO says, and all is freed with its keys or with the index', async () => {
    const stack = new Stack();
    await sendMany(stack, 2000, storing(1));
    housekeep(stack);
    const keysAlone = usedBytes(stack);
    await createIndex(stack, SCHEMA);
    housekeep(stack);
    expect(indexBytes(stack) / (usedBytes(stack) - keysAlone)).toBeCloseTo(1, 0.7);
    expect(await stack.line('INFO memory')).toContain(`mem_search_indexes:${indexBytes(stack)}\r\n`);
    await search(stack, '*=>[KNN 50 @v $v]', 'PARAMS', 2, 'v', Buffer.alloc(1024), 'SORTBY', 'text', 'DIALECT', 2);
    await stack.line('FT.DROPINDEX i');
    housekeep(stack);
    expect([usedBytes(stack), indexBytes(stack)]).toEqual([keysAlone, 0]);

    await createIndex(stack, SCHEMA);
    await sendMany(stack, 2000, storing(2));
    housekeep(stack);
    await sendMany(stack, 2000, (i) => ['DEL', `d:${i}`]);
    housekeep(stack);
    expect(indexBytes(stack)).toBeLessThan(20_000);
  });

  it.each<[string, StackOptions]>([
    ['one shard', { maxmemory: '8mb', maxmemoryPolicy: 'allkeys-lru' }],
    ['three shards', { maxmemory: '16mb', maxmemoryPolicy: 'allkeys-lru', shards: 3 }],
    ['the limit of the database', { databaseMaxmemory: '0 8mb', databaseMaxmemoryPolicy: '0 allkeys-lru' }],
  ])('is evicted with the keys, and no more of them than needed: %s', async (_, options) => {
    const stack = new Stack(options);
    const limit = options.shards === 3 ? 16 * MIB : 8 * MIB;
    await createIndex(stack, SCHEMA);
    expect(await sendMany(stack, 12_000, storing(3))).toEqual([]);
    housekeep(stack);
    expect(await countOf(stack, '@tag:{a}')).toBe(await keyCount(stack));
    expect(usedBytes(stack) / limit).toBeGreaterThan(0.8);
    expect(usedBytes(stack) / limit).toBeLessThan(1.05);
    expect(indexBytes(stack) / usedBytes(stack)).toBeGreaterThan(0.3);

    expect(await sendMany(stack, 3 * (limit >> 10), (i) => ['SET', `s:${i}`, 'x'.repeat(1000)])).toEqual([]);
    housekeep(stack);
    expect(await keyCount(stack)).toBeGreaterThan((0.6 * limit) / 1100);
  });

  it('is not what a large LIMIT takes its memory from, nor are the keys', async () => {
    const stack = new Stack({ maxmemory: '6mb', maxmemoryPolicy: 'allkeys-lru' });
    await createIndex(stack, 'SCHEMA n NUMERIC');
    await sendMany(stack, 40_000, (i) => ['HSET', `document:${i}`, 'n', i]);
    housekeep(stack);
    const [keys, bytes] = [await keyCount(stack), usedBytes(stack)];
    expect(keys).toBeLessThan(40_000);
    expect((await search(stack, '*', 'LIMIT', 0, 100_000)).keys).toHaveLength(keys);
    housekeep(stack);
    expect([await keyCount(stack), usedBytes(stack)]).toEqual([keys, bytes]);
  });

  it.each([
    [5, ['found']],
    [24, ['-OOM', 'found']],
  ])('stays, as do the keys, when %i large searches run together', async (count, outcomes) => {
    const stack = new Stack({ maxmemory: '8mb', maxmemoryPolicy: 'allkeys-lru', clock: new FakeClock(undefined, 0.1) });
    const fields = Array.from({ length: 6 }, (_, i) => [i, 'x'.repeat(50)]).flat();
    await createIndex(stack, 'SCHEMA n NUMERIC');
    await sendMany(stack, 16_000, (i) => ['HSET', `d:${i}`, 'n', i, ...fields]);
    housekeep(stack);
    const keys = await keyCount(stack);
    const readers = Array.from({ length: count }, () => stack.connect());
    for (const [i, reader] of readers.entries())
      reader.send(request('FT.SEARCH', 'i', '*', 'RETURN', 1, 'n', 'LIMIT', 0, keys - 100 * i));
    await stack.settle();
    const kinds = readers.map((reader) => reader.takeBytes().toString('latin1', 0, 4).replace(/^\*.*/, 'found'));
    housekeep(stack);
    expect([...new Set(kinds)].sort()).toEqual(outcomes);
    expect(await keyCount(stack)).toBeGreaterThan(0.98 * keys);
  });

  it('makes writes fail without eviction, and searches still find every stored key', async () => {
    const stack = new Stack({ maxmemory: '6mb', maxmemoryPolicy: 'noeviction' });
    await createIndex(stack, SCHEMA);
    expect(new Set((await sendMany(stack, 4000, storing(4))).map((error) => error.slice(0, 4)))).toEqual(
      new Set(['-OOM']),
    );
    expect(await countOf(stack, '@tag:{a}')).toBe(await keyCount(stack));
    expect(usedBytes(stack)).toBeLessThan(7 * MIB);
  });

  it('is incomplete if it is created over keys that leave no space, until there is some', async () => {
    const stack = new Stack({ maxmemory: '12mb', maxmemoryPolicy: 'noeviction' });
    await sendMany(stack, 7000, storing(5));
    await createIndex(stack, SCHEMA);
    expect(await stack.line('FT.SEARCH i *')).toMatch(/^-OOM the index is incomplete/);
    expect(await stack.line('HGET d:1 tag')).toBe('$1\r\na\r\n');
    await sendMany(stack, 4000, (i) => ['DEL', `d:${i}`]);
    expect(await countOf(stack, '@tag:{a}')).toBe(3000);
  });
});

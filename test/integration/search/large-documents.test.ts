/** A search finds a large document, or fails. */
import { createServer } from 'ringshard';
import { expect, it, onTestFinished } from 'vitest';
import { folderOf } from '../../support/load/folders.js';

const MIB = 2 ** 20;
const textOf = (mebibytes: number): string => `${`${'x'.repeat(1023)} `.repeat(1024 * mebibytes)}finis`;

async function start(on: string, path: string, options: object = {}) {
  const server = await createServer({ maxmemory: '512mb', dir: folderOf({}), ...options });
  onTestFinished(() => server.close());
  const client = server.client();
  const vector = `${path}v AS v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2`;
  await client.call('FT.CREATE', ...`i ON ${on} SCHEMA ${path}t AS t TEXT ${path}g AS g TAG ${vector}`.split(' '));
  const count = async (query: string, ...more: (string | number)[]): Promise<unknown> =>
    ((await client.call('FT.SEARCH', 'i', query, 'NOCONTENT', ...more)) as Map<string, unknown>).get('total_results');
  return { client, count };
}

it.each([{ shards: 1 }, { shards: 2, appendonly: true }])('finds a hash of 24 MiB with %o', async (options) => {
  const { client, count } = await start('HASH', '', options);
  await client.call('HSET', 'book', 't', textOf(24), 'g', 'novel');
  expect([await count('finis'), await count('@g:{novel}'), await count('*')]).toEqual([1, 1, 1]);
});

it('finds a JSON document of 15 MiB', async () => {
  const { client, count } = await start('JSON', '$.');
  await client.call('JSON.SET', 'book', '$', JSON.stringify({ t: `line\n${textOf(15)}`, g: 'novel' }));
  expect([await count('finis'), await count('@g:{novel}')]).toEqual([1, 1]);
});

it('finds a large document in a full cache', async () => {
  const { client, count } = await start('HASH', '', { maxmemory: '48mb', maxmemoryPolicy: 'allkeys-lru' });
  for (let i = 0; i < 600; i++) await client.set(`filler${i}`, crypto.getRandomValues(Buffer.alloc(MIB / 16)));
  for (let i = 0; i < 600; i++) await client.set(`more${i}`, crypto.getRandomValues(Buffer.alloc(MIB / 16)));
  await client.call('HSET', 'book', 't', textOf(4), 'g', 'novel');
  expect([await count('finis'), await count('@g:{novel}')]).toEqual([1, 1]);
});

it('fails every search while a document is too large to index, and FT.INFO names it', async () => {
  const { client, count } = await start('HASH', '', { shards: 2 });
  await client.call('HSET', 'a-wrong-vector', 'v', 'x');
  await client.call('HSET', 'small', 't', 'finis', 'v', 'abcd');
  await client.call('HSET', 'tome', 't', textOf(32), 'g', 'novel', 'v', 'abcd');
  const searches: [string, ...(string | number)[]][] = [
    ['finis'],
    ['@g:{novel}'],
    ['*', 'LIMIT', 0, 0],
    ['*=>[KNN 2 @v $v]', 'DIALECT', 2, 'PARAMS', 2, 'v', 'abcd'],
  ];
  for (const words of searches) await expect(count(...words), words[0]).rejects.toThrow('too large to index');
  const inScript = client.call('EVAL', "return redis.call('FT.SEARCH', 'i', 'finis')", 0);
  await expect(inScript).rejects.toThrow('too large to index');
  const errors = ((await client.call('FT.INFO', 'i')) as Map<string, Map<string, unknown>>).get('Index Errors');
  expect(errors?.get('last indexing error key')).toBe('tome');
  await client.call('DEL', 'tome');
  expect([await count('finis'), await count('*', 'LIMIT', 0, 0)]).toEqual([1, 1]);
});

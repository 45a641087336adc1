/** Nearest neighbours and ranges, against a plain scan. */
import { describe, expect, it } from 'vitest';
import { Random } from '../../../support/random.js';
import { Stack } from '../../../support/stack.js';
import { housekeep } from '../../../support/values.js';
import { createIndex, floatBytes, randomVector, search, sendMany } from './support.js';

function distanceOf(metric: string, a: Float32Array, b: Float32Array): number {
  let [product, first, second, squares] = [0, 0, 0, 0];
  for (let i = 0; i < a.length; i++) {
    const [x, y] = [a[i] as number, b[i] as number];
    product += x * y;
    first += x * x;
    second += y * y;
    squares += (x - y) ** 2;
  }
  if (metric !== 'COSINE') return Math.fround(metric === 'L2' ? squares : 1 - product);
  return first * second === 0 ? 1 : Math.fround(Math.max(0, 1 - product / Math.sqrt(first * second)));
}

const keyOf = (i: number): string => `d:${String(i).padStart(5, '0')}`;

function ranking(metric: string, vectors: Float32Array[], query: Float32Array, every = 1): [number, string][] {
  const ranked = vectors.flatMap((one, i): [number, string][] =>
    i % every ? [] : [[distanceOf(metric, one, query), keyOf(i)]],
  );
  return ranked.sort(([a], [b]) => Number(a > b) - Number(a < b));
}

async function load(algorithm: string, metric: string, vectors: Float32Array[]): Promise<Stack> {
  const stack = new Stack();
  const field = `v VECTOR ${algorithm} 6 TYPE FLOAT32 DIM ${vectors[0]?.length} DISTANCE_METRIC ${metric}`;
  await createIndex(stack, `SCHEMA n NUMERIC ${field}`);
  await sendMany(stack, vectors.length, (i) => [
    'HSET',
    keyOf(i),
    'n',
    i % 50,
    'v',
    floatBytes(vectors[i] as Float32Array),
  ]);
  housekeep(stack);
  return stack;
}

async function keysFor(stack: Stack, query: string, vector: Float32Array): Promise<string[]> {
  return (await search(stack, query, 'PARAMS', 2, 'v', floatBytes(vector), 'NOCONTENT', 'LIMIT', 0, 500, 'DIALECT', 2))
    .keys;
}

describe.each(['COSINE', 'L2', 'IP'])('%s', (metric) => {
  /** Each strains the bound by which rows are ruled out. */
  const shapes: Record<string, (random: Random) => Float32Array> = {
    'one dimension': (random) => randomVector(random, 1),
    'an odd number of dimensions': (random) => randomVector(random, 37),
    'near one another': (random) => randomVector(random, 64, 0.01).map((x) => x + 1),
    'one large component': (random) => randomVector(random, 40).fill(500, 0, 1),
    'all sizes': (random) => randomVector(random, 8, random.pick([0, 1e-44, 1e-30, 1e-10, 1, 1e10, 1e30, 5e37])),
    'the most dimensions, all at the limit': (random) => randomVector(random, 16384, 0.001).map((x) => x + 1),
  };

  it.each(Object.entries(shapes))('is exact in a FLAT field with %s', async (_, draw) => {
    const random = new Random(1);
    const vectors = Array.from({ length: draw(random).length > 1000 ? 20 : 400 }, () => draw(random));
    const stack = await load('FLAT', metric, vectors);
    for (let i = 0; i < 8; i++) {
      const query = draw(random);
      const expected = ranking(metric, vectors, query);
      expect(await keysFor(stack, '*=>[KNN 5 @v $v]', query)).toEqual(expected.slice(0, 5).map(([, key]) => key));
      const radius = Math.min(Math.max(expected[10]?.[0] as number, 0), 1e38);
      const within = expected.filter(([distance]) => distance <= radius).map(([, key]) => key);
      expect((await keysFor(stack, `@v:[VECTOR_RANGE ${radius} $v]`, query)).toSorted()).toEqual(within.toSorted());
    }
  });

  it('finds nearly all neighbours in a large HNSW field, also with a filter, although clusters arrive in turn', async () => {
    const random = new Random(2);
    const centres = Array.from({ length: 6 }, () => randomVector(random, 256).map((x) => x + 2));
    const directions = Array.from({ length: 12 }, () => randomVector(random, 256, 0.2));
    const near = (centre: Float32Array): Float32Array => {
      const vector = centre.slice();
      for (const [i, factor] of randomVector(random, directions.length).entries())
        for (let j = 0; j < vector.length; j++)
          vector[j] = (vector[j] as number) + factor * (directions[i]?.[j] as number);
      return vector;
    };
    const vectors = Array.from({ length: 10_200 }, (_, i) => near(centres[Math.floor(i / 1700)] as Float32Array));
    const stack = await load('HNSW', metric, vectors);
    for (const [filter, every] of [
      ['*', 1],
      ['@n:[0 0]', 50],
    ] as const) {
      let hits = 0;
      for (const query of centres.map(near)) {
        const found = await keysFor(stack, `(${filter})=>[KNN 10 @v $v]`, query);
        hits += ranking(metric, vectors, query, every)
          .slice(0, 10)
          .filter(([, key]) => found.includes(key)).length;
      }
      expect(hits).toBeGreaterThanOrEqual(58);
    }
  });
});

describe('the recall of a large HNSW field', () => {
  const QUERIES = 20;
  const sparse = (random: Random): Float32Array => {
    const vector = new Float32Array(384);
    for (let i = random.between(3, 100); i > 0; i--) vector[Math.floor(384 ** (random.word() / 2 ** 32)) - 1]++;
    return vector;
  };

  it.each<[string, (random: Random) => Float32Array, number, number]>([
    ['unequal variances', (random) => randomVector(random, 256).map((x, i) => x / (1 + i) ** 0.8), 0.98, 1],
    ['a common offset', (random) => randomVector(random, 256).map((x, i) => 3 + x / (1 + i)), 0.9, 1],
    ['few axes that are not zero', sparse, 0.93, 1],
    ['noise', (random) => randomVector(random, 256), 0.6, 0.95],
  ])('is what FT.INFO estimates, with %s', async (_, draw, least, most) => {
    const random = new Random(3);
    const vectors = Array.from({ length: 10_200 }, () => draw(random));
    const stack = await load('HNSW', 'COSINE', vectors);
    let hits = 0;
    for (const query of Array.from({ length: QUERIES }, () => draw(random))) {
      const found = await keysFor(stack, '*=>[KNN 10 @v $v]', query);
      hits += ranking('COSINE', vectors, query).filter(([, key], i) => i < 10 && found.includes(key)).length;
    }
    const recall = hits / QUERIES / 10;
    const estimate = /estimated_recall\r\n\*2\r\n\$1\r\nv\r\n\$\d\r\n(.+)\r\n$/.exec(await stack.line('FT.INFO i'));
    expect(recall).toBeGreaterThanOrEqual(least);
    expect(recall).toBeLessThanOrEqual(most);
    expect(Math.abs(Number(estimate?.[1]) - recall)).toBeLessThan(0.08);
  });
});

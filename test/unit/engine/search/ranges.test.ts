/** Numbers, places and the first documents by a number are found without testing all documents. */
import { beforeAll, describe, expect, it } from 'vitest';
import { scoreOf as geohashOf, metresBetween, positionOf } from '../../../fuzz/model/geo.js';
import { steppingStack } from '../../../support/midway.js';
import { Random } from '../../../support/random.js';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { housekeep } from '../../../support/values.js';
import { createIndex, resultsOf, search, sendMany } from './support.js';

const LATITUDE_LIMIT = 85.05112878;

describe('in a large index', () => {
  let stack: Stack;

  /** The keys, and the rounds of the event loop in which the shard has worked for them. */
  async function run(query: string, options = ''): Promise<[string[], number]> {
    const client = stack.connect();
    client.send(request('FT.SEARCH', 'i', query, ...`NOCONTENT ${options}`.trim().split(' ')));
    let [reply, rounds] = ['', 0];
    for (; reply === ''; reply = client.takeBytes().toString('latin1')) {
      stack.step();
      rounds += stack.shards[0]?.exports.suspendedBatches() as number;
      await new Promise(setImmediate);
    }
    return [resultsOf(reply).keys, rounds];
  }

  beforeAll(async () => {
    stack = steppingStack();
    await createIndex(stack, 'SCHEMA n NUMERIC p GEO');
    await sendMany(stack, 30_000, (i) => [
      'HSET',
      `d${i}`,
      'n',
      i,
      'p',
      `${(i % 200) / 10},${Math.floor(i / 200) / 10}`,
    ]);
    // An expiry must not make the count slow.
    await stack.line('EXPIRE d5 1000');
    housekeep(stack);
  });

  it('a search that tests all documents takes many rounds', async () => {
    expect((await run('-@n:[2 inf]'))[1]).toBeGreaterThan(5);
  });

  it.each([
    ['@n:[7 (9]', '', ['d7', 'd8']],
    ['@n:[(29998 inf] | @n:[-inf 0]', '', ['d0', 'd29999']],
    ['@n:[0 inf] @p:[1 1 1 km]', '', ['d2010']],
    ['*', 'SORTBY n DESC LIMIT 1 2', ['d29998', 'd29997']],
    ['*', 'SORTBY n LIMIT 0 2', ['d0', 'd1']],
  ])('%s %s takes one', async (query, options, keys) => {
    expect(await run(query, options)).toEqual([keys, 0]);
  });
});

it('a circle has its places also at the edges of the map', async () => {
  const stack = new Stack();
  const random = new Random(1);
  const near = (edge: number): number =>
    random.pick([-1, 1]) *
    random.pick([edge, edge - random.below(300) / 1000, random.below(300) / 1000, random.below(edge)]);
  const place = (): [number, number] => [near(180), near(LATITUDE_LIMIT)];
  // As in Redis, the eastern and northern edges are stored exactly.
  const stored = (one: [number, number]): [number, number] => {
    const [longitude, latitude] = positionOf(geohashOf(one));
    return [one[0] === 180 ? 180 : longitude, one[1] === LATITUDE_LIMIT ? LATITUDE_LIMIT : latitude];
  };
  const places = Array.from({ length: 2000 }, place);
  await createIndex(stack, 'SCHEMA p GEO');
  expect(await sendMany(stack, places.length, (i) => ['HSET', i, 'p', `${places[i]}`])).toEqual([]);
  for (let i = 0; i < 300; i++) {
    const [centre, metres] = [place(), 1 + random.below(3 * 10 ** random.between(1, 7))];
    const within = places.flatMap((one, key) => (metresBetween(centre, stored(one)) <= metres ? `${key}` : []));
    const query = `@p:[${centre.join(' ')} ${metres} m]`;
    expect((await search(stack, query, 'NOCONTENT', 'LIMIT', 0, places.length)).keys, query).toEqual(within.sort());
  }
});

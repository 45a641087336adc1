/** Searches while their documents are written, and documents that are indexed in steps. */
import { describe, expect, it } from 'vitest';
import { steppingStack } from '../../../support/midway.js';
import { Random } from '../../../support/random.js';
import { type Arg, request } from '../../../support/resp.js';
import type { Stack } from '../../../support/stack.js';
import { housekeep, names } from '../../../support/values.js';
import { countOf, createIndex, floatBytes, randomVector, resultsOf, search, sendMany } from './support.js';

const DOCUMENTS = 3000;
const VECTOR = floatBytes([1, 0]);

/** Calls `write` between the steps of a search, and frees what it has removed. Returns the reply and the calls. */
async function searchAmid(stack: Stack, args: Arg[], write: () => Arg[][]): Promise<[string, number]> {
  const reader = stack.connect();
  reader.send(request('FT.SEARCH', 'i', ...args));
  while (stack.shards[0]?.exports.suspendedBatches() === 0) {
    stack.step();
    await new Promise(setImmediate);
  }
  let rounds = 0;
  do {
    stack.step();
    // An earlier connection may still be waiting for a reply.
    stack.connect().send(Buffer.concat(write().map((words) => request(...words))));
    stack.step();
    await new Promise(setImmediate);
    if (rounds++ % 3 !== 2) housekeep(stack);
  } while (stack.shards[0]?.exports.suspendedBatches() !== 0);
  await stack.settle();
  return [reader.takeBytes().toString('latin1'), rounds];
}

describe('a search amid writes', () => {
  const everything = ['LIMIT', 0, 2 * DOCUMENTS, 'DIALECT', 2];

  it.each([
    ['hel*'],
    ['@tag:{a|b}'],
    ['%helm%'],
    ['@n:[0 +inf]'],
    [`*=>[KNN ${DOCUMENTS} @v $v]`],
    ['@v:[VECTOR_RANGE 9 $v]'],
  ])('finds each document once for %s, however it is rewritten', async (query) => {
    const stack = steppingStack();
    const random = new Random(1);
    const keys = names('d:', DOCUMENTS);
    let version = 0;
    const store = (key: string): Arg[] => {
      // The search takes several steps for these postings. Meanwhile the other documents change sides.
      const isBetween = query === 'hel*' && /[0-4]$/.test(key);
      const text = isBetween ? names('helm', 120).join(' ') : random.pick(['hela', 'helz']);
      const tag = random.pick(['a', 'b']);
      return ['HSET', key, 'text', text, 'tag', tag, 'n', ++version, 'v', floatBytes(randomVector(random, 2))];
    };
    await createIndex(
      stack,
      'PREFIX 1 d: SCHEMA text TEXT tag TAG n NUMERIC v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC COSINE',
    );
    await sendMany(stack, DOCUMENTS, (i) => store(keys[i] as string));
    housekeep(stack);
    const rewrite = (key: string): Arg[][] =>
      random.pick([
        [store(key)],
        [['MULTI'], ['DEL', key], store(key), ['EXEC']],
        [store(`new${key}`), ['COPY', `new${key}`, key, 'REPLACE']],
      ]);
    // A search within a transaction indexes the state between its writes.
    const halfway = (key: string): Arg[][] => [
      ['MULTI'],
      store(key),
      ['DEL', key],
      ['FT.SEARCH', 'i', 'none'],
      store(key),
      ['EXEC'],
    ];
    const write = () => [
      ...Array.from({ length: 30 }, () => rewrite(random.pick(keys))).flat(),
      ...halfway(random.pick(keys)),
    ];
    const [reply, rounds] = await searchAmid(stack, [query, 'PARAMS', 2, 'v', VECTOR, ...everything], write);
    expect(rounds).toBeGreaterThan(3);
    expect(resultsOf(reply).keys.toSorted()).toEqual(keys.toSorted());
    expect(resultsOf(reply).total).toBe(DOCUMENTS);
  });

  it('returns no key twice that is deleted and written again, and each with content that matches', async () => {
    const stack = steppingStack();
    const random = new Random(2);
    await createIndex(stack, 'SCHEMA tag TAG');
    await sendMany(stack, DOCUMENTS, (i) => ['HSET', `d:${i}`, 'tag', 'a']);
    housekeep(stack);
    const change = (key: string): Arg[] =>
      random.pick([
        ['DEL', key],
        ['HSET', key, 'tag', 'a'],
        ['HSET', key, 'tag', 'b'],
      ]);
    const write = () => Array.from({ length: 300 }, () => change(`d:${random.below(DOCUMENTS)}`));
    const [reply, rounds] = await searchAmid(stack, ['@tag:{a}', 'SORTBY', 'tag', ...everything], write);
    const { total, keys, documents } = resultsOf(reply);
    expect(rounds).toBeGreaterThan(3);
    expect([new Set(keys).size, keys.length]).toEqual([total, total]);
    expect(new Set(documents.map(({ tag }) => tag))).toEqual(new Set(['a']));
  });

  it('finds the highest numbers, although those that were highest at its start go', async () => {
    const stack = steppingStack();
    await createIndex(stack, 'SCHEMA n NUMERIC');
    await sendMany(stack, 20_000, (i) => ['HSET', `d:${i}`, 'n', i]);
    housekeep(stack);
    const changes = Array.from({ length: 500 }, (_, i) => ['HSET', `d:${19_999 - i}`, 'n', -1]);
    const [reply] = await searchAmid(stack, ['*', 'SORTBY', 'n', 'DESC', 'LIMIT', 0, 4000], () => changes.splice(0));
    const numbers = resultsOf(reply).documents.map(({ n }) => Number(n));
    const unchanged = numbers.filter((n) => n < 19_500);
    expect([numbers.length, unchanged]).toEqual([4000, unchanged.map((_, i) => 19_499 - i)]);
  });

  it.each([
    [['SWAPDB', 0, 1], '*3\r\n:1\r\n$5\r\nother\r\n*2\r\n$3\r\ntag\r\n$1\r\na\r\n'],
    [['FT.DROPINDEX', 'i'], '-i: no such index\r\n'],
  ])('begins again after %j', async (change, expected) => {
    const stack = steppingStack();
    await createIndex(stack, 'SCHEMA tag TAG');
    await stack.askAll(['SELECT', 1], ['HSET', 'other', 'tag', 'a'], ['SELECT', 0]);
    await sendMany(stack, 20_000, (i) => ['HSET', `d:${i}`, 'tag', 'a']);
    const changes = [change];
    expect((await searchAmid(stack, ['@tag:{a}'], () => changes.splice(0)))[0]).toBe(expected);
  });
});

describe('a long document', () => {
  it('is found by its last word at once, and indexed and removed in steps', async () => {
    const stack = steppingStack();
    const steps = (): number => {
      let count = 0;
      while (stack.shards[0]?.exports.housekeep() !== 0) count++;
      return count;
    };
    await createIndex(stack, 'SCHEMA text TEXT');
    await stack.ask('HSET', 'd', 'text', names('w', 30_000).join(' '));
    expect((await search(stack, 'w29999', 'NOCONTENT', 'SCORER', 'DOCSCORE')).keys).toEqual(['d']);
    expect(steps()).toBeGreaterThan(100);
    expect(await countOf(stack, '"w29998 w29999"')).toBe(1);
    await stack.line('DEL d');
    expect(await countOf(stack, 'w29999')).toBe(0);
    expect(steps()).toBeGreaterThan(100);
  });
});

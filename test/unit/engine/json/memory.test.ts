/** The memory that JSON commands borrow and leave behind, and appends to long strings. */
import { describe, expect, it } from 'vitest';
import { HEAP, MIB, PAGE } from '../../../../src/engine/layout/memory.js';
import type { Engine } from '../../../../src/shards/wasm/engine.js';
import { Random } from '../../../support/random.js';
import { type Arg, bulkBytes } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';
import { expectNoLeak, housekeep, names } from '../../../support/values.js';

const engineOf = (stack: Stack) => (stack.shards[0] as Engine).exports;
const heapOf = (stack: Stack) => engineOf(stack).heapPages() * PAGE;
const stringOf = (bytes: number) => `"${'x'.repeat(bytes)}"`;
const ZEROS = JSON.stringify(Array.from({ length: 1000 }, () => 0));

it.each<[string, (i: number) => Arg[]]>([
  ['SET', (i) => ['JSON.SET', 'k', `$.m${i}`, i]],
  ['MSET', (i) => ['JSON.MSET', 'k', `$.m${i}`, i]],
  ['MERGE', (i) => ['JSON.MERGE', 'k', '$', `{"m${i}":1}`]],
  ['ARRAPPEND', (i) => ['JSON.ARRAPPEND', 'k', '$.list', i]],
  ['ARRPOP', () => ['JSON.ARRPOP', 'k', '$.list', 0]],
  ['DEL', () => ['JSON.DEL', 'k', '$.list[-1]']],
])('a pipeline of JSON.%s piles up no garbage', async (_, request) => {
  const stack = new Stack();
  await stack.ask('JSON.SET', 'k', '$', JSON.stringify({ list: names('element', 20_000) }));
  const replies = await stack.askAll(...Array.from({ length: 3000 }, (_, i) => request(i)));
  expect(replies.filter((reply) => reply.startsWith('-'))).toEqual([]);
  expect(heapOf(stack)).toBeLessThan(2 * MIB);
  await expectNoLeak(stack);
});

it('JSON.ARRPOP applies with more long elements than a reply has references', async () => {
  const stack = new Stack({ maxmemory: 1024 * MIB });
  const arrays = [10_500, 1000].map((length) => [Array.from({ length }, () => 'x'.repeat(99))]);
  await stack.ask('JSON.SET', 'k', '$', JSON.stringify(arrays));
  const pop = ['JSON.ARRPOP', 'k', `$[${'0,1,'.repeat(290)}0]`];
  expect(await stack.askAll(['CLIENT', 'REPLY', 'SKIP'], pop, ['JSON.DEBUG', 'MEMORY', 'k'])).toEqual([':7\r\n']);
});

describe.each([1, 3])('with 20 MiB on %i shards', (shards) => {
  /** `k` takes over half of it. */
  async function open(maxmemoryPolicy: 'allkeys-lru' | 'noeviction'): Promise<Stack> {
    const stack = new Stack({ shards, maxmemory: 20 * MIB, maxmemoryPolicy });
    await stack.askAll(['JSON.SET', 'k', '$', ZEROS], ['JSON.SET', 'other', '$', ZEROS]);
    expect(await stack.ask('JSON.SET', 'k', '$.*', stringOf(10_000))).toBe('+OK\r\n');
    return stack;
  }

  it('a read keeps its key, though both do not fit', async () => {
    const stack = await open('allkeys-lru');
    const [reply] = await stack.askAll(['JSON.GET', 'k', '$', '$.*'], ['JSON.SET', '{k}2', '$', 1]);
    expect(reply?.length).toBeGreaterThan(20_000_000);
    housekeep(stack);
    expect(await stack.line('DBSIZE')).toBe(':3\r\n');
  });

  it('the limit holds for what a write stores, also after long replies', async () => {
    const stack = await open('noeviction');
    for (let i = 0; i < 8; i++) expect((await stack.line('JSON.GET k')).length).toBeGreaterThan(10_000_000);
    for (const name of ['JSON.SET', 'JSON.MSET', 'JSON.MERGE'])
      expect(await stack.ask(name, 'other', '$.*', stringOf(15_000))).toMatch(/^-OOM/);
    expect(await stack.line('JSON.GET other')).toContain(ZEROS);
    const replies = await stack.askAll(['DEL', 'k'], ['JSON.SET', 'other', '$.*', stringOf(5000)]);
    expect(replies).toEqual([':1\r\n', '+OK\r\n']);
    await expectNoLeak(stack);
  });

  it('JSON.MSET does not evict for keys that exist', async () => {
    const stack = new Stack({ shards, maxmemory: 20 * MIB, maxmemoryPolicy: 'volatile-lru' });
    const keys = names('m', 10_000);
    const size = async () => Number((await stack.line('DBSIZE')).slice(1));
    await stack.ask('JSON.MSET', ...keys.flatMap((key) => [key, '$', 1]));
    await stack.askAll(...names('ballast', 12_000).map((key) => ['SET', key, 'x'.repeat(2000), 'EX', 999]));
    const before = await size();
    expect(before).toBeLessThan(22_000);
    expect(await stack.ask('JSON.MSET', ...keys.flatMap((key) => [key, '$', 2]))).toBe('+OK\r\n');
    expect((before - (await size())) * 2000).toBeLessThan(2.5 * MIB);
    expect(await stack.ask('JSON.MGET', ...keys, '.')).toBe(`*10000\r\n${'$1\r\n2\r\n'.repeat(10_000)}`);
  });

  it.each(['JSON.SET', 'JSON.MSET'])('%s evicts nothing for a document that can never fit', async (name) => {
    const stack = new Stack({ shards, maxmemory: 12 * MIB, maxmemoryPolicy: 'allkeys-lru' });
    await stack.ask('JSON.SET', 'k', '$', ZEROS);
    expect(await stack.ask(name, 'k', '$.*', stringOf(15_000))).toMatch(/^-OOM/);
    housekeep(stack);
    expect(await stack.line('JSON.GET k')).toContain(ZEROS);
  });
});

describe.each<[string, (text: string) => unknown]>([
  ['$', (text) => text],
  ['$.text', (text) => ({ a: 1, text, z: names('z', 30_000) })],
  ['$[1]', (text) => [1, text, 2]],
])('JSON.STRAPPEND at %s', (path, documentWith) => {
  const encoded = (value: unknown) => Buffer.from(JSON.stringify(value));

  it('counts the bytes, and leaves copies as they were', async () => {
    const [stack, random] = [new Stack(), new Random(1)];
    const copies = new Map<string, string>();
    let text = '';
    await stack.ask('JSON.SET', 'k', '$', encoded(documentWith(text)));
    for (let i = 0; i < 400; i++) {
      const piece = Array.from({ length: random.below(300) }, () => random.pick([...'uuué"\\\n\x01'])).join('');
      text += piece;
      const length = `*1\r\n:${Buffer.byteLength(text)}\r\n`;
      const replies = await stack.askAll(['JSON.STRAPPEND', 'k', path, encoded(piece)], ['JSON.STRLEN', 'k', path]);
      expect(replies).toEqual([length, length]);
      if (random.chance(0.05)) {
        await stack.ask('COPY', 'k', `copy${i}`);
        copies.set(`copy${i}`, text);
      } else if (i % 20 === 0) {
        // A new string may get the pages of one that was measured.
        text = text.slice(9);
        await stack.ask('JSON.SET', 'k', path, encoded(text));
      }
    }
    for (const [key, kept] of copies.set('k', text)) {
      const stored = bulkBytes(Buffer.from(await stack.ask('JSON.GET', key), 'latin1'));
      expect(stored.equals(encoded(documentWith(kept))), key).toBe(true);
    }
    await expectNoLeak(stack);
  });

  it('extends a long string where it is, without reading it', async () => {
    const stack = new Stack();
    await stack.ask('JSON.SET', 'k', '$', encoded(documentWith('x'.repeat(100_000))));
    await stack.ask('JSON.STRAPPEND', 'k', path, `"${'x'.repeat(5000)}"`);
    await stack.ask('JSON.STRAPPEND', 'k', path, '"first"');
    const heap = Buffer.from((stack.shards[0] as Engine).memory.buffer, HEAP, heapOf(stack));
    const at = heap.indexOf('xxfirst');
    expect(heap.lastIndexOf('xxfirst')).toBe(at);
    // A scan would count this escape as one byte.
    heap.write('\\n', at);
    expect(await stack.ask('JSON.STRAPPEND', 'k', path, '"second"')).toBe('*1\r\n:105011\r\n');
    expect(heap.indexOf('firstsecond')).toBe(at + 2);
  });
});

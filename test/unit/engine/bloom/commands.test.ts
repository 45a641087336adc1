/** The commands on Bloom filters. Sizes and error texts are those of Redis 8.8 with its module. */
import { describe, expect, it } from 'vitest';
import { playFocused } from '../../../fuzz/focused.js';
import { BLOOM } from '../../../fuzz/generate/bloom.js';
import { bulkBytes, elementsOf, request } from '../../../support/resp.js';
import { runShortSlices } from '../../../support/short-slices.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, checkValues, expectNoLeak, names } from '../../../support/values.js';

const count = (reply: string, part: string): number => reply.split(part).length - 1;
const usage = async (stack: Stack, key: string) => Number((await stack.ask('MEMORY', 'USAGE', key)).slice(1));

it.each([1, 4])('matches the model with %i shards', { timeout: 60_000 }, (shards) =>
  playFocused(
    BLOOM,
    { keys: 8, valueMax: 70_000, elements: 400 },
    { shards, seed: shards, dispatch: 'auto', rounds: 250 },
  ),
);

it.each([
  ['a filter that does not scale', '0.01 20000 NONSCALING', 0.01],
  ['a filter that has grown nine times', '0.01 20', 0.01],
  ['a filter with a low rate', '0.001 2000 EXPANSION 4', 0.001],
])('%s has no false negatives, and keeps its error rate', async (_, settings, rate) => {
  const [added, others] = [names('user:', 20_000), names('guest:', 100_000)];
  const stack = new Stack();
  await stack.line(`BF.RESERVE f ${settings}`);
  await stack.ask('BF.MADD', 'f', ...added);
  expect(count(await stack.ask('BF.MEXISTS', 'f', ...added), ':1')).toBe(added.length);
  const wrong = count(await stack.ask('BF.MEXISTS', 'f', ...others), ':1');
  const expected = rate * others.length;
  // Three standard deviations. A much lower rate would mean that the filter wastes memory.
  expect(wrong).toBeLessThan(expected + 3 * Math.sqrt(expected));
  expect(wrong).toBeGreaterThan(expected / 4);
});

it('keeps a very low rate with small layers, where Redis has hundreds of times too many false positives', async () => {
  const stack = new Stack();
  await stack.ask('BF.INSERT', 'f', 'ERROR', 1e-6, 'CAPACITY', 100, 'ITEMS', ...names('user:', 3000));
  expect(count(await stack.ask('BF.MEXISTS', 'f', ...names('guest:', 100_000)), ':1')).toBeLessThan(3);
});

it('describes a filter in RESP2 and RESP3', async () => {
  const stack = new Stack();
  await stack.line(`BF.INSERT f CAPACITY 10 ITEMS ${names('', 100).join(' ')}`);
  await stack.line('BF.RESERVE fixed 0.1 1 NONSCALING');
  expect(await askStrings(stack, 'BF.DEBUG', 'f')).toEqual([
    'size:100',
    'bytes:16 bits:128 hashes:8 hashwidth:64 capacity:10 size:10 ratio:0.005',
    'bytes:32 bits:256 hashes:9 hashwidth:64 capacity:20 size:20 ratio:0.0025',
    'bytes:72 bits:576 hashes:10 hashwidth:64 capacity:40 size:40 ratio:0.00125',
    'bytes:160 bits:1280 hashes:11 hashwidth:64 capacity:80 size:30 ratio:0.000625',
  ]);
  const replies = async (lines: string) =>
    (await stack.askAll(...lines.split(', ').map((line) => line.split(' ')))).join('');
  const fields = 'BF.INFO f size, BF.INFO f FILTERS, BF.INFO fixed expansion, BF.MEXISTS f 1 x';
  expect(await replies(fields)).toBe('*1\r\n:568\r\n*1\r\n:4\r\n*1\r\n$-1\r\n*2\r\n:1\r\n:0\r\n');
  expect(await replies('TYPE f, OBJECT ENCODING f')).toBe('+MBbloom--\r\n$3\r\nraw\r\n');
  await stack.line('HELLO 3');
  expect(await replies(fields)).toBe(
    '%1\r\n+Size\r\n:568\r\n%1\r\n+Number of filters\r\n:4\r\n%1\r\n+Expansion rate\r\n_\r\n*2\r\n#t\r\n#f\r\n',
  );
  expect(await replies('BF.MADD fixed a a b c, BF.ADD fixed c')).toBe(
    '*3\r\n#t\r\n#f\r\n-ERR non scaling filter is full\r\n-ERR non scaling filter is full\r\n',
  );
});

it.each([
  ['BF.RESERVE a x 1', 'ERR bad error rate'],
  ['BF.RESERVE a 1 1', 'ERR error rate must be in the range (0.000000, 1.000000)'],
  ['BF.RESERVE a 0.1 1.5', 'ERR bad capacity'],
  ['BF.RESERVE a 0.1 0', 'ERR capacity must be in the range [1, 1073741824]'],
  ['BF.RESERVE a 0.1 1 EXPANSION', 'ERR no expansion'],
  ['BF.RESERVE a 0.1 1 EXPANSION x', 'ERR bad expansion'],
  ['BF.RESERVE a 0.1 1 EXPANSION -1', 'ERR expansion must be in the range [0, 32768]'],
  ['BF.RESERVE a 0.1 1 NONSCALING EXPANSION 2', 'Nonscaling filters cannot expand'],
  ['BF.RESERVE a 0.1 1 1 2 3 4', "ERR wrong number of arguments for 'bf.reserve' command"],
  ['BF.RESERVE a 1e-9 1000000000', 'ERR Insufficient memory to create filter'],
  ['BF.RESERVE f 0.1 1', 'ERR item exists'],
  ['BF.INSERT a ERROR 0 ITEMS x', 'Bad error rate'],
  ['BF.INSERT a CAPACITY 0 ITEMS x', 'Bad capacity'],
  ['BF.INSERT a EXPANSION 32769 ITEMS x', 'Bad expansion'],
  ['BF.INSERT a FAST ITEMS x', 'Unknown argument received'],
  ['BF.INSERT a NOCREATE ITEMS', "ERR wrong number of arguments for 'bf.insert' command"],
  ['BF.INSERT a NOCREATE ITEMS x', 'ERR not found'],
  ['BF.INFO a', 'ERR not found'],
  ['BF.INFO f colour', 'Invalid information value'],
  ['BF.SCANDUMP f x', 'Second argument must be numeric'],
  ['BF.LOADCHUNK a x data', 'ERR Second argument must be numeric'],
  ['BF.LOADCHUNK a 1 data', 'ERR received bad data'],
  ['BF.LOADCHUNK f 1 data', 'ERR received bad data'],
  ['BF.LOADCHUNK f 999 data', 'ERR invalid offset - no link found'],
  ['BF.LOADCHUNK f 147 data', 'ERR invalid chunk - Too big for current filter'],
])('refuses %s', async (line, error) => {
  const stack = new Stack();
  await stack.line('BF.ADD f x');
  expect(await stack.line(line)).toBe(`-${error}\r\n`);
  expect(await stack.line('DBSIZE')).toBe(':1\r\n');
});

it('creates the largest filter at once, and takes memory only as items come', async () => {
  const stack = new Stack();
  expect(await stack.line('BF.RESERVE f 0.01 1073741824')).toBe('+OK\r\n');
  expect(await stack.line('BF.INFO f SIZE')).toMatch(/^\*1\r\n:148\d{7}\r\n$/);
  expect(await usage(stack, 'f')).toBeLessThan(300);
  await stack.ask('BF.MADD', 'f', ...names('', 1000));
  expect(await usage(stack, 'f')).toBeLessThan(1000 * 200);
  // With the most hashes, an item takes less than it is charged (BLOOM_ITEM_BYTES).
  await stack.ask('BF.INSERT', 'g', 'ERROR', 1e-300, 'CAPACITY', 1e8, 'ITEMS', ...names('', 1000));
  expect(await usage(stack, 'g')).toBeLessThan(1000 * 1024);
});

it('stops growing at its limits, and stays usable', async () => {
  const stack = new Stack();
  const items = names('', 1100);
  const reply = await stack.ask('BF.INSERT', 'f', 'CAPACITY', 1, 'ERROR', 1e-9, 'EXPANSION', 1, 'ITEMS', ...items);
  expect(await stack.line('BF.INFO f FILTERS')).toBe('*1\r\n:1024\r\n');
  expect(reply).toMatch(/^\*1100\r\n:1\r\n.*-ERR problem inserting into filter\r\n(:0\r\n)*$/s);
  expect(await stack.line('BF.EXISTS f 0')).toBe(':1\r\n');
  expect(await stack.ask('RESTORE', 'g', 0, bulkBytes(Buffer.from(await stack.line('DUMP f'), 'latin1')))).toBe(
    '+OK\r\n',
  );
  await expectNoLeak(stack);
});

it('copies a filter chunk by chunk', async () => {
  const stack = new Stack();
  const items = names('', 5000);
  await stack.ask('BF.INSERT', 'from', 'CAPACITY', 100, 'EXPANSION', 2000, 'ITEMS', ...items);
  const chunks = async (key: string): Promise<[string, Buffer][]> => {
    const found: [string, Buffer][] = [];
    for (let cursor = '0'; ;) {
      const [next, data] = elementsOf(Buffer.from(await stack.ask('BF.SCANDUMP', key, cursor), 'latin1'));
      cursor = String(next).slice(1, -2);
      if (cursor === '0') return found;
      found.push([cursor, bulkBytes(data as Buffer)]);
    }
  };
  const original = await chunks('from');
  expect(original.length).toBe(5);
  for (const chunk of original) expect(await stack.ask('BF.LOADCHUNK', 'to', ...chunk)).toBe('+OK\r\n');
  expect(
    Buffer.concat((await chunks('to')).map(([, data]) => data)).equals(Buffer.concat(original.map(([, data]) => data))),
  ).toBe(true);
  expect(count(await stack.ask('BF.MEXISTS', 'to', ...items), ':1')).toBe(items.length);
});

describe('a long command', () => {
  it.each([
    ['many items', names('', 20_000)],
    ['a long item', ['x'.repeat(3_000_000)]],
  ])('with %s lets others run, and leaves a copy unchanged', async (_, items) => {
    const stack = new Stack();
    await stack.line('BF.ADD f first');
    await stack.line('COPY f copy');
    const [writer, other] = [stack.connect(), stack.connect()];
    writer.send(request('BF.MADD', 'f', ...items));
    await runShortSlices(stack, 8);
    other.send(request('BF.CARD', 'copy'));
    await runShortSlices(stack, 4);
    expect([writer.takeReplies().length, String(other.takeReplies())]).toEqual([0, ':1\r\n']);
    await stack.settle();
    expect(count(await stack.ask('BF.MEXISTS', 'f', ...items), ':1')).toBe(items.length);
    expect(await stack.line('BF.CARD copy')).toBe(':1\r\n');
    await expectNoLeak(stack);
  });

  it('changes nothing if memory runs out', async () => {
    const stack = new Stack({ maxmemory: 4 * 1024 ** 2 });
    await stack.line('BF.INSERT f CAPACITY 100000000 ITEMS first');
    expect(await stack.ask('BF.MADD', 'f', ...names('', 70_000))).toMatch(/^-OOM /);
    expect(await stack.line('BF.CARD f')).toBe(':1\r\n');
    checkValues(stack);
    await expectNoLeak(stack);
  });
});

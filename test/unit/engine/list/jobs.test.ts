/** Long list commands: over shards, amid other clients, and without memory. */

import { describe, expect, it } from 'vitest';
import { request } from '../../../support/resp.js';
import { runShortSlices } from '../../../support/short-slices.js';
import { Stack } from '../../../support/stack.js';
import { askStrings, expectNoLeak, names, stringsOf } from '../../../support/values.js';

const SIZE = 30_000;
const ELEMENTS = names('element:', SIZE).map((name, i) => (i % 3 === 0 ? 'x' : name));

async function withList(shards: number): Promise<Stack> {
  const stack = new Stack({ shards, dispatch: 'ring' });
  await stack.ask('RPUSH', 'a', ...ELEMENTS);
  return stack;
}

describe.each([1, 4])('with %i shards', (shards) => {
  it('searches, moves and pops in steps', async () => {
    const stack = await withList(shards);
    const positions = ELEMENTS.flatMap((element, i) => (element === 'x' ? [`:${i}\r\n`] : []));
    expect(await stack.line('LPOS a x COUNT 0')).toBe(`*${SIZE / 3}\r\n${positions.join('')}`);
    expect(await stack.line('LREM a 0 x')).toBe(`:${SIZE / 3}\r\n`);
    const long = 'v'.repeat(300_000);
    await stack.ask('LINSERT', 'a', 'AFTER', `element:${SIZE - 1}`, long);
    const expected = [...ELEMENTS.filter((element) => element !== 'x'), long];
    await stack.line('RENAME a b');
    expect(stringsOf(await stack.line(`LMOVEM b a RIGHT LEFT COUNT ${SIZE} BULK`))).toEqual(expected);
    const popped = await stack.ask('LMPOP', 1002, ...names('k', 1000), 'a', 'b', 'RIGHT', 'COUNT', SIZE);
    expect(stringsOf(popped.replace('*2\r\n$1\r\na\r\n', '')).reverse()).toEqual(expected);
    expect(await stack.line('DBSIZE')).toBe(':0\r\n');
    await expectNoLeak(stack);
  });

  it('without memory, loses no element and still pops', async () => {
    const stack = await withList(shards);
    await stack.ask('RPUSH', 'a', ...names('v'.repeat(400), 10_000));
    await stack.line('CONFIG SET maxmemory 24mb');
    let fillers = 0;
    while ((await stack.ask('SET', `{b}${fillers}`, 'v'.repeat(200_000))) === '+OK\r\n') fillers++;
    await stack.line('DEL {b}0 {b}1');
    for (const line of ['LMOVEM a b LEFT LEFT COUNT 99999 OBO', 'SORT a ALPHA STORE b']) {
      expect((await stack.line(line)).slice(0, 4), line).toBe('-OOM');
    }
    expect(await stack.line('EXISTS b')).toBe(':0\r\n');
    expect(await askStrings(stack, 'LPOP', 'a', SIZE)).toEqual(ELEMENTS);
    await expectNoLeak(stack);
  });
});

it('a long LRANGE delays no writer, and shows the list as it was', async () => {
  const stack = await withList(1);
  const [reader, writer] = [stack.connect(), stack.connect()];
  reader.send(request('LRANGE', 'a', 0, -1));
  writer.send(request('LTRIM', 'a', 0, 5));
  await runShortSlices(stack, 2);
  expect([writer.takeBytes().toString(), stack.isBusy]).toEqual(['+OK\r\n', true]);
  await stack.settle();
  expect(stringsOf(reader.takeBytes())).toEqual(ELEMENTS);
});

it('a swap of databases during a move applies to both lists', async () => {
  const stack = await withList(1);
  stack.connect().send(request('LMOVEM', 'a', 'b', 'LEFT', 'RIGHT', 'COUNT', SIZE - 1, 'OBO'));
  await runShortSlices(stack, 2);
  expect(stack.isBusy).toBe(true);
  await stack.line('SWAPDB 0 1');
  const replies = await stack.askAll(['DBSIZE'], ['SELECT', 1], ['LLEN', 'a'], ['LLEN', 'b']);
  expect(replies).toEqual([':0\r\n', '+OK\r\n', ':1\r\n', `:${SIZE - 1}\r\n`]);
});

it('a pop from many keys sees one database, also during a swap', async () => {
  const stack = new Stack({ dispatch: 'ring' });
  await stack.askAll(['RPUSH', 'k0', 'x'], ['MOVE', 'k0', 1], ['RPUSH', 'k2999', 'x']);
  const pop = ['LMPOP', 3000, ...names('k', 3000), 'LEFT'];
  const client = stack.connect();
  client.send(request(...pop));
  await runShortSlices(stack, 3);
  expect(stack.isBusy).toBe(true);
  await stack.line('SWAPDB 0 1');
  expect(client.takeBytes().toString()).toContain('x');
});

/** A command over several shards that waits on one of them keeps its place before flushes and many-key commands. */
import { describe, expect, it } from 'vitest';
import { commandId } from '../../../../../src/config/commands/table.js';
import { type Arg, request } from '../../../../support/resp.js';
import { runShortSlices } from '../../../../support/short-slices.js';
import { Stack } from '../../../../support/stack.js';
import type { TestClient } from '../../../../support/test-client.js';
import { names } from '../../../../support/values.js';

const MANY = names('other', 6000);
const reply = (client: TestClient): string => client.takeBytes().toString();

describe.each(['direct', 'ring'] as const)('while key a is held (%s)', (dispatch) => {
  async function setUp() {
    const stack = new Stack({ shards: 2, dispatch });
    const [a, b] = stack.keyOfEach() as [string, string];
    const call = (name: string, ...args: string[]) =>
      void stack.internal.call(
        0,
        commandId(name),
        args.map((arg) => Buffer.from(arg)),
        { force: name === '_release' },
      );
    /** Lets the command get as far as it can. */
    const send = async (...words: readonly Arg[]): Promise<TestClient> => {
      const client = stack.connect();
      client.send(request(...words));
      await runShortSlices(stack, 200);
      return client;
    };
    const release = (): Promise<void> => {
      call('_release', '1');
      return stack.settle();
    };
    call('_hold', '1', '0', a);
    return { stack, a, b, send, release };
  }

  it.each(['FLUSHALL', 'FLUSHDB', 'SWAPDB 0 1', 'DEL'])('%s stays between two MSETs', async (line) => {
    const { stack, a, b, send, release } = await setUp();
    const [laterA, laterB] = [`{${a}}later`, `{${b}}later`];
    await send('MSET', a, 1, b, 1);
    await send(...line.split(' '), ...(line === 'DEL' ? [a, b, laterA, laterB, ...MANY] : []));
    await send('MSET', laterA, 1, laterB, 1);
    await release();
    expect(await stack.askAll(['EXISTS', a, b], ['EXISTS', laterA, laterB])).toEqual([':0\r\n', ':2\r\n']);
  });

  it('divided commands and a flush keep their order', async () => {
    const { a, b, send, release } = await setUp();
    const before = await send('EXISTS', a, b);
    await send('MSET', ...[a, b, ...MANY].flatMap((key) => [key, 1]));
    const between = await send('EXISTS', a, b);
    await send('FLUSHALL');
    const after = await send('EXISTS', a, b, ...MANY);
    await release();
    expect([before, between, after].map(reply)).toEqual([':0\r\n', ':2\r\n', ':0\r\n']);
  });

  it('a many-key command on one shard sees all of an MSET', async () => {
    const { a, b, send, release } = await setUp();
    await send('MSET', `{${a}}0`, 1, a, 1, b, 1);
    const reader = await send('EXISTS', a, ...names(`{${a}}`, 1100));
    await release();
    expect(reply(reader)).toBe(':2\r\n');
  });

  it.each(['FLUSHALL', 'DEL'])('%s follows a cross-shard command on all its shards', async (name) => {
    const { stack, a, b, send, release } = await setUp();
    await send('MSET', a, 1, b, 1);
    const lent = await send('LCS', a, b, 'LEN');
    await send(name, ...(name === 'DEL' ? [a, b, ...MANY] : []));
    await release();
    expect([reply(lent), await stack.line('DBSIZE')]).toEqual([':1\r\n', ':0\r\n']);
  });

  it('a divided command on other keys does not wait', async () => {
    const { a, b, send } = await setUp();
    await send('MSET', a, 1, b, 1);
    expect(reply(await send('DEL', ...MANY))).toBe(':0\r\n');
  });
});

it.each([1, 2])('a flush removes all of an MSET that has begun on %i shards', async (shards) => {
  const stack = new Stack({ shards });
  stack.connect().send(request('MSET', ...MANY.flatMap((key) => [key, 1])));
  while (stack.shards.every(({ exports }) => exports.keysIn(0) === 0)) await runShortSlices(stack, 1);
  await stack.line('FLUSHALL');
  expect(await stack.line('DBSIZE')).toBe(':0\r\n');
});

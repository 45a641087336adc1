/** Long cross-shard commands, and what may happen in the middle of one. */

import { beforeEach, describe, expect, it } from 'vitest';
import { commandId } from '../../../../../src/config/commands/table.js';
import type { Engine } from '../../../../../src/shards/wasm/engine.js';
import { FakeClock } from '../../../../support/fake-clock.js';
import { type Arg, request } from '../../../../support/resp.js';
import { Stack, type StackOptions } from '../../../../support/stack.js';
import { supervise } from '../../../../support/supervise.js';
import type { TestClient } from '../../../../support/test-client.js';
import { checkValues, housekeep, names } from '../../../../support/values.js';

const LONG = 2_000_000;
const FIELDS = names('field', 1500).flatMap((name, i) => [name, 'v'.repeat(i === 7 ? 400_000 : i % 300)]);
const VALUES = {
  string: { fill: ['SETRANGE', LONG - 1, 'x'], grow: ['APPEND', 'y'], size: 'STRLEN', count: LONG },
  hash: { fill: ['HSET', ...FIELDS], grow: ['HSET', 'new', 'y'], size: 'HLEN', count: FIELDS.length / 2 },
} as const;

const on = (key: string, [name, ...args]: readonly Arg[]): Arg[] => [name as Arg, key, ...args];
const reply = (client: TestClient): string => client.takeBytes().toString();
const pairs = (count: number, value: string): string[] => names('pair', count).flatMap((key) => [key, value]);

function send(stack: Stack, ...words: readonly Arg[]): TestClient {
  const client = stack.connect();
  client.send(request(...words));
  return client;
}

async function stepUntil(stack: Stack, isReached: () => boolean): Promise<void> {
  while (!isReached()) {
    stack.step();
    await new Promise(setImmediate);
  }
}

/** Sends a command, and returns when it holds keys. */
async function begin(stack: Stack, ...words: readonly Arg[]): Promise<TestClient> {
  const client = send(stack, ...words);
  await stepUntil(stack, () => stack.shards.some(({ exports }) => exports.suspendedBatches() !== 0));
  expect(reply(client)).toBe('');
  return client;
}

async function expectAllFreed(stack: Stack): Promise<void> {
  checkValues(stack);
  await stack.line('FLUSHALL');
  housekeep(stack);
  expect(checkValues(stack)).toBe(0);
  for (const { exports } of stack.shards) {
    expect(exports.suspendedBatches()).toBe(0);
    // An index without keys and the eviction queues remain.
    expect(exports.usedBytes()).toBeLessThan(100_000);
  }
}

// Each reading of the clock uses up a slice, so a lock round has one step on any machine.
beforeEach(() => {
  let ms = performance.now();
  const { now } = performance;
  performance.now = () => ms++;
  return () => {
    performance.now = now;
  };
});

describe.each([
  ['string', 'direct'],
  ['hash', 'ring'],
] as const)('while a large %s crosses shards (%s)', (type, dispatch) => {
  const { fill, grow, size, count } = VALUES[type];

  async function setUp(options: StackOptions = {}) {
    const stack = new Stack({ shards: 3, dispatch, ...options });
    const [a, b, c] = stack.keyOfEach() as [string, string, string];
    await stack.ask(...on(a, fill));
    return { stack, a, b, c };
  }

  it('COPY lets writers of the source pass, and readers of the target wait', async () => {
    const { stack, a, b } = await setUp();
    const copier = await begin(stack, 'COPY', a, b);
    const reader = send(stack, size, b);
    const writer = send(stack, 'DEL', a);
    await stepUntil(stack, () => reply(writer) !== '');
    expect([reply(copier), reply(reader)]).toEqual(['', '']);
    await stack.settle();
    expect([reply(copier), reply(reader)]).toEqual([':1\r\n', `:${count}\r\n`]);
    await expectAllFreed(stack);
  });

  it('COPY does not see later writes', async () => {
    const { stack, a, b } = await setUp();
    await begin(stack, 'COPY', a, b);
    await stack.ask(...on(a, grow));
    expect(await stack.askAll([size, a], [size, b])).toEqual([`:${count + 1}\r\n`, `:${count}\r\n`]);
  });

  it('commands on its keys follow RENAME, also if its client leaves', async () => {
    const { stack, a, b, c } = await setUp();
    stack.disconnect(await begin(stack, 'RENAME', a, b));
    const others = [send(stack, 'EXISTS', a), send(stack, 'RENAME', b, c), send(stack, 'RENAME', a, c)];
    await stack.settle();
    expect(others.map(reply)).toEqual([':0\r\n', '+OK\r\n', '-ERR no such key\r\n']);
    expect(await stack.askAll(['DBSIZE'], [size, c])).toEqual([':1\r\n', `:${count}\r\n`]);
    await expectAllFreed(stack);
  });

  it.each(['FLUSHALL', 'SWAPDB 0 1'])('%s applies to the result', async (line) => {
    const { stack, a, b } = await setUp();
    await begin(stack, 'RENAME', a, b);
    await stack.line(line);
    const [here, , source, target] = await stack.askAll(['DBSIZE'], ['SELECT', 1], [size, a], [size, b]);
    expect([here, source, target]).toEqual([':0\r\n', ':0\r\n', `:${line === 'FLUSHALL' ? 0 : count}\r\n`]);
    await expectAllFreed(stack);
  });

  it('the result expires with the source', async () => {
    const { stack, a, b } = await setUp();
    await stack.ask('PEXPIRE', a, 100);
    await begin(stack, 'RENAME', a, b);
    stack.clock.advance(1000);
    expect(await stack.ask('EXISTS', a, b)).toBe(':0\r\n');
    await expectAllFreed(stack);
  });

  it.each([0, 1])('it goes on if the thread of shard %i dies between commands', async (shard) => {
    const { stack, a, b } = await setUp();
    const client = await begin(stack, 'RENAME', a, b);
    await new Promise(setImmediate);
    supervise(stack).onFailure(shard, new Error('test'));
    expect(await stack.ask(size, b)).toBe(`:${count}\r\n`);
    expect(reply(client)).toBe('+OK\r\n');
    await expectAllFreed(stack);
  });

  it.each([0, 1])('it fails and leaves nothing behind if shard %i is emptied', async (shard) => {
    const { stack, a, b } = await setUp();
    const client = await begin(stack, 'RENAME', a, b);
    await new Promise(setImmediate);
    expect(stack.shards[shard]?.exports.trap).toThrow();
    supervise(stack).onFailure(shard, new Error('test'));
    expect(await stack.askAll([size, a], [size, b])).toEqual([`:${shard === 0 ? 0 : count}\r\n`, ':0\r\n']);
    expect(reply(client)).toBe(`-ERR shard ${shard} failed and was emptied\r\n`);
    await expectAllFreed(stack);
  });

  it('a failure of its own empties only the home, and answers the clients that wait there', async () => {
    const { stack, a, b } = await setUp();
    supervise(stack);
    const clients = [await begin(stack, 'RENAME', a, b), send(stack, size, b)];
    const home = stack.shards[1] as Engine;
    await stepUntil(stack, () => home.exports.suspendedBatches() === 2);
    home.exports = { ...home.exports, runPart: home.exports.trap };
    expect(await stack.ask(size, a)).toBe(`:${count}\r\n`);
    for (const client of clients) expect(reply(client)).toMatch(/^-ERR .*shard .*failed.*\r\n$/);
    await expectAllFreed(stack);
  });

  it('running out of memory changes nothing', async () => {
    const { stack, a, b, c } = await setUp({ maxmemory: '24mb', maxmemoryPolicy: 'noeviction' });
    await stack.ask('SET', b, 'old');
    await stack.ask(...(type === 'string' ? ['SETRANGE', a, 20e6, 'x'] : ['HSET', a, 'long', 'x'.repeat(20e6)]));
    const before = await stack.ask(size, a);
    expect(await stack.ask('RENAME', a, b)).toMatch(/^-OOM/);
    expect(await stack.ask('COPY', a, c)).toMatch(/^-OOM/);
    expect(await stack.askAll([size, a], ['GET', b], ['DBSIZE'])).toEqual([before, '$3\r\nold\r\n', ':2\r\n']);
    await expectAllFreed(stack);
  });
});

describe.each([1, 3])('MSETNX with %i shards', (shards) => {
  it.each([2000, 27_000])('sets %i keys at one moment for other clients', async (count) => {
    const stack = new Stack({ shards });
    const client = send(stack, 'MSETNX', ...pairs(count, 'v'));
    await stepUntil(stack, () => stack.shards.some(({ exports }) => exports.keysIn(0) !== 0));
    expect(reply(client)).toBe('');
    const others = [
      send(stack, 'EXISTS', ...names('pair', count)),
      send(stack, 'SETNX', `pair${count - 1}`, 'late'),
      send(stack, 'MSETNX', 'free', 'late', `pair${count - 2}`, 'late'),
      send(stack, 'DBSIZE'),
    ];
    await stack.settle();
    expect([client, ...others].map(reply)).toEqual([1, count, 0, 0, count].map((n) => `:${n}\r\n`));
    expect(await stack.ask('MSETNX', 'free', 'v', ...pairs(count, 'w'))).toBe(':0\r\n');
  });

  it.each([
    ['MSETNX', 6000],
    ['MSETNX', 27_000],
    ['MSETEX', 27_000],
  ])('%s of %i keys delays only commands on its own keys', async (name, count) => {
    const stack = new Stack({ shards });
    const rest = names('other', 300);
    const client = send(stack, name, ...(name === 'MSETEX' ? [count] : []), ...pairs(count, 'v'));
    await stepUntil(stack, () => stack.shards.some(({ exports }) => exports.keysIn(0) !== 0));
    const own = send(stack, 'MGET', 'other0', `pair${count - 1}`);
    const other = stack.connect();
    other.send(
      Buffer.concat([
        request('MSET', ...rest.slice(1).flatMap((key) => [key, 'w'])),
        request('MGET', 'other1', 'other2'),
      ]),
    );
    let replies = '';
    await stepUntil(stack, () => {
      replies += reply(other);
      return replies === '+OK\r\n*2\r\n$1\r\nw\r\n$1\r\nw\r\n';
    });
    expect(reply(client)).toBe('');
    await stack.settle();
    expect([client, own].map(reply)).toEqual([':1\r\n', '*2\r\n$-1\r\n$1\r\nv\r\n']);
    await expectAllFreed(stack);
  });

  it('delays no others while it waits for a held key', async () => {
    // Two steps per round of a shard.
    const stack = new Stack({ shards, clock: new FakeClock(undefined, 0.2) });
    const holder = await begin(stack, 'MSETNX', ...pairs(60_000, 'v'));
    await stepUntil(stack, () => stack.shards.some(({ exports }) => exports.keysIn(0) !== 0));
    const waiter = send(stack, 'MSETNX', ...names('second', 30_000).flatMap((key) => [key, 'w']), 'pair59999', 'w');
    for (let i = 0; i < 100; i++) {
      const other = send(stack, 'GET', `other${i}`);
      await stepUntil(stack, () => reply(other) !== '');
    }
    expect(reply(holder)).toBe('');
    await stack.settle();
    expect([holder, waiter].map(reply)).toEqual([':1\r\n', ':0\r\n']);
    await expectAllFreed(stack);
  });

  it("lets no write overtake a snapshot's cut that waits for it", async () => {
    const stack = new Stack({ shards });
    const client = send(stack, 'MSETNX', ...pairs(27_000, 'v'));
    await stepUntil(stack, () => stack.shards.some(({ exports }) => exports.keysIn(0) !== 0));
    const args = ['1', '1000000'].map((word) => Buffer.from(word));
    void stack.internal.call(stack.internal.shardOf(Buffer.from('other')), commandId('_begin-snapshot'), args);
    const other = send(stack, 'SET', 'other', 'w');
    await stepUntil(stack, () => reply(other) !== '');
    expect(reply(client)).toBe(':1\r\n');
  });

  it('is flushed whole', async () => {
    const stack = new Stack({ shards });
    send(stack, 'MSETNX', ...pairs(2000, 'v'));
    await stepUntil(stack, () => stack.shards.some(({ exports }) => exports.keysIn(0) !== 0));
    await stack.line('FLUSHALL');
    expect(await stack.line('DBSIZE')).toBe(':0\r\n');
  });

  it.each([
    [1400, 10_000],
    [30, 1_000_000],
  ])('sets nothing if %i values of %i bytes do not fit', async (count, bytes) => {
    const stack = new Stack({ shards, maxmemory: '24mb', maxmemoryPolicy: 'noeviction' });
    expect(await stack.ask('MSETNX', ...pairs(count, 'v'.repeat(bytes)))).toMatch(/^-OOM/);
    expect(await stack.line('DBSIZE')).toBe(':0\r\n');
    await expectAllFreed(stack);
  });
});

it('BITOP starts again if a source on another shard expires', async () => {
  const stack = new Stack({ shards: 3 });
  const [a, b, c] = stack.keyOfEach() as [string, string, string];
  await stack.askAll(['SET', a, '\x7f'.repeat(LONG), 'PX', 100], ['SET', b, 'short']);
  await begin(stack, 'BITOP', 'OR', c, a, b);
  stack.clock.advance(1000);
  expect(await stack.ask('GET', c)).toBe('$5\r\nshort\r\n');
  await expectAllFreed(stack);
});

it('LCS starts again if a string expires while it is copied, and ends when its client leaves', async () => {
  const stack = new Stack({ shards: 3 });
  const [a, b] = stack.keyOfEach() as [string, string];
  await stack.askAll(['SET', a, 'x'], ['SET', b, 'x'.repeat(LONG), 'PX', 100]);
  const client = await begin(stack, 'LCS', a, b, 'LEN');
  stack.clock.advance(1000);
  await stack.settle();
  expect(reply(client)).toBe(':0\r\n');

  await stack.ask('SETRANGE', b, LONG, 'x');
  stack.disconnect(await begin(stack, 'LCS', a, b));
  await new Promise(setImmediate);
  await expectAllFreed(stack);
});

import { beforeEach, describe, expect, it } from 'vitest';
import { TEXTS } from '../../../../../src/config/commands/texts.js';
import { LENGTH_MAX, TOO_LARGE, TOO_LONG, TOO_MANY } from '../../../../../src/consensus/leaderless/values/limits.js';
import { ALLOW_OOM } from '../../../../../src/coordinator/transactions/runner/flags.js';
import { TestMachine } from '../../../../support/registers.js';

const test = new TestMachine();
const { machine, values } = test;
const hex = () => Buffer.from(values.get('k') ?? []).toString('hex');
const script = (source: string) => test.ask('eval', source, 1, 'k');
const numbers = (count: number) => Array.from({ length: count }, (_, i) => `m${i}`);

beforeEach(() => {
  values.clear();
  Object.assign(test, { nowMs: 1_700_000_000_000, aheadMs: 0, stepMs: 0, isFull: false });
});

describe('values', () => {
  it('have a stable stored form', () => {
    test.ask('set', 'k', 'ab');
    expect(hex()).toBe('006162');
    test.ask('pexpire', 'k', 1);
    expect(hex()).toBe('010168e5cf8b016162');
    test.ask('pexpireat', 'k', '9223372036854775806');
    expect(hex()).toBe('02feffffffffffff7f6162');
    expect(test.ask('pexpiretime', 'k')).toBe(':9223372036854775806\r\n');
    test.run('k', [
      ['del', 'k'],
      ['hset', 'k', 'f', 'v'],
    ]);
    expect(hex()).toBe('040401016601760900');
  });

  it('stay the same object unless they change', () => {
    test.ask('hset', 'k', 'f', 'v');
    const value = values.get('k');
    test.run('k', [
      ['hget', 'k', 'f'],
      ['hsetnx', 'k', 'f', 'w'],
      ['incr', 'k'],
      ['eval', 'return 1', '1', 'k'],
    ]);
    expect(values.get('k')).toBe(value);
  });

  it('change when the key or a field expires', () => {
    test.run(
      'k',
      ['hset k a 1 b 2', 'hpexpire k 10 FIELDS 1 a', 'pexpire k 20'].map((line) => line.split(' ')),
    );
    const start = test.nowMs;
    for (const ms of [10, 20]) {
      const value = values.get('k') as Uint8Array;
      expect(machine.expiryOf(value)).toBe(start + ms);
      test.nowMs = start + ms - 1;
      expect(machine.run('k', value, []).value).toBe(value);
      test.nowMs++;
      test.run('k', []);
      expect(values.get('k')).not.toBe(value);
    }
    expect(values.get('k')).toBeUndefined();
  });

  it('keep times by the clock that never goes back', () => {
    test.aheadMs = 5000;
    test.ask('set', 'k', 'v', 'pxat', test.nowMs - 4000);
    expect(test.ask('pttl', 'k')).toBe(':1000\r\n');
    expect(machine.expiryOf(values.get('k') as Uint8Array)).toBe(test.nowMs + 1000);
  });

  it('are left alone if a later version wrote them', () => {
    values.set('k', Uint8Array.of(8, 1));
    expect(test.ask('set', 'k', 'v')).toMatch(/later version/);
    expect(hex()).toBe('0801');
  });

  it('are scanned in one page', () => {
    test.ask('sadd', 'k', ...numbers(1000));
    expect(test.ask('sscan', 'k', 0, 'COUNT', 5)).toMatch(/^\*2\r\n\$1\r\n0\r\n\*1000\r\n/);
  });
});

describe('limits', () => {
  it('refuse only the command that makes a value too large', () => {
    const commands = [
      ['set', 'k', 'x'.repeat(LENGTH_MAX)],
      ['append', 'k', 'y'],
      ['setrange', 'k', '0', 'z'],
      ['strlen', 'k'],
    ];
    expect(test.run('k', commands)).toEqual(['+OK\r\n', TOO_LARGE, `:${LENGTH_MAX}\r\n`, `:${LENGTH_MAX}\r\n`]);
    expect(test.ask('getrange', 'k', 0, 1)).toBe('$2\r\nzx\r\n');
  });

  it.each(['setbit k 4000000000 1', 'setrange k 20000000 x', 'setrange k 600000 x'])('refuse %s', (line) => {
    expect([TOO_LARGE, TOO_LONG]).toContain(test.ask(...line.split(' ')));
    expect(values.get('k')).toBeUndefined();
  });

  it('let a full collection shrink', () => {
    let count = 0;
    for (const step of [5000, 1000, 200, 20])
      while (test.ask('rpush', 'k', ...numbers(step)) !== TOO_LARGE) count += step;
    expect(test.ask('lpop', 'k')).toBe('$2\r\nm0\r\n');
    expect(script("redis.call('lpop', KEYS[1]) return redis.call('llen', KEYS[1])")).toBe(`:${count - 2}\r\n`);
  });

  it('hold for the most elements that fit', () => {
    const empties = new Array<string>(16_000).fill('');
    let count = 0;
    while (test.ask('rpush', 'k', ...empties) !== TOO_LARGE) count += empties.length;
    expect([count, test.ask('lpop', 'k')]).toEqual([48_000, '$0\r\n\r\n']);
  });

  it('stop a command with an endless reply', () => {
    test.ask('sadd', 'k', 'a');
    expect(test.ask('srandmember', 'k', -10_000_000)).toBe(TOO_LONG);
    expect(test.ask('scard', 'k')).toBe(':1\r\n');
  });

  it('end a round of long commands', () => {
    test.stepMs = 3;
    machine.nextRound();
    expect([1, 2].map(() => test.ask('get', 'k') && machine.isSpent())).toEqual([false, true]);
    machine.nextRound();
    expect(machine.isSpent()).toBe(false);
  });

  it('refuse what needs memory while the store is full', () => {
    test.ask('set', 'k', 'v');
    test.isFull = true;
    expect(test.ask('append', 'k', 'v')).toBe(TEXTS.OUT_OF_MEMORY);
    const source = "return redis.call('set', KEYS[1], 'w')";
    expect(script(source)).toMatch(/^-OOM/);
    const run = (flags: number) =>
      machine.run('k', undefined, [{ args: ['eval', source, '1', 'k'], protocol: 2, flags }]);
    expect([run(0).replies, run(ALLOW_OOM).replies]).toEqual([[TEXTS.OUT_OF_MEMORY], ['+OK\r\n']]);
    expect(test.ask('del', 'k')).toBe(':1\r\n');
  });
});

describe('scripts', () => {
  it('read and write their key', () => {
    const source = "redis.call('set', KEYS[1], ARGV[1]) return {redis.call('incr', KEYS[1]), redis.call('time')[1]}";
    expect(test.ask('eval', source, 1, 'k', 6)).toBe('*2\r\n:7\r\n$10\r\n1700000000\r\n');
    expect(test.ask('eval_ro', source, 1, 'k', 1)).toMatch(/^-ERR Write commands are not allowed/);
    expect(
      test.run(
        'k',
        [
          ['eval', 'return false', '1', 'k'],
          ['get', 'k'],
        ],
        3,
      ),
    ).toEqual(['_\r\n', '$1\r\n7\r\n']);
  });

  it.each([
    ["'get', 'other'", /only its one key/],
    ["'object', 'encoding', 'other'", /only its one key/],
    ["'mset', KEYS[1], 1, 'other', 2", /only its one key/],
    ["'sort', KEYS[1], 'get', 'w*'", /only its one key/],
    ["'move', KEYS[1], 1", /only its one key/],
    ["'flushall'", /only its one key/],
    ["'publish', 'c', 'm'", /can't call 'publish'/],
    ["'select', 0", /out of range/],
  ])('cannot call %s', (words, error) => {
    expect(script(`return redis.call(${words})`)).toMatch(error);
    expect(values.get('k')).toBeUndefined();
  });

  it.each([
    ['while true do end', TOO_LONG],
    ["pcall(string.rep, 'x', 1e8)", TOO_LONG],
    ['local function f() return 1 + f() end f()', TOO_LONG],
    ["redis.call('setrange', KEYS[1], 600000, 'x')", TOO_LARGE],
  ])('are rolled back after %s', (source, error) => {
    const stopped = ['eval', `redis.call('incr', KEYS[1]) ${source}`, '1', 'k'];
    expect(test.run('k', [['incr', 'k'], stopped, ['incr', 'k']])).toEqual([':1\r\n', error, ':2\r\n']);
  });

  it('are bounded in time, alone and together', () => {
    test.stepMs = 5;
    const slow = ['eval', "for i = 1, 2000 do redis.call('get', KEYS[1]) end", '1', 'k'];
    expect(test.run('k', [slow, slow, slow])).toEqual([TOO_LONG, TOO_LONG, TOO_MANY]);
  });
});

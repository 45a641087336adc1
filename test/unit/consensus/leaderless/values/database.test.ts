import { beforeEach, describe, expect, it } from 'vitest';
import { WholeDatabase } from '../../../../../src/consensus/leaderless/values/database.js';
import { RANKS, RegisterTable } from '../../../../../src/consensus/leaderless/values/table.js';
import { compileEngine } from '../../../../support/engine.js';
import { Random } from '../../../../support/random.js';
import { plain } from '../../../../support/raw-client.js';
import { TestMachine } from '../../../../support/registers.js';
import { ReplyReader } from '../../../../support/reply-reader.js';

const test = new TestMachine();
const table = new RegisterTable(compileEngine(), Number.POSITIVE_INFINITY);
const random = new Random(1);
const STRING = Uint8Array.of(0);
let outage: string | undefined;

const whole = new WholeDatabase({
  machine: test.machine,
  random: () => random.word() / 2 ** 32,
  keysFrom: (rank) => table.keysFrom(rank),
  storedValue: (key) => table.get(key),
  catchUp: (done) => done(outage),
  change: (key, _command, done) => {
    if (key !== 'stuck') table.delete(key);
    done(key === 'stuck' ? '-UNKNOWNOUTCOME silence\r\n' : ':1\r\n');
  },
});

function ask(...words: readonly (string | number)[]): unknown {
  let reply = '';
  whole.run({ args: words.map(String), protocol: 2 }, (text) => {
    reply = text;
  });
  while (whole.isReady) whole.work();
  return plain(new ReplyReader().add(Buffer.from(reply, 'latin1'))[0]);
}

function fill(count: number, prefix = 'key'): string[] {
  const keys = Array.from({ length: count }, (_, i) => `${prefix}${i}`);
  for (const key of keys) table.set(key, STRING);
  return keys.sort();
}

function put(key: string, ...lines: readonly string[]): void {
  test.run(
    key,
    lines.map((line) => line.split(' ')),
  );
  table.set(key, test.values.get(key) as Uint8Array);
}

beforeEach(() => {
  table.clear();
  test.values.clear();
  outage = undefined;
});

describe('the table', () => {
  it('lists each key once while its index grows and shrinks', () => {
    const lasting = fill(1500);
    const listed: string[] = [];
    for (let rank = 0, step = 0; rank < RANKS; step++) {
      const { keys, end } = table.keysFrom(rank);
      listed.push(...keys.map(({ key }) => key).filter((key) => key.startsWith('key')));
      rank = end;
      if (step % 2 === 0) fill(6000, 'other');
      else for (let i = 0; i < 6000; i++) table.delete(`other${i}`);
    }
    expect(listed.sort()).toEqual(lasting);
  });

  it('needs 16 bytes for a header of up to 16', () => {
    const bytesOf = (length: number): number => {
      const before = table.memoryBytes;
      table.set(`key of length ${length}`, new Uint8Array(length));
      return table.memoryBytes - before;
    };
    bytesOf(10);
    expect(bytesOf(80) - bytesOf(64)).toBe(16);
  });
});

describe('commands on the whole database', () => {
  it('count, list, scan and delete the keys', () => {
    expect([ask('dbsize'), ask('randomkey'), ask('scan', 0), ask('flushdb')]).toEqual([0, null, ['0', []], 'OK']);
    const keys = fill(2000);
    expect(ask('dbsize')).toBe(2000);
    expect(keys).toContain(ask('randomkey'));
    expect((ask('keys', 'key199?') as string[]).sort()).toEqual(keys.filter((key) => /^key199.$/.test(key)));
    const scanned: string[] = [];
    let cursor = '0';
    do {
      const [next, page] = ask('scan', cursor, 'COUNT', 300) as [string, string[]];
      expect(page.length).toBeLessThan(303);
      scanned.push(...page);
      cursor = next;
    } while (cursor !== '0');
    expect(scanned.sort()).toEqual(keys);
    expect([ask('flushdb', 'async'), ask('dbsize')]).toEqual(['OK', 0]);
  });

  it('pass over what has expired, and know the types', () => {
    put('gone', 'set gone v px 5');
    put('emptied', 'hsetex emptied px 5 fields 1 a 1');
    put('hash', 'hset hash a 1 b 2', 'hpexpire hash 5 fields 1 a');
    for (const line of ['rpush list a', 'sadd set a', 'zadd zset 1 a', 'xadd stream * a 1', 'set string a'])
      put(line.split(' ')[1] as string, line);
    test.nowMs += 5;
    expect(ask('dbsize')).toBe(6);
    for (const type of ['hash', 'list', 'set', 'zset', 'stream', 'string'])
      expect(ask('scan', 0, 'TYPE', type.toUpperCase(), 'COUNT', 100)).toEqual(['0', [type]]);
  });

  it('refuse bad requests', () => {
    table.set('k'.repeat(100_000), STRING);
    const refusals = [
      ['scan', 'x'],
      ['scan', 77],
      ['scan', 0, 'COUNT', 0],
      ['scan', 0, 'COUNT', 'x'],
      ['scan', 0, 'MATCH'],
      ['flushdb', 'now'],
      ['keys'],
      ['keys', `*${'k'.repeat(50)}x`],
    ];
    expect(refusals.map((words) => String(ask(...words)).slice(0, 24))).toMatchInlineSnapshot(`
      [
        "-ERR invalid cursor",
        "-ERR invalid cursor: in ",
        "-ERR syntax error",
        "-ERR value is not an int",
        "-ERR syntax error",
        "-ERR syntax error",
        "-ERR wrong number of arg",
        "-ERR the pattern is too ",
      ]
    `);
  });

  it('fail when the other nodes do not answer', () => {
    table.set('stuck', STRING);
    expect(ask('flushdb')).toMatch(/UNKNOWNOUTCOME silence \(some keys may have been deleted\)/);
    outage = '-CLUSTERDOWN silence\r\n';
    for (const words of [['dbsize'], ['scan', 0], ['flushdb']]) expect(ask(...words)).toMatch(/CLUSTERDOWN/);
  });
});

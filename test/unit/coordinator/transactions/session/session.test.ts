import { describe, expect, it } from 'vitest';
import { SafeTime } from '../../../../../src/acceptor/replication/reads/safe-time.js';
import { slotOf, slotOfText } from '../../../../../src/base/slots.js';
import { recoverShard } from '../../../../../src/coordinator/transactions/session/session.js';
import { BATCH_LOGGED, BATCH_TRACK } from '../../../../../src/engine/layout/batch.js';
import { CONN_AUTHENTICATED, CONN_MEMCACHED } from '../../../../../src/engine/layout/connection.js';
import { playSessions } from '../../../../fuzz/sessions.js';
import { interrupt, steppingStack } from '../../../../support/midway.js';
import { Random } from '../../../../support/random.js';
import { bulkBytes, elementsOf, request } from '../../../../support/resp.js';
import { Stack, type StackOptions } from '../../../../support/stack.js';
import { Aborted, framesOf, TestSession } from '../../../../support/test-session.js';
import { housekeep, names, stringsOf } from '../../../../support/values.js';

const OK = '+OK\r\n';
const MIB = 1024 ** 2;
const usedBytes = ({ shards }: Stack): number => shards.reduce((sum, { exports }) => sum + exports.usedBytes(), 0);

describe.each([1, 4])('a session on %i shard(s)', (shards) => {
  function setUp(options: StackOptions = {}): { stack: Stack; session: TestSession } {
    const stack = new Stack({ shards, ...options });
    return { stack, session: new TestSession(stack) };
  }

  it('matches the model, and rolls back without a trace', async () => {
    for (const seed of [1, 2, 3]) await playSessions({ seed: seed + shards, shards, dispatch: 'direct', rounds: 25 });
  }, 600_000);

  it('passes each call its own arguments, whatever earlier calls have left in the frame', () => {
    const { session } = setUp();
    const random = new Random(shards);
    const keys = ['k', 'l', 'key1', 'a much longer key', 'a much longer kez'];
    const values = ['', 7, 'short', 'a'.repeat(13), 'b'.repeat(13), 'a'.repeat(40), 'c'.repeat(20_000)];
    const model = new Map(keys.map((key) => [key, [] as string[]]));
    session.start();
    for (let i = 0; i < 3000; i++) {
      const key = random.pick(keys);
      const pushed = Array.from({ length: random.pick([1, 1, 2, 3]) }, () => random.pick(values));
      if (random.chance(0.1)) session.askFrames([['EXISTS', 'x'.repeat(100)]]);
      if (random.chance(0.1)) session.ask('EXISTS', key, 'other', 'x');
      if (random.chance(0.3)) session.ask('LLEN', random.pick(keys));
      expect(session.ask('RPUSH', key, ...pushed)).toBe(`:${model.get(key)?.push(...pushed.map(String))}\r\n`);
    }
    for (const [key, list] of model) expect(stringsOf(session.ask('LRANGE', key, 0, -1))).toEqual(list);
    session.keep();
  });

  it('tells a repeated first argument from a repeated key', () => {
    const { session } = setUp();
    session.start().ask('SET', '{not}source', 'a');
    session.ask('SET', 'not', 'word');
    session.ask('BITOP', 'not', '{not}target', '{not}source');
    expect(session.ask('GET', 'not')).toBe('$4\r\nword\r\n');
    expect(session.ask('STRLEN', '{not}target')).toBe(':1\r\n');
    session.keep();
  });

  it('asks once for each shard that it uses, and counts each command once', async () => {
    const { stack, session } = setUp();
    const keys = stack.keyOfEach();
    session.start().ask('RPUSH', keys[shards - 1] as string, 0, -7, 2 ** 40, 1234);
    expect(session.acquired).toEqual([shards - 1]);
    expect(session.line(`RPOPLPUSH ${keys[shards - 1]} ${keys[0]}`)).toBe('$4\r\n1234\r\n');
    session.ask('MGET', ...keys);
    session.ask('DEL', ...keys);
    expect(session.line('BLPOP a b 0')).toBe('*-1\r\n');
    expect(session.line('DBSIZE')).toBe(':0\r\n');
    expect(session.line('MSET a b c')).toMatch(/wrong number of arguments/);
    expect(session.acquired).toHaveLength(shards);
    session.keep();
    const info = await stack.line('INFO commandstats');
    for (const name of ['rpush', 'rpoplpush', 'mget', 'del', 'dbsize']) expect(info).toContain(`_${name}:calls=1,`);
  });

  it('runs commands with very many keys, and scans them', () => {
    const { session } = setUp();
    const keys = names('key', 3000);
    const pairs = keys.flatMap((key) => [key, key.padEnd(400)]);
    expect(session.start().ask('MSETNX', ...pairs)).toBe(':1\r\n');
    expect(session.ask('MSETEX', keys.length, ...pairs, 'XX', 'EX', 9)).toBe(':1\r\n');
    expect(session.line('TTL key2999')).toBe(':9\r\n');
    expect(stringsOf(session.askFrames([['MGET', ...keys]])).map((value) => value.trim())).toEqual(keys);
    const found: string[] = [];
    let cursor = '0';
    do {
      const [next, page] = elementsOf(Buffer.from(session.line(`SCAN ${cursor} COUNT 200`))) as [Buffer, Buffer];
      found.push(...stringsOf(page));
      cursor = String(bulkBytes(next));
    } while (cursor !== '0');
    expect(found.sort()).toEqual(keys.sort());
    session.undo();
    expect(session.start().line('RANDOMKEY')).toBe('$-1\r\n');
  });

  it('returns notes in order, except those rolled back', async () => {
    const { stack, session } = setUp();
    await stack.line('CONFIG SET notify-keyspace-events KA');
    stack.connect().send(request('PSUBSCRIBE', '*'));
    await stack.settle();
    session.start().line('MSET a 1 b 2 c 3');
    session.line('RENAME a d');
    session.commit();
    session.openJournal();
    session.line('DEL b c');
    expect(session.undo()).toEqual(['a', 'b', 'c', 'a', 'd']);
  });

  it('notes the reads of a tracking client', async () => {
    const { stack, session } = setUp();
    await stack.askAll(['HELLO', 3], ['CLIENT', 'TRACKING', 'ON']);
    session.start({ flags: BATCH_TRACK });
    for (const text of ['GET a', 'MGET b c', 'SUNION d e f']) session.line(text);
    expect(session.keep().join('')).toBe('abcdef');
  });

  it('undoes more flushes than there are physical databases', async () => {
    const { stack, session } = setUp();
    await stack.line('MSET a 1 b 2');
    session.start();
    for (let i = 0; i < 300; i++) for (const text of ['INCR a', 'MOVE a 1', 'FLUSHALL']) session.line(text);
    expect(session.flushed).toBe('flushall');
    session.undo();
    housekeep(stack);
    expect(session.flushed).toBeUndefined();
    expect(stringsOf(await stack.line('MGET a b'))).toEqual(['1', '2']);
  });

  it('is refused only before its first write when memory is full', async () => {
    const { stack, session } = setUp({ maxmemory: 16 * MIB, maxmemoryPolicy: 'noeviction' });
    const keys = names('key', 200);
    session.start();
    for (const key of keys) expect(session.ask('SETRANGE', key, 100_000, 'x')).toBe(':100001\r\n');
    session.keep();
    housekeep(stack);
    expect(await stack.line('SET a b')).toMatch(/^-OOM/);
    expect(session.start().line('SET a b')).toMatch(/^-OOM/);
    expect(session.ask('DEL', ...keys)).toBe(':200\r\n');
    expect(session.line('SET a b')).toBe(OK);
    expect(() => session.ask('SETRANGE', 'huge', 400 * MIB, 'x')).toThrow(expect.objectContaining({ reason: 'full' }));
    session.undo();
    expect(await stack.ask('DEL', ...keys)).toBe(':200\r\n');
    housekeep(stack);
    expect(await stack.line('SET a b')).toBe(OK);
  });

  it('evicts only when it ends', () => {
    const { stack, session } = setUp({ maxmemory: 16 * MIB, maxmemoryPolicy: 'allkeys-lru' });
    for (const prefix of 'abc') {
      const keys = names(prefix, 200);
      session.start();
      for (const key of keys) session.ask('SETRANGE', key, 100_000, 'x');
      expect(session.ask('EXISTS', ...keys)).toBe(':200\r\n');
      session.keep();
      // The shards take turns in giving up pages.
      for (let i = 0; i < 50; i++) housekeep(stack);
      expect(usedBytes(stack)).toBeLessThanOrEqual(16 * MIB);
      expect(usedBytes(stack)).toBeGreaterThan(12 * MIB);
    }
  });
});

it('edits a large string in place, and undoes that', async () => {
  const stack = new Stack();
  await stack.ask('SET', 'k', new Random(1).bytes(MIB));
  const [digest, before] = [await stack.line('DIGEST k'), usedBytes(stack)];
  const session = new TestSession(stack).start();
  const edits = ['SETBIT k 9 1', 'SETBIT k 17 0', 'SETRANGE k 50 abc', 'APPEND k xyz', 'BITFIELD k INCRBY i64 803 -1'];
  for (const text of [...edits, 'RENAME k moved', `SETRANGE moved ${MIB - 1} abcdefg`]) session.line(text);
  expect(usedBytes(stack) - before).toBeLessThan(100);
  for (let i = 0; i < 1000; i++) session.ask('SETRANGE', 'moved', i, 'x'.repeat(10_000));
  expect(usedBytes(stack) - before).toBeLessThan(3 * MIB);
  session.undo();
  expect([await stack.line('DIGEST k'), usedBytes(stack)]).toEqual([digest, before]);
});

it("restores memcached's flags and CAS id, and frees a job, after its thread has died", async () => {
  const stack = new Stack();
  const client = stack.connect(CONN_AUTHENTICATED | CONN_MEMCACHED);
  const send = async (text: string): Promise<string> => {
    client.send(Buffer.from(text));
    await stack.settle();
    return String(client.takeBytes());
  };
  expect(await send('set k 77 100 1\r\nx\r\n')).toBe('STORED\r\n');
  const before = [await send('gets k\r\n'), usedBytes(stack)];
  const session = new TestSession(stack).start();
  session.line('APPEND k y');
  session.stepsLeft = 1;
  expect(() => session.ask('SETRANGE', 'k', 4 * MIB, 'z')).toThrow(Aborted);
  expect(stack.shards.map(recoverShard)).toEqual([true]);
  expect([await send('gets k\r\n'), usedBytes(stack)]).toEqual(before);
});

it('stops at a key that a job holds', async () => {
  const stack = steppingStack();
  await interrupt(stack, ['SETRANGE', 'held', 20 * MIB, 'x'], () => {
    const session = new TestSession(stack).start();
    expect(session.mayRun(0, ...framesOf([['SET', 'free', 'x'.repeat(20_000)]]))).toBe(true);
    expect(session.mayRun(0, ...framesOf([['PING'], ['OBJECT', 'ENCODING', 'held']]))).toBe(false);
    expect(session.line('SET free 1')).toBe(OK);
    expect(() => session.line('MGET free held')).toThrow('held');
    session.undo();
  });
});

it('does not wait for a job that reads a string', async () => {
  const stack = steppingStack();
  await stack.ask('SETBIT', 'k', 160 * MIB, 1);
  const count = await interrupt(stack, ['BITCOUNT', 'k'], () => {
    const session = new TestSession(stack).start();
    session.stepsLeft = 1000;
    expect(session.ask('SETBIT', 'k', 160 * MIB, 0)).toBe(':1\r\n');
    session.keep();
  });
  expect(count).toBe(':1\r\n');
});

it('sees an unfinished MSET as done, and does not undo it', async () => {
  const stack = steppingStack();
  stack.connect().send(request('MSET', ...names('k', 5000).flatMap((key) => [key, '1'])));
  for (let i = 0; i < 1000 && stack.shards[0]?.exports.keysIn(0) === 0; i++) stack.step();
  expect(stack.shards[0]?.exports.keysIn(0)).toBeLessThan(4000);
  const session = new TestSession(stack).start();
  expect(session.line('INCR k4999')).toBe(':2\r\n');
  session.undo();
  expect(await stack.line('GET k4999')).toBe('$1\r\n1\r\n');
});

it('gives logged commands the same versions as calls and as frames, on any shards', () => {
  const pops = names('set', 8).flatMap((key) => [
    ['SADD', key, ...names('m', 99)],
    ['MGET', 'a', 'b'],
    ['SPOP', key],
  ]);
  const [asCalls, ...asFrames] = [4, 4, 1].map((shards, i) => {
    const session = new TestSession(new Stack({ shards })).start({ flags: BATCH_LOGGED });
    session.sequence = 2 ** 17 - 7;
    return i === 0 ? pops.map((words) => session.ask(...words)).join('') : String(session.askFrames(pops));
  });
  expect(asFrames).toEqual([asCalls, asCalls]);
  expect(new Set(asCalls?.match(/m\d+/g)).size).toBeGreaterThan(4);
});

it('finds the slot of a string', () => {
  for (const key of ['', 'a\xff', '{a}b', 'a{}{b}', 'a{{b}}', '}{a', 'a{b}{c}', '{']) {
    expect(slotOfText(key)).toBe(slotOf(Buffer.from(key, 'latin1')));
  }
});

it('does not take a part of a long reply for an error', async () => {
  const stack = new Stack();
  await stack.ask('RPUSH', 'list', '-'.repeat(MIB), ...new Array<string>(2000).fill('-'.repeat(400)));
  const dump = await stack.line('DUMP list');
  expect(new TestSession(stack).start().line('DUMP list').length).toBe(dump.length);
});

it('removes no expired key of a replicated shard unless it is logged', async () => {
  const stack = new Stack({ shards: 4 });
  const keys = stack.keyOfEach();
  for (const key of keys) await stack.ask('SET', key, 1, 'EX', 100);
  for (const { exports } of stack.shards) exports.setReplicated(1);
  new SafeTime(stack.ports).advanceTo(stack.clock.now() + 200_000);
  const session = new TestSession(stack).start({ nowMs: stack.clock.now() + 200_000 });
  const reads = [
    ['GET', keys[0] as string],
    ['EXISTS', ...keys],
    ['SUNION', ...keys],
    ['KEYS', '*'],
  ];
  expect(reads.map((words) => session.ask(...words)).join('')).toBe('$-1\r\n:0\r\n*0\r\n*0\r\n');
  session.askFrames(reads);
  session.keep();
  expect(stack.shards.map(({ exports }) => exports.keysIn(0))).toEqual([1, 1, 1, 1]);
});

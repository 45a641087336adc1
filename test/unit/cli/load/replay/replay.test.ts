/** What a replay sends, in which order and when, and how it counts misses. */
import { describe, expect, it } from 'vitest';
import { folderOf } from '../../../../support/load/folders.js';
import { errorOf, URL } from '../options/parse.js';
import { monitorOf, Rig } from './rig.js';

const MAX = ['--speed', 'max'];
const csv = (...rows: string[]): string => `key,op,size,ttl\n${rows.join('\n')}`;

describe('misses in CSV', () => {
  it('a miss is filled before the next read of its key, which hits', () => {
    const { log, harness } = new Rig(csv('a,get,10,0', 'a,get,10,0', 'a,get,10,0')).finish();
    expect(log).toEqual(['GET a', 'SET a 10', 'GET a', 'GET a']);
    expect(harness.counts()).toMatchObject({ sent: 3, succeeded: 3, hits: 2, misses: 1 });
    expect(harness.readBytes()).toEqual({ hit: 20, missed: 10 });
  });

  it('a fill has the TTL of the last write, or else that of --ttl', () => {
    const { log } = new Rig(csv('a,set,5,60', 'a,delete,0,0', 'a,get,5,0', 'b,get,5,0'), ['--ttl', '7']).finish();
    expect(log.filter((line) => line.startsWith('SET')).sort()).toEqual([
      'SET a 5 PX 60000',
      'SET a 5 PX 60000',
      'SET b 5 PX 7000',
    ]);
  });

  const recordedMiss = csv('a,get,0,0', 'a,set,30,0', 'a,set,40,0');

  it('a recorded miss that misses again is filled by the recorded write, which tells its size', () => {
    const { log, harness, replay } = new Rig(`${recordedMiss}\nb,get,0,0`).finish();
    expect(log.filter((line) => line !== 'GET b')).toEqual(['GET a', 'SET a 30', 'SET a 40']);
    expect(harness.readBytes()).toEqual({ hit: 0, missed: 30 });
    expect(replay.summary().unsizedMisses).toBe(1);
  });

  it('a recorded miss that hits needs no fill', () => {
    const rig = new Rig(recordedMiss);
    rig.store.set('a', Buffer.alloc(30));
    expect(rig.finish().log).toEqual(['GET a', 'SET a 40']);
    expect(rig.replay.summary().skipped).toEqual({ 'fills after a read that hit': 1 });
  });

  it('a key that vanishes among pipelined reads misses once', () => {
    const rig = new Rig(csv(...Array(10).fill('a,get,10,0')), ['-c', '1']);
    rig.finish((commands) => commands === 4 && rig.store.clear());
    expect(rig.log.filter((line) => line.startsWith('SET'))).toHaveLength(2);
    expect(rig.harness.counts()).toMatchObject({ sent: 10, succeeded: 10, hits: 8, misses: 2 });
  });

  it('--values gives the contents, and must have enough', () => {
    const rig = new Rig(csv('a,get,4,0', 'b,set,5,0'), [
      '-P',
      '1',
      '-c',
      '1',
      '--values',
      folderOf({ a: 'real' }),
    ]).finish();
    expect(String(rig.store.get('a'))).toBe('real');
    expect(rig.replay.summary().failure).toBe('line 3: the 4 bytes of --values are too few for a value of 5');
  });
});

describe('misses in MONITOR', () => {
  /** The server keeps nothing. */
  const fillsOf = (commands: string[], ...args: string[]): string[] => {
    const rig = new Rig(monitorOf(...commands), [...MAX, ...args]);
    return rig.finish(() => rig.store.clear()).log.slice(commands.length);
  };

  it.each([
    [['SET a xyz EX 9', 'GET a'], ['SET a 3 PX 9000']],
    [['SET a xyz EX 1', 'TTL a', 'GET a'], []],
    [['SET a xyz', 'EXPIRE a 5', 'TTL a', 'GET a'], ['SET a 3 PX 5000']],
    [['SET a xyz', 'DEL b a', 'GET a'], []],
    [['SET a 12', 'GET a'], []],
    [['GET a'], []],
  ])('%j is followed by %j', (commands, fills) => {
    expect(fillsOf(commands)).toEqual(fills);
  });

  it('--value-size fills the keys that the trace never writes', () => {
    expect(fillsOf(['GET a'], '-d', '7')).toEqual(['SET a 7']);
  });
});

it("adds the recorded database to the URL's, and selects it again on a new connection", () => {
  const rig = new Rig(monitorOf('DEL a', '2:DEL a', '2:DEL b', 'DEL c'), [...MAX, '-c', '1', '-P', '1'], `${URL}/5`);
  while (rig.log.length < 3) rig.answer(0);
  rig.reconnect(0);
  expect(rig.finish().log).toEqual(['DEL a', 'SELECT 7', 'DEL a', 'SELECT 7', 'DEL b', 'SELECT 5', 'DEL c']);
});

it.each([1, 2, 3])("keeps each key's order, however connections take turns or are replaced (seed %i)", (seed) => {
  let state = seed;
  const below = (n: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return (state >>> 8) % n;
  };
  const key = (): string => `k${below(1 + below(12))}`;
  const makers = [
    () => `GET ${key()}`,
    () => `SET ${key()} ${'v'.repeat(1 + below(99))}`,
    () => `DEL ${key()} ${key()}`,
  ];
  const text = monitorOf(...Array.from({ length: 250 }, () => makers[below(3)]?.() ?? ''));
  const args = [...MAX, '-d', '200'];
  const inSequence = new Rig(text, [...args, '-c', '1', '-P', '1']).finish();
  const rig = new Rig(text, [...args, '-c', '3', '-P', '8']);
  for (let step = 0; !rig.isDone && step < 20_000; step++) {
    if (below(30) === 0) rig.reconnect(below(3));
    else rig.answer(below(3));
  }
  const byKey = ({ log }: Rig): string[][] =>
    Array.from({ length: 12 }, (_, i) => log.filter((line) => line.split(' ').includes(`k${i}`)));
  expect(rig.log).not.toEqual(inSequence.log);
  expect(byKey(rig)).toEqual(byKey(inSequence));
  expect(rig.harness.counts()).toMatchObject({
    sent: inSequence.harness.counts().sent,
    misses: inSequence.harness.counts().misses,
  });
});

describe('the pace', () => {
  const timed = 'time,key,op,size,ttl\n100.5,a,set,1,60\n104.5,b,set,1,60\n101.5,c,set,1,60\n110.5,d,set,1,60\n';

  it('is a multiple of the recorded one, which divides the TTLs; the warm-up is not counted', () => {
    const rig = new Rig(timed, ['--speed', '2', '-c', '1', '--warmup', '1s']);
    rig.answer(0, 1_999_999);
    expect([rig.replay.started, rig.replay.nextDue]).toEqual([1, 2e6]);
    rig.replay.advance(2e6);
    expect([rig.replay.started, rig.replay.nextDue]).toEqual([3, 5e6]);
    expect(rig.log).toEqual(['SET a 1 PX 30000']);
    expect(rig.harness.counts(1).sent).toBe(2);
  });

  it('at its maximum is limited by the pipelines, and ends with --requests', () => {
    const rig = new Rig(`${timed}malformed`, [...MAX, '-c', '1', '-P', '2', '-n', '3']);
    expect(rig.replay.started).toBe(2);
    expect(rig.finish().log).toHaveLength(3);
    expect(rig.replay.summary().failure).toBeUndefined();
  });
});

describe('the operations of CSV', () => {
  const rows = ['add', 'replace', 'cas', 'prepend', 'incr', 'delete'].map((operation) => `k/1,${operation},0,90`);
  const sent = (url: string): string => String(new Rig(csv(...rows), ['-c', '1', '-P', '9'], url).written[0]);

  it('in the Redis protocol', () => {
    expect(new Rig(csv(...rows)).finish().log).toEqual([
      'SET k/1 0 PX 90000 NX',
      'SET k/1 0 PX 90000 XX',
      'SET k/1 0 PX 90000',
      'APPEND k/1 ',
      'SET k/1 1 XX KEEPTTL',
      'DEL k/1',
    ]);
  });

  it("in memcached's", () => {
    const stores = ['add', 'replace', 'set', 'prepend'].map((name) => `${name} k/1 0 90 0\r\n\r\n`).join('');
    expect(sent('memcached://h')).toBe(`${stores}append k/1 0 0 0\r\n\r\ndelete k/1\r\n`);
    const { replay } = new Rig(csv('a b,get,1,0'), [], 'memcached://h');
    expect(replay.summary().failure).toMatch(/^line 2: memcached's keys .* 'a b'$/);
  });

  it('in HTTP', () => {
    const put = 'PUT /v1/keys/k%2f1?ttl=90000ms';
    expect(sent('http://h').match(/^[A-Z]+ \S+/gm)).toEqual([put, put, put, 'DELETE /v1/keys/k%2f1']);
  });
});

describe('usage errors', () => {
  it.each([
    [[URL, '--rate', '5k'], 'give --speed'],
    [[URL, '--workload', 'cache'], '--workload and --trace exclude each other'],
    [[URL, '--keys', '5'], '--keys and --trace exclude each other'],
    [[URL, '--verify'], 'does not check values'],
    [[URL, '--threads', '2'], 'leave out --threads'],
    [[URL, '--speed', '0'], 'expected max, or a factor'],
    [['memcached+udp://h'], 'use TCP'],
    [['sweep', URL], "unknown option '--trace'"],
  ])('%j with a trace', (args, message) => {
    expect(errorOf(...args, '--trace', 'file')).toContain(message);
  });

  it('options that need a trace, or another format', () => {
    expect(errorOf(URL, '--speed', '2')).toContain('--speed is for --trace');
    expect(() => new Rig('a\n', ['--speed', '2'])).toThrow('has no time column');
    expect(() => new Rig(csv(), ['-d', '5'])).toThrow('leave out --value-size');
    expect(() => new Rig(monitorOf('GET a'), [], 'memcached://h')).toThrow('needs a redis://');
  });
});

it('a refused question whether a key exists fails no request, and the empty reply counts as a miss', () => {
  const rig = Object.assign(new Rig(monitorOf('HGET a f', 'SUNION b c'), MAX), { refusesProbes: true }).finish();
  expect(rig.log.filter((line) => line.startsWith('MEMORY'))).toHaveLength(3);
  expect(rig.harness.counts()).toMatchObject({ failed: 0, hits: 0, misses: 1 });
  expect(rig.replay.summary().warnings).toEqual([expect.stringContaining('refused MEMORY USAGE')]);
});

/** `--workload cache`, from its command line to its requests. */
import { describe, expect, it } from 'vitest';
import { HISTOGRAM_LATENCY } from '../../../../../src/cli/load/engine/layout.js';
import { settingsOf } from '../../../../../src/cli/load/plan/describe.js';
import { errorOf, planOf, URL } from '../options/parse.js';
import { Harness } from './harness.js';

const MISS = '$-1\r\n';
const CACHE = ['--workload', 'cache', '-c', '1'];
const cache = (url: string, ...args: string[]): Harness => new Harness(planOf(url, ...CACHE, ...args));

/** The writes of lookups that all miss. */
function writesOf(harness: Harness, miss = MISS, stored = '+OK\r\n'): string[] {
  return Array.from({ length: 100 }, () => {
    harness.fill();
    harness.receive(miss);
    const write = harness.build().toString('latin1');
    harness.receive(stored);
    return write;
  });
}

describe('a lookup', () => {
  it.each([
    ['$1\r\na\r\n', { succeeded: 1, hits: 1 }],
    ['-ERR no\r\n', { failed: 1, hits: 0 }],
  ])('ends with the reply %j', (reply, counts) => {
    const harness = cache(URL);
    harness.fill();
    harness.receive(reply);
    expect(harness.exports.outstanding()).toBe(0);
    expect(harness.counts()).toMatchObject({ sent: 1, misses: 0, ...counts });
  });

  it('writes its key after a miss, and both are counted and timed as one', () => {
    const harness = cache(URL);
    const key = /key:\d+/.exec(harness.fill(100).toString())?.[0];
    harness.receive(MISS, 300);
    expect(harness.build().toString('latin1')).toContain(`SET\r\n$16\r\n${key}\r\n`);
    harness.receive('+OK\r\n', 900);
    expect(harness.counts()).toMatchObject({ sent: 1, succeeded: 1, hits: 0, misses: 1 });
    expect(harness.drain(0, HISTOGRAM_LATENCY)).toEqual([[800, 1]]);
    expect(harness.exports.outstanding()).toBe(0);
  });
});

describe('the bytes of reads', () => {
  it('count a miss with the size of the value that is written after it', () => {
    const harness = cache(URL);
    const sizes = writesOf(harness).map((write) => Number(/key:\d+\r\n\$(\d+)/.exec(write)?.[1]));
    expect(harness.readBytes()).toEqual({ hit: 0, missed: sizes.reduce((a, b) => a + b) });
  });

  it.each([
    [URL, '$5\r\nhello\r\n'],
    ['memcached://h', 'VALUE k 0 5\r\nhello\r\nEND\r\n'],
    ['http://h', 'HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello'],
    ['http://h', 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhe\r\n3\r\nllo\r\n0\r\n\r\n'],
  ])('count a hit on %s with the size of the value in %j, whole or in pieces', (url, reply) => {
    const harness = cache(url);
    for (const pieces of [[reply], [...reply]]) {
      harness.fill();
      for (const piece of pieces) harness.receive(piece);
    }
    expect(harness.readBytes()).toEqual({ hit: 10, missed: 0 });
  });
});

describe('the sizes', () => {
  it.each(['log:100-100kb', '1-1000', '10:1,20:1,30:1'])('%s are fixed per key, whatever the seed', (sizes) => {
    const writes = ['1', '2'].flatMap((seed) => writesOf(cache(URL, '-r', '5', '-d', sizes, '--seed', seed)));
    const pairs = [...new Set(writes.map((write) => /key:\d+\r\n\$\d+/.exec(write)?.[0]))];
    expect(pairs).toHaveLength(5);
    expect(new Set(pairs.map((pair) => pair?.split('$')[1])).size).toBeGreaterThan(1);
  });

  it('are spread evenly over the ten doublings from 100 B to 100 KiB', () => {
    const { exports } = cache(URL);
    const sizes = Array.from({ length: 20_000 }, (_, key) => exports.drawValueSize(key));
    expect(sizes.filter((size) => size < 100 || size > 102_400)).toEqual([]);
    for (let from = 100; from < 102_400; from *= 2) {
      const { length } = sizes.filter((size) => size >= from && size < 2 * from);
      expect(Math.abs(length - 2000)).toBeLessThan(150);
    }
  });
});

it.each([
  [URL, MISS, '+OK\r\n', /EX\r\n\$(?:1\r\n(\d)|2\r\n(\d\d))\r\n$/],
  ['memcached://h', 'END\r\n', 'STORED\r\n', /^set \S+ 0 (\d+) 8\r\n/],
  ['http://h', 'HTTP/1.1 404 No\r\nContent-Length: 0\r\n\r\n', 'HTTP/1.1 204 OK\r\n\r\n', /\?ttl=(\d+) HTTP/],
])('each write to %s draws its TTL from the range', (url, miss, stored, pattern) => {
  const writes = writesOf(cache(url, '--ttl', '9-11s', '-d', '8'), miss, stored);
  expect(new Set(writes.map((write) => pattern.exec(write)?.slice(1).join('')))).toEqual(new Set(['9', '10', '11']));
});

describe('the options', () => {
  it('appear in the settings, and --ttl replaces the whole range', () => {
    const settings = (...args: string[]) => settingsOf(planOf(URL, ...CACHE, ...args));
    expect(settings()).toMatchObject({
      values: '100 to 102,400 bytes, log-uniform, fixed per key',
      ttl: 10,
      maxTtl: 600,
    });
    expect(settings('--ttl', '5')).not.toHaveProperty('maxTtl');
    expect(settings('--ttl', 'none')).not.toHaveProperty('ttl');
  });

  it('verify without a preload, and accept misses', () => {
    expect(planOf(URL, ...CACHE, '--verify')).toMatchObject({ preload: false, workload: { allowMisses: true } });
  });

  it.each([
    [[URL, '--ttl', '1m-5s'], '1m is more than 5s'],
    [[URL, '-d', 'log:0-10'], 'starts above 0'],
    [[URL, '-d', 'log:10'], 'expected a range'],
    [['http://h/other/{key}'], 'give --ttl none'],
  ])('refuse %j', (args, message) => {
    expect(errorOf(...args, ...CACHE)).toContain(message);
  });
});

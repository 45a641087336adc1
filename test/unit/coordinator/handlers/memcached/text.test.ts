import { describe, expect, it } from 'vitest';
import { CONN_AUTHENTICATED, CONN_MEMCACHED, CONN_UNDECIDED } from '../../../../../src/engine/layout/connection.js';
import { Random } from '../../../../support/random.js';
import { Stack } from '../../../../support/stack.js';
import { cuttings, feed } from '../../../engine/feed.js';

const MEMCACHED = CONN_MEMCACHED | CONN_UNDECIDED;
const LOGGED_IN = MEMCACHED | CONN_AUTHENTICATED;

const long = 'v'.repeat(5000);
/** Too long to be stored inline in a frame. */
const longer = 'w'.repeat(40_000);

const CASES: Readonly<Record<string, readonly [input: string, output: string]>> = {
  'a set and a get': ['set a 5 0 3\r\nabc\r\nget a\r\n', 'STORED\r\nVALUE a 5 3\r\nabc\r\nEND\r\n'],
  'a get of several keys': [
    'set a 0 0 1\r\n1\r\nset b 0 0 1\r\n2\r\nget b nix a b\r\n',
    'STORED\r\nSTORED\r\nVALUE b 0 1\r\n2\r\nVALUE a 0 1\r\n1\r\nVALUE b 0 1\r\n2\r\nEND\r\n',
  ],
  'quiet requests among others': [
    'set a 0 0 1 noreply\r\n1\r\nincr a 5 noreply\r\nget a\r\ndelete a noreply\r\nget a\r\n',
    'VALUE a 0 1\r\n6\r\nEND\r\nEND\r\n',
  ],
  'line ends in a value': ['set a 0 0 4\r\n\r\n\r\n\r\nget a\r\n', 'STORED\r\nVALUE a 0 4\r\n\r\n\r\n\r\nEND\r\n'],
  'a value that looks like a request': ['set a 0 0 7\r\nget a\r\n\r\nget b\r\n', 'STORED\r\nEND\r\n'],
  'a value without its CRLF': ['set a 0 0 1\r\nxyz\r\nget a\r\n', 'CLIENT_ERROR bad data chunk\r\nERROR\r\nEND\r\n'],
  'a value with CR but no LF': ['set a 0 0 1\r\nx\rzget a\r\n', 'CLIENT_ERROR bad data chunk\r\nEND\r\n'],
  'a long value without its CRLF': [
    `set a 0 0 40000\r\n${longer}xxget a\r\n`,
    'CLIENT_ERROR bad data chunk\r\nEND\r\n',
  ],
  'a long value': [`set a 0 0 5000\r\n${long}\r\nget a\r\n`, `STORED\r\nVALUE a 0 5000\r\n${long}\r\nEND\r\n`],
  'a longer value': [`set a 0 0 40000\r\n${longer}\r\nget a\r\n`, `STORED\r\nVALUE a 0 40000\r\n${longer}\r\nEND\r\n`],
  'an empty line': ['\r\nversion\r\n', 'ERROR\r\nVERSION 1.6.18\r\n'],
  'meta commands': [
    'ms a 2 T0 F7\r\nhi\r\nmg a v f Oabc k\r\nma n N0 J5 v\r\nmd a q\r\nmg a k\r\nmn\r\n',
    'HD\r\nVA 2 f7 Oabc ka\r\nhi\r\nVA 1\r\n5\r\nEN ka\r\nMN\r\n',
  ],
  'a touched item counts as fetched': [
    'set a 0 0 1\r\nx\r\ntouch a 100\r\nmg a h\r\n',
    'STORED\r\nTOUCHED\r\nHD h1\r\n',
  ],
  'a key auto-created and given a new TTL in one request': [
    'mg a N0 T100 v\r\nmg a t\r\nma n N0 T100 v\r\nmg n t v\r\nmg b N-1 T0\r\nmg b t\r\n',
    'VA 0 W\r\n\r\nHD t100 Z\r\nVA 1\r\n0\r\nVA 1 t100\r\n0\r\nHD W\r\nHD t-1 Z\r\n',
  ],
  'a key auto-created already expired': [
    'mg a N-1 v\r\nmg a\r\nma n N-1 v\r\nmg n\r\nmg a N-1\r\nmg a\r\n',
    'VA 0 W\r\n\r\nEN\r\nVA 1\r\n0\r\nEN\r\nHD W\r\nEN\r\n',
  ],
  'the value of an invalid request': ['ms a 5 Y\r\nhello\r\nmn\r\n', 'CLIENT_ERROR invalid flag\r\nMN\r\n'],
};

describe.each([1, 3])('the text protocol with %i shards', (shards) => {
  it.each(Object.entries(CASES))('%s, however the input is split', async (_, [input, output]) => {
    const stack = new Stack({ shards });
    const before = stack.engine.exports.usedBytes();
    for (const chunks of cuttings(Buffer.from(input, 'latin1'))) {
      await stack.ask('FLUSHALL');
      expect(await feed(stack, chunks, LOGGED_IN)).toEqual({ output, ended: false });
    }
    expect(stack.engine.exports.usedBytes()).toBe(before);
  });
});

it('skips an oversized value, however the input is split', async () => {
  const stack = new Stack({ memcachedItemSizeMax: '1kb' });
  const input = `set a 0 0 1\r\nx\r\nset a 0 0 1024\r\n${'y'.repeat(1024)}\r\nget a\r\n`;
  for (const chunks of cuttings(Buffer.from(input))) {
    const output = 'STORED\r\nSERVER_ERROR object too large for cache\r\nEND\r\n';
    expect(await feed(stack, chunks, LOGGED_IN)).toEqual({ output, ended: false });
  }
});

it('changes the CAS id when a RESP client modifies the value in slices', async () => {
  const stack = new Stack();
  const ask = async (text: string) => (await feed(stack, [Buffer.from(text)], LOGGED_IN)).output;
  await ask(`set a 0 0 40000\r\n${longer}\r\n`);
  const idOf = async () => /^VALUE a 0 \d+ (\d+)/.exec(await ask('gets a\r\n'))?.[1];
  const before = await idOf();
  expect(before).toMatch(/\d/);
  expect(await stack.ask('APPEND', 'a', 'x'.repeat(600_000))).toBe(':640000\r\n');
  expect(await idOf()).not.toBe(before);
});

it('answers a get with more keys than can be staged at once', async () => {
  const stack = new Stack({ shards: 2 });
  const count = 30_000;
  const { output } = await feed(
    stack,
    [Buffer.from(`set a 0 0 1\r\nx\r\nget${' a'.repeat(count)}\r\nmn\r\n`)],
    LOGGED_IN,
  );
  expect(output).toBe(`STORED\r\n${'VALUE a 0 1\r\nx\r\n'.repeat(count)}END\r\nMN\r\n`);
});

const KEYS_LINE = Array.from({ length: 10_000 }, (_, i) => `${'k'.repeat(i % 90)}${i}`);

it.each(['get', 'gets', '   get'])('%s of 10 000 keys, however the input is split', async (word) => {
  for (const shards of [1, 3]) {
    const stack = new Stack({ shards });
    const before = stack.engine.exports.usedBytes();
    const line = Buffer.from(`${word} ${KEYS_LINE.join(' ')} \r\nset a 0 0 1\r\nx\r\nget a\r\n`);
    const random = new Random(shards);
    for (const most of [line.length + 1, 65_536, 5_000]) {
      const chunks: Buffer[] = [];
      for (let at = 0; at < line.length;) {
        const next = at + 1 + random.below(most);
        chunks.push(line.subarray(at, next));
        at = next;
      }
      await stack.ask('MSET', ...KEYS_LINE.filter((_, i) => i % 3 !== 0).flatMap((key) => [key, key]));
      const { output, ended } = await feed(stack, chunks, LOGGED_IN);
      const values = output.split('END\r\n')[0]?.replace(/ \d+\r\n/g, '\r\n');
      expect(ended).toBe(false);
      expect(values).toBe(
        KEYS_LINE.filter((_, i) => i % 3 !== 0)
          .map((key) => `VALUE ${key} 0${word === 'gets' ? ` ${key.length}` : ''}\r\n${key}\r\n`)
          .join(''),
      );
      expect(output).toMatch(/END\r\nSTORED\r\nVALUE a 0 1\r\nx\r\nEND\r\n$/);
      await stack.ask('FLUSHALL');
      expect(stack.engine.exports.usedBytes()).toBe(before);
    }
  }
});

it('rejects an oversized key in a long get as it does in a short one', async () => {
  const stack = new Stack();
  const input = Buffer.from(`get ${KEYS_LINE.join(' ')} ${'x'.repeat(251)}\r\nmn\r\n`);
  const chunks = [input.subarray(0, 60_000), input.subarray(60_000, 120_000), input.subarray(120_000)];
  expect(await feed(stack, chunks, LOGGED_IN)).toEqual({
    output: 'CLIENT_ERROR bad command line format\r\nMN\r\n',
    ended: false,
  });
});

it('closes a connection that sends an endless line', async () => {
  const stack = new Stack();
  const before = stack.engine.exports.usedBytes();
  expect(await feed(stack, [Buffer.alloc(3000, 'x')], LOGGED_IN)).toEqual({ output: '', ended: true });
  // A get line may be longer, up to the client's input limit.
  stack.engine.exports.setFramerLimits(1 << 20, 1 << 20, 1 << 20);
  const gets = Buffer.from(`get${' a'.repeat(30_000)}`);
  expect(await feed(stack, Array(10).fill(gets), LOGGED_IN)).toEqual({ output: '', ended: false });
  expect(await feed(stack, Array(20).fill(gets), LOGGED_IN)).toEqual({ output: '', ended: true });
  expect(stack.engine.exports.usedBytes()).toBe(before);
});

describe('before authentication', () => {
  const stack = new Stack({ requirepass: 'secret' });
  const cases: Readonly<Record<string, readonly [input: string, output: string]>> = {
    'refuses commands': ['get a\r\nversion\r\n', 'CLIENT_ERROR unauthenticated\r\n'.repeat(2)],
    'accepts the right password': [
      'set x 0 0 14\r\ndefault secret\r\nset a 0 0 1\r\nx\r\nget a\r\n',
      'STORED\r\nSTORED\r\nVALUE a 0 1\r\nx\r\nEND\r\n',
    ],
    'rejects a wrong password': [
      'set x 0 0 13\r\ndefault wrong\r\nget a\r\n',
      'CLIENT_ERROR authentication failure\r\nCLIENT_ERROR unauthenticated\r\n',
    ],
    'rejects an unknown user': ['set x 0 0 13\r\nnobody secret\r\n', 'CLIENT_ERROR authentication failure\r\n'],
    'requires user and password': ['set x 0 0 6\r\nsecret\r\n', 'CLIENT_ERROR bad authentication token format\r\n'],
    'requires the final CRLF': ['set x 0 0 6\r\nsecretxx', 'CLIENT_ERROR bad command line termination\r\n'],
  };
  it.each(Object.entries(cases))('%s, however the input is split', async (_, [input, output]) => {
    for (const chunks of cuttings(Buffer.from(input))) {
      expect(await feed(stack, chunks, MEMCACHED)).toEqual({ output, ended: false });
    }
  });

  it('closes the connection on an oversized value', async () => {
    expect(await feed(stack, [Buffer.from('set x 0 0 2000\r\n')], MEMCACHED)).toEqual({ output: '', ended: true });
  });
});

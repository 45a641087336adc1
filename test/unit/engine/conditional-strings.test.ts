/** DIGEST, conditions, MSETEX and INCREX, where the fuzzer does not reach. Digests and replies are Redis 8.8's. */
import { describe, expect, it } from 'vitest';
import { interrupt, steppingStack } from '../../support/midway.js';
import { Stack } from '../../support/stack.js';
import { names } from '../../support/values.js';
import { play } from './script.js';

const pattern = (length: number): Buffer =>
  Buffer.alloc(
    length,
    Uint8Array.from({ length: 251 }, (_, i) => 255 - i),
  );

const DIGESTS = {
  0: '2d06800538d394c2',
  1: 'd6bcec3c6b29d72e',
  2: '56e8c7c3d388c786',
  3: '87cd1ec6b82714f2',
  4: '186b390618c42aca',
  8: '8f9d2d746b5efbab',
  9: '5bb94885797292a7',
  16: 'ca21080accefb4ab',
  17: 'ac23573aa8af512f',
  32: 'c1dba5849bf04753',
  33: '2e4bad5f16d0eeb7',
  128: 'c43fae7846c29099',
  129: 'b367e3072cc379ed',
  143: '61212347738ddc56',
  144: '387259429916ea48',
  240: '7d397ad0f4f9d04e',
  241: '85f0acb5cfa32c50',
  1024: '20a8023750e987e0',
  1025: 'ae392c820d19ca1a',
  5000: '721dc5dbb20b5160',
  524288: '775e5dce25bb353d',
  524289: '81e821953c9ccbfa',
  1048576: '0b0a0d2331cfda79',
  8000000: '9277f6ed3c51e161',
};

const CASES: Readonly<Record<string, string>> = {
  'malformed conditions': `
    SET a 5 => OK
    SET a 5 IFEQ => -ERR syntax error
    SET a 5 IFEQ 1 IFEQ 5 => OK
    SET a 5 IFEQ 5 IFNE 1 => -ERR syntax error
    SET a 5 NX IFEQ 5 => -ERR syntax error
    DELEX a IFEQ => -ERR wrong number of arguments for 'delex' command
    DELEX a IF 5 => -ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE
    DELEX b IF 5 => 0
    MSETEX 1 a 5 IFEQ 5 => -ERR syntax error
    MSETEX 3000000000 a 5 => -ERR invalid numkeys value`,
  'key flags of conditions': `
    COMMAND GETKEYSANDFLAGS SET a 1 IFEQ 2 => [["a" [RW update]]]
    COMMAND GETKEYSANDFLAGS DELEX a => [["a" [RM delete]]]
    COMMAND GETKEYSANDFLAGS DELEX a IFNE 1 => [["a" [RW delete]]]`,
  'malformed INCREX': `
    INCREX a BYINT => -ERR syntax error
    INCREX a BYINT 1 BYFLOAT 1 => -ERR syntax error
    INCREX a BYINT x => -ERR Increment is not an integer or out of range
    INCREX a BYFLOAT x => -ERR Increment is not a valid float
    INCREX a BYFLOAT inf => -ERR BYFLOAT increment cannot be Infinity
    INCREX a LBOUND 1.5 => -ERR LBOUND is not an integer or out of range
    INCREX a UBOUND x => -ERR UBOUND is not an integer or out of range
    INCREX a BYFLOAT 1 LBOUND x => -ERR LBOUND is not a valid float
    INCREX a BYFLOAT 1 UBOUND nan => -ERR UBOUND is not a valid float
    INCREX a ENX => -ERR ENX flag requires an expiration
    INCREX a PERSIST ENX => -ERR syntax error
    INCREX a EX 1 PERSIST => -ERR syntax error
    INCREX a SATURATE SATURATE => -ERR syntax error
    EXISTS a => 0`,
  'INCREX with inexact and infinite floats': `
    INCREX a BYFLOAT 0.1 LBOUND -inf UBOUND inf => ["0.1" "0.1"]
    INCREX a BYFLOAT 1 UBOUND 0.3 SATURATE => ["0.3" "0.2"]
    INCREX a BYFLOAT 1 LBOUND inf => -ERR LBOUND can't be greater than UBOUND
    SET a 1e20 => OK
    INCREX a BYFLOAT 9 => ["100000000000000000008" "8"]
    SET a 1e4932 => OK
    INCREX a BYFLOAT 1e4932 UBOUND inf SATURATE => -ERR applied increment would be Infinity
    INCREX a BYFLOAT 1 UBOUND -1e4932 SATURATE => -ERR applied increment would be Infinity
    SET a inf => OK
    INCREX a BYFLOAT 1 => -ERR value cannot be Infinity`,
};

it.each(Object.entries(CASES))('%s', (_, script) => play(new Stack(), script));

it('DIGEST is XXH3 in every class of lengths', async () => {
  const stack = new Stack();
  for (const [length, digest] of Object.entries(DIGESTS)) {
    await stack.ask('SET', 'a', pattern(Number(length)));
    expect(await stack.line('DIGEST a'), length).toBe(`$16\r\n${digest}\r\n`);
  }
});

it('a shard at level 2 refuses the newer options, as the release that logged them did', async () => {
  const stack = new Stack();
  for (const { exports } of stack.shards) exports.setLevel(2);
  const sets = ['IFEQ', 'IFNE', 'IFDEQ', 'IFDNE'].map((word) => `SET a 1 ${word} 0123456789abcdef`);
  const bitops = ['DIFF', 'DIFF1', 'ANDOR', 'ONE'].map((word) => `BITOP ${word} a b c`);
  for (const line of [...sets, ...bitops]) expect(await stack.line(line), line).toBe('-ERR syntax error\r\n');
});

describe('a condition on a long value', () => {
  const replace = ['SET', 'a', 'new', 'IFDEQ', DIGESTS[8000000]];

  it('compares up to the last byte', async () => {
    const stack = new Stack();
    const value = pattern(1_200_000);
    const other = Buffer.from(value).fill(0, value.length - 1);
    await stack.ask('SET', 'a', value);
    expect(await stack.ask('DELEX', 'a', 'IFEQ', other)).toBe(':0\r\n');
    expect(await stack.ask('SET', 'a', other, 'IFEQ', value)).toBe('+OK\r\n');
    expect(await stack.ask('DELEX', 'a', 'IFEQ', other)).toBe(':1\r\n');
  });

  it.each([
    ['APPEND a er', '+OK\r\n', '$5\r\nnewer\r\n'],
    ['+ 200', '$-1\r\n', '$-1\r\n'],
    ['SWAPDB 0 1', '$-1\r\n', '$5\r\nother\r\n'],
  ])('is atomic during %s', async (line, reply, value) => {
    const stack = steppingStack();
    await stack.askAll(['SET', 'a', 'other'], ['MOVE', 'a', 1], ['SET', 'a', pattern(8_000_000), 'PX', 100]);
    expect(await interrupt(stack, replace, () => play(stack, line))).toBe(reply);
    expect(await stack.line('GET a')).toBe(value);
  });
});

describe.each([1, 4])('a large MSETEX with %i shards', (shards) => {
  const keys = names('key', 10_000);
  const pairs = keys.flatMap((key) => [key, 'v']);

  it('applies its options to all keys', async () => {
    const stack = new Stack({ shards });
    const msetex = (...options: string[]) => stack.ask('MSETEX', keys.length, ...pairs, ...options);
    expect(await stack.ask('MSETEX', 3, ...pairs)).toBe('-ERR syntax error\r\n');
    expect(await msetex('EX', '1'.repeat(50_000))).toMatch(/^-ERR value is not an integer/);
    expect(await msetex('NX', 'PX', '500')).toBe(':1\r\n');
    expect(await msetex('KEEPTTL', 'XX')).toBe(':1\r\n');
    await stack.line('DEL key9999');
    expect(await msetex('XX')).toBe(':0\r\n');
    stack.clock.advance(499);
    expect(await stack.ask('EXISTS', ...keys)).toBe(':9999\r\n');
    stack.clock.advance(2);
    expect(await stack.ask('EXISTS', ...keys)).toBe(':0\r\n');
  });

  it('removes keys only under NX when memory runs out', async () => {
    const stack = new Stack({ shards, maxmemory: '24mb', maxmemoryPolicy: 'noeviction' });
    const large = keys.slice(0, 1400).flatMap((key) => [key, 'v'.repeat(10_000)]);
    expect(await stack.ask('MSETEX', 1400, ...large, 'NX')).toMatch(/^-OOM/);
    expect(await stack.line('DBSIZE')).toBe(':0\r\n');
    await stack.ask('MSET', ...pairs.slice(0, 2800));
    expect(await stack.ask('MSETEX', 1400, ...large, 'XX')).toMatch(/^-OOM/);
    expect(await stack.line('DBSIZE')).toBe(':1400\r\n');
  });
});

/** Hashes and sets in every RDB encoding, intact and damaged, in files and in DUMP payloads. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { RdbError } from '../../../../../src/lifecycle/snapshot/rdb/decoder.js';
import { dict, LATER, largeDicts, linesOf, payload, smallDicts } from '../../../../support/dicts.js';
import { expectDamageHandled, fileOf } from '../../../../support/payloads.js';
import { codecEngine, decodeFile, encodeFile } from '../../../../support/snapshot.js';
import { snapshotOf } from '../../../../support/snapshot-reader.js';
import { Stack } from '../../../../support/stack.js';

const engine = codecEngine();
const VALKEY = 80;

it.each([
  ['redis-7.0', false],
  ['redis-8.8', true],
  ['valkey-9.1', true],
])('reads a file of %s', (writer, withFieldExpiry) => {
  const file = readFileSync(new URL(`../../../../fixtures/${writer}-dicts.rdb`, import.meta.url));
  const expected = smallDicts(withFieldExpiry);
  for (const chunkBytes of [1, 1e9]) {
    const { keys, decoder } = decodeFile(engine, file, { chunkBytes, shards: 3 });
    expect(linesOf(keys)).toEqual(linesOf(expected));
    expect(decoder.digest).toBe(encodeFile(engine, expected).digest);
  }
});

it.each([
  ['REDIS0009', false],
  ['REDIS0012', true],
])('writes %s and reads it in parts (field expiry: %s)', (signature, withFieldExpiry) => {
  const keys = largeDicts(withFieldExpiry);
  const { file } = encodeFile(engine, keys);
  expect(file.toString('latin1', 0, 9)).toBe(signature);
  expect(linesOf(decodeFile(engine, file, { chunkBytes: withFieldExpiry ? 999 : 1e9, shards: 2 }).keys)).toEqual(
    linesOf(keys),
  );
});

it('drops expired fields and keys if given the time', () => {
  const { file } = encodeFile(engine, [
    dict('hash', 'some', [
      ['a', '1', 10],
      ['b', '2', 30],
      ['c', '3', 20],
    ]),
    dict('hash', 'all', [['a', '1', 10]], LATER),
    dict('set', 'key', ['a'], 10),
    dict('set', 'none', ['a']),
  ]);
  const { keys, decoder } = decodeFile(engine, file, { now: 20 });
  expect(linesOf(keys)).toEqual(linesOf([dict('hash', 'some', [['b', '2', 30]]), dict('set', 'none', ['a'])]));
  expect(decoder.expired).toBe(2);
});

/** LATER, little and big endian. */
const [TIME, TIME_BE] = ['00d8c32cbb030000', '000003bb2cc3d800'];
const TRIPLES = `1f 1f000000 0600 816102 816202 f4${TIME}09 816302 816402 0001 ff`;
const EXPIRING = dict('hash', 'k', [
  ['a', 'b', LATER],
  ['c', 'd'],
]);

describe.each([
  [
    'a zipmap',
    '09 12 02 0161 0102620000 0163 fe010000000064 ff',
    2,
    dict('hash', 'k', [
      ['a', 'b'],
      ['c', 'd'],
    ]),
  ],
  [
    'a ziplist',
    '0d 37 37000000 28000000 0800 000161 03400162 04800000000163 07f3 02fe80 03f0000080 05d000000080 fe06000000e0ffffffffffffffff ff',
    6,
    dict('hash', 'k', [
      ['a', 'b'],
      ['c', '2'],
      ['-128', '-8388608'],
      ['-2147483648', '-1'],
    ]),
  ],
  ['an intset', '0b 0c 02000000 02000000 ffff 0500', 9, dict('set', 'k', ['-1', '5'])],
  ['a listpack without a count', '14 11 11000000 ffff f0010000006106 dfff02 ff', 11, dict('set', 'k', ['a', '-1'])],
  ['a compressed listpack', '14 c3 0f 13 07 130000000100 8a61 e00000 010bff', 11, dict('set', 'k', ['a'.repeat(10)])],
  ['a compressed field', '04 01 c3050a 0061e00000 c07f', 9, dict('hash', 'k', [['a'.repeat(10), '127']])],
  ['type 22', `16 02 81${TIME_BE} 0161 0162 00 0163 0164`, 12, EXPIRING],
  ['type 23', `17 ${TRIPLES}`, 12, EXPIRING],
  ['type 24', `18 ${TIME} 02 01 0161 0162 00 0163 0164`, 12, EXPIRING],
  ['type 25', `19 ${TIME} ${TRIPLES}`, 12, EXPIRING],
  ["Valkey's type 22", `16 02 0161 0162 ${TIME} 0163 0164 ffffffffffffffff`, VALKEY, EXPIRING],
])('%s', (_, body, version, expected) => {
  const intact = payload(body, version);

  it('is loaded and restored', async () => {
    expect(linesOf(decodeFile(engine, fileOf(intact), { chunkBytes: 1 }).keys)).toEqual(linesOf([expected]));
    const stack = new Stack();
    expect(await stack.ask('RESTORE', 'k', 0, intact)).toBe('+OK\r\n');
    expect(linesOf(await snapshotOf(stack))).toEqual(linesOf([expected]));
  });

  it('is refused or valid when damaged', () => expectDamageHandled(engine, intact));
});

it.each([
  ['an intset of width 0', '0b 0a 00000000 01000000 0100'],
  ['a count that is too high', '02 81ffffffffffffffff 0161'],
  ['a count that is too low', '02 01 0161 0162'],
  ['a listpack with a wrong count', '14 0a 0a000000 0200 816102 ff'],
  ['a listpack with a wrong entry size', '14 0a 0a000000 0100 816103 ff'],
  ['a field without a value', '10 0a 0a000000 0100 816102 ff'],
  ['an expiry that is no number', '17 10 10000000 0300 816102 816102 816102 ff'],
  ['an expiry beyond 48 bits', '18 0000000000000100 01 01 0161 0162'],
])('refuses %s', async (_, body) => {
  expect(() => decodeFile(engine, fileOf(payload(body, 12)))).toThrow(RdbError);
  expect(await new Stack().ask('RESTORE', 'k', 0, payload(body, 12))).toBe('-ERR Bad data format\r\n');
});

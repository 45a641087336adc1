import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { RdbError } from '../../../../../src/lifecycle/snapshot/rdb/decoder.js';
import type { SnapshotKey } from '../../../../../src/lifecycle/snapshot/rdb/snapshot-key.js';
import { Random } from '../../../../support/random.js';
import { SEED } from '../../../../support/seed.js';
import { anyKeys, codecEngine, decodeFile, encodeFile } from '../../../../support/snapshot.js';

const engine = codecEngine();
const NOW = 1_700_000_000_000;

/** Keys as sorted strings, for a fast comparison that ignores order. */
function sorted(keys: readonly SnapshotKey[]): string[] {
  const text = ({ database, key, value, expiry, extension }: SnapshotKey) =>
    [database, key.toString('hex'), hashOf(value), expiry, extension?.cas, extension?.flags, extension?.marks].join();
  return keys.map(text).sort();
}

function hashOf(bytes: Buffer): string {
  return createHash('sha1').update(bytes).digest('hex');
}

/** A file written by Redis. */
function fixture(name: string): Buffer {
  return readFileSync(new URL(`../../../../fixtures/${name}`, import.meta.url));
}

const fromHex = (text: string) => Buffer.from(text.replaceAll(' ', ''), 'hex');

/** A file with the hex bytes `before`, followed by the string b=c. */
function fileWithPrefix(signature: string, before: string): Buffer {
  return Buffer.concat([Buffer.from(signature), fromHex(before), fromHex('00 0162 0163 ff 0000000000000000')]);
}

/** A file with one key of an unsupported type, followed by the string b=c. */
function fileWith(type: number, value: string, signature = 'REDIS0011'): Buffer {
  return fileWithPrefix(signature, `${type.toString(16).padStart(2, '0')} 0161 ${value}`);
}

const texts = (keys: readonly SnapshotKey[]) => keys.map(({ key, value }) => `${key}=${value}`);

describe('the decoder', () => {
  it('decodes the output of the encoder for any chunk size and shard count', () => {
    const random = new Random(SEED);
    for (let round = 0; round < 8; round++) {
      const keys = anyKeys(random, 200, NOW, 100_000);
      const { file, digest } = encodeFile(engine, keys, { origin: 'test' });
      const options = { shards: random.pick([1, 3, 64]), chunkBytes: random.pick([199, 4096, 1e9]) };
      const { keys: read, decoder } = decodeFile(engine, file, options);
      expect(sorted(read), `seed ${SEED}, round ${round}`).toEqual(sorted(keys));
      expect(decoder.digest, `seed ${SEED}, round ${round}`).toBe(digest);
      expect(decoder.bytes).toBe(file.length);
      expect(Buffer.from(decoder.aux.origin ?? []).toString()).toBe('test');
    }
  });

  it('reads long values that were hardly compressed', () => {
    // 33 compressed bytes per 32 plain ones. The bound on expansion, 132 times the compressed size, overflows 32 bits.
    const runs = 990_000;
    const packed = Buffer.alloc(33 * runs, 0x78);
    for (let at = 0; at < packed.length; at += 33) packed[at] = 31;
    const head = Buffer.from('REDIS0011\0\x01a\xc3\x80....\x80....', 'latin1');
    head.writeUInt32BE(packed.length, head.length - 9);
    head.writeUInt32BE(32 * runs, head.length - 4);
    const { keys } = decodeFile(engine, Buffer.concat([head, packed, Buffer.from('ff0000000000000000', 'hex')]));
    expect(keys[0]?.value.equals(Buffer.alloc(32 * runs, 0x78))).toBe(true);
  });

  it('reads a Redis file with integers, compressed strings, expiry times and databases', () => {
    const { keys } = decodeFile(engine, fixture('redis-7.0-strings.rdb'));
    const texts = keys.map(({ database, key, value, expiry }) => [`${database} ${key}`, `${value}`, expiry]);
    expect(Object.fromEntries(texts.map(([name, value]) => [name, value]))).toEqual({
      '0 short': 'abc',
      '0 number': '12345',
      '0 negative': '-70000',
      '0 small': '-3',
      '0 empty': '',
      '0 repeated': 'ring shard '.repeat(60),
      '0 json': '{"id":1,"name":"first","tags":["a","b"]},{"id":2,"name":"second","tags":["a","c"]}',
      '0 expires': 'soon',
      '0 zs': 'z'.repeat(300),
      '9 elsewhere': 'here',
    });
    expect(texts.filter(([, , expiry]) => expiry !== 0)).toEqual([['0 expires', 'soon', 4_102_444_800_000]]);
  });

  it('reads all types and function libraries', () => {
    for (const chunkBytes of [1, 1e9]) {
      const { keys, decoder } = decodeFile(engine, fixture('redis-7.0-all-types.rdb'), { chunkBytes });
      expect(keys).toHaveLength(20);
      expect(decoder.skipped).toEqual({});
      expect(decoder.libraries).toEqual([expect.stringMatching(/^#!lua name=lib\n.*end\)$/)]);
    }
  });

  const TIME = '0011223344556677';
  const MODULE = '81 0000000000000001 02 05 05 03616263 03 00000000 04 0000000000000000 01 07 00';

  it.each([
    ["a module's value", 'REDIS0011', 7, MODULE, 'module value'],
    ['an array', 'REDIS0014', 28, `04 00 00 00 0161 01 01 ${TIME} 02 02 ${TIME} 4300 03 0162`, 'array'],
    ['an array that was added to', 'REDIS0014', 28, '01 01 05 00 00 0161', 'array'],
    ['a hash with a template, in one string', 'REDIS0015', 30, '03616263', 'templated hash'],
    ['a set whose members expire', 'REDIS0017', 35, `${TIME} 02 05 0161 00 0163`, 'expiring-member set'],
    ['a hash of hashes of Valkey', 'VALKEY081', 23, '02 0161 01 0162 0163 0164 02 0161 0162 0163 0164', 'hash'],
  ])('skips %s', (_, signature, type, value, name) => {
    for (const chunkBytes of [1, 1e9]) {
      const { keys, decoder } = decodeFile(engine, fileWith(type, value, signature), { chunkBytes });
      expect(decoder.skipped).toEqual({ [name]: 1 });
      expect(texts(keys)).toEqual(['b=c']);
    }
  });

  it.each([
    ['slot size hints', 'REDIS0012', 'f4 05 01 00'],
    ['slot size hints of Valkey', 'VALKEY080', 'f4 7fff 01 00'],
    ['module metadata of a key', 'REDIS0013', `f3 02 6b6d6574 02 05 00 6b6d6575 05 0161 04 ${TIME} 00`],
    ['LFU and LRU data', 'REDIS0012', 'f9 ff f8 8000001000'],
    ["Redis Enterprise's use and slot of a key", 'REDIS0012', '79 4100 6b 05'],
    ['a hash template', 'REDIS0015', 'f2 01 02 0161 0162'],
  ])('reads a string after %s', (_, signature, before) => {
    for (const chunkBytes of [1, 1e9]) {
      const { keys, decoder } = decodeFile(engine, fileWithPrefix(signature, before), { chunkBytes });
      expect(decoder.skipped).toEqual({});
      expect(texts(keys)).toEqual(['b=c']);
    }
  });

  it('gets the length of a hash from its template', () => {
    const hash = (template: string) => `f2 00 01 0161 f2 01 03 0161 0162 0163 20 0168 ${template} 0161 c001 0163`;
    const { keys, decoder } = decodeFile(engine, fileWithPrefix('REDIS0015', hash('01')));
    expect(decoder.skipped).toEqual({ 'templated hash': 1 });
    expect(texts(keys)).toEqual(['b=c']);
    expect(() => decodeFile(engine, fileWithPrefix('REDIS0015', hash('02')))).toThrow('damaged');
  });

  it('reports unfinished slot migrations', () => {
    const { decoder } = decodeFile(engine, fileWithPrefix('VALKEY080', 'f3 03616263 02 00 05 07 4100'));
    expect(decoder.skipped).toEqual({ 'unfinished slot migration': 1 });
  });

  it('detects every flipped bit and every truncation', () => {
    const keys = anyKeys(new Random(3), 12, NOW, 100).map((key) => ({ ...key, value: key.value.subarray(0, 60) }));
    const { file } = encodeFile(engine, keys, { origin: 'test' });
    for (let length = 0; length < file.length; length++) {
      expect(() => decodeFile(engine, file.subarray(0, length)), `${length} bytes`).toThrow(RdbError);
    }
    for (let bit = 0; bit < file.length * 8; bit++) {
      const broken = Buffer.from(file);
      broken[bit >> 3] = (broken[bit >> 3] as number) ^ (1 << (bit & 7));
      expect(() => decodeFile(engine, broken), `bit ${bit}`).toThrow(RdbError);
    }
  });

  it('skips expired keys if given the time', () => {
    const key = (name: string, expiry: number) => ({
      database: 0,
      key: Buffer.from(name),
      value: Buffer.from('v'),
      expiry,
    });
    const { file } = encodeFile(engine, [key('a', NOW - 1), key('b', NOW + 1), key('c', 0)]);
    const { keys, decoder } = decodeFile(engine, file, { now: NOW });
    expect(keys.map((each) => each.key.toString())).toEqual(['b', 'c']);
    expect(decoder.expired).toBe(1);
    expect(decodeFile(engine, file).keys).toHaveLength(3);
  });

  it('describes each error in one line', () => {
    const { file } = encodeFile(engine, anyKeys(new Random(1), 3, NOW, 20));
    const problem = (bytes: Buffer, databases = 16) => {
      try {
        decodeFile(engine, bytes, { databases });
      } catch (error) {
        return (error as Error).message;
      }
    };
    expect(problem(Buffer.from('hello, this is some text'))).toMatch(/^it is no file of Redis/);
    expect(problem(Buffer.from('REDIS0000aaaaaa'))).toMatch(/^it is no file of Redis/);
    expect(problem(fileWith(60, '', 'REDIS0011'))).toBe('it is damaged at byte 9');
    expect(problem(fileWith(60, '', 'REDIS0018'))).toBe(
      'it has something of type 60 at byte 9, which is not known here: version 18 of the format is newer, or the file is damaged',
    );
    expect(problem(file.subarray(0, -4))).toBe(
      `it has been cut off: it ends after ${file.length - 4} bytes, in the middle`,
    );
    expect(problem(Buffer.concat([file, Buffer.from('*1')]))).toMatch(/^it goes on behind its end/);
    const { file: other } = encodeFile(engine, [{ database: 20, key: file, value: file, expiry: 0 }]);
    expect(problem(other)).toBe("it has keys in database 20, and 'databases' is 16");
  });
});

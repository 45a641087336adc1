import { describe, expect, it } from 'vitest';
import { CODEC_INPUT } from '../../../../../src/engine/layout/codec.js';
import { putInArea } from '../../../../../src/lifecycle/snapshot/rdb/areas.js';
import { Encoder } from '../../../../../src/lifecycle/snapshot/rdb/encoder.js';
import type { SnapshotKey } from '../../../../../src/lifecycle/snapshot/rdb/snapshot-key.js';
import { Random } from '../../../../support/random.js';
import { SEED } from '../../../../support/seed.js';
import { anyKeys, codecEngine, encodeFile, writeSnapshot } from '../../../../support/snapshot.js';

const engine = codecEngine();
const NOW = 1_700_000_000_000;

function key(name: string, value: string, more: Partial<SnapshotKey> = {}): SnapshotKey {
  return { database: 0, key: Buffer.from(name), value: Buffer.from(value), expiry: 0, ...more };
}

/** The bytes between the signature and the EOF marker, in hex. */
function body(keys: readonly SnapshotKey[]): string {
  const { file } = encodeFile(engine, keys);
  expect(file.toString('latin1', 0, 9)).toBe('REDIS0009');
  expect(file[file.length - 9]).toBe(0xff);
  return file.subarray(9, -9).toString('hex');
}

describe('the encoder', () => {
  it('matches the CRC-64 test vector of Redis', () => {
    const text = Buffer.from('123456789');
    const at = putInArea(engine, CODEC_INPUT, text);
    engine.exports.initCodec();
    engine.exports.addToCrc(at, text.length);
    expect(BigInt.asUintN(64, engine.exports.codecCrc())).toBe(0xe9c6d914c4b8d9can);
  });

  it('writes strings as Redis does', () => {
    expect(body([key('a', 'b')])).toBe('fe00' + '00' + '0161' + '0162');
    expect(body([key('a', '-128')])).toBe('fe00' + '00' + '0161' + 'c080');
    expect(body([key('a', '255')])).toBe('fe00' + '00' + '0161' + 'c1ff00');
    expect(body([key('a', '-2147483648')])).toBe('fe00' + '00' + '0161' + 'c200000080');
    expect(body([key('a', '2147483648')])).toBe(`fe000001610a${Buffer.from('2147483648').toString('hex')}`);
    expect(body([key('a', '007')])).toBe('fe00' + '00' + '0161' + '03303037');
    // One literal byte, then a back reference of 99 bytes (91 + 8).
    expect(body([key('a', 'x'.repeat(100))])).toBe('fe00' + '00' + '0161' + 'c3054064' + '0078' + 'e05a00');
  });

  it('writes databases, expiry times and memcached metadata', () => {
    expect(body([key('a', 'b', { database: 15, expiry: 1 })])).toBe(
      'fe0f' + 'fc0100000000000000' + '00' + '0161' + '0162',
    );
    const extension = { cas: 0x1122334455667788n, flags: 5, marks: 1 };
    const field = 'fa096d656d63616368656410' + '8877665544332211' + '05000000' + '01000000';
    expect(body([key('a', 'b', { extension })])).toBe(`fe00${field}0001610162`);
  });

  it('writes database size hints', () => {
    const pieces: Buffer[] = [];
    const encoder = new Encoder(engine, (piece) => pieces.push(Buffer.from(piece)));
    encoder.begin({}, [{ database: 3, keys: 70, volatile: 1 }]);
    const { memory, end } = writeSnapshot([key('a', 'b', { database: 3 }), key('b', 'b', { database: 3 })]);
    encoder.add(memory, 0, end);
    expect(Buffer.concat(pieces).toString('hex', 9)).toBe('fe03' + 'fb404601' + '00' + '01610162' + '00' + '01620162');
  });

  it('has the same digest for the same keys in any order, with or without a file', () => {
    const keys = anyKeys(new Random(SEED), 300, NOW, 1_200_000);
    const { digest } = encodeFile(engine, keys);
    expect(encodeFile(engine, keys.toReversed()).digest, `seed ${SEED}`).toBe(digest);
    const other = new Encoder(engine);
    other.begin({});
    for (const each of keys) {
      const { memory, end } = writeSnapshot([each], 100);
      other.add(memory, 0, end);
    }
    expect(other.digest, `seed ${SEED}`).toBe(digest);
    const empty = key('long', '');
    const alone = new Encoder(engine);
    alone.begin({});
    const { memory, end } = writeSnapshot([empty], 0);
    alone.add(memory, 0, end);
    expect(alone.digest).toBe(encodeFile(engine, [empty]).digest);
    const changed = keys.map((each, i) => (i === 7 ? { ...each, expiry: each.expiry + 1 } : each));
    expect(encodeFile(engine, changed).digest, `seed ${SEED}`).not.toBe(digest);
  });
});

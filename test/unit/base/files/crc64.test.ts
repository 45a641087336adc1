import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Crc64 } from '../../../../src/base/files/crc64.js';

/** The check value from Redis's crc64.c. */
const CHECK = 0xe9c6d914c4b8d9can;

it('matches Redis', () => {
  const checksum = new Crc64();
  checksum.add(Buffer.concat([Buffer.from('123456789'), Buffer.alloc(8)]));
  expect(checksum.value).toBe(CHECK);
});

it('is independent of chunking, and verifies only if the checksum comes last', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 100 }), fc.array(fc.nat(30)), (bytes, cuts) => {
      const whole = new Crc64();
      whole.add(Buffer.concat([bytes, Buffer.alloc(8)]));
      const all = Buffer.concat([bytes, Buffer.alloc(8)]);
      all.writeBigUInt64LE(whole.value, bytes.length);
      const inPieces = new Crc64();
      let at = 0;
      for (const cut of cuts) {
        inPieces.add(all.subarray(at, at + cut));
        at += cut;
      }
      inPieces.add(all.subarray(at));
      expect(inPieces.isValid()).toBe(true);
      inPieces.add(Buffer.of(1));
      expect(inPieces.isValid()).toBe(false);
    }),
  );
});

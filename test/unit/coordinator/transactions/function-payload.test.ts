/** Payloads of FUNCTION RESTORE whose checksum is right. */
import { expect, it } from 'vitest';
import { Crc64 } from '../../../../src/base/files/crc64.js';
import { readPayload } from '../../../../src/coordinator/transactions/functions/payload.js';

function sealed(hex: string): Buffer {
  const payload = Buffer.from(`${hex.replaceAll(' ', '')}0a00${'00'.repeat(8)}`, 'hex');
  const crc = new Crc64();
  crc.add(payload);
  payload.writeBigUInt64LE(crc.value, payload.length - 8);
  return payload;
}

it('reads plain and compressed sources', () => {
  expect(readPayload(sealed('f5 01 61  f5 4001 62  f5 c3 06 0c 01 6162 e0 01 01'))).toEqual(['a', 'b', 'ab'.repeat(6)]);
});

it.each([
  ['00 01 61', 'not a function'],
  ['f5', 'Failed loading'],
  ['f5 02 61', 'Failed loading'],
  ['f5 c3 04 04 00 61 20 01', 'Failed loading'],
  ['f5 c3 04 03 00 61 20 00', 'Failed loading'],
  ['f5 c3 04 05 00 61 20 00', 'Failed loading'],
  ['f5 c3 02 80ffffffff 00 61', '64mb'],
])('refuses %s', (hex, error) => {
  expect(() => readPayload(sealed(hex))).toThrow(error);
});

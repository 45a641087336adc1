import { expect, it } from 'vitest';
import { beginsTls } from '../../../../src/acceptor/tls/hello.js';

it('recognizes a handshake by its first bytes', () => {
  expect(beginsTls(Buffer.from([0x16, 3, 1, 2]), 4)).toBe(true);
  expect(beginsTls(Buffer.from([0x16, 3, 1, 2]), 1)).toBe(false);
  expect(beginsTls(Buffer.from('*1\r\n'), 4)).toBe(false);
  expect(beginsTls(Buffer.from([0x80, 3]), 2)).toBe(false);
});

import { expect, it } from 'vitest';
import { BounceBuffer } from '../../../../src/acceptor/turn/bounce-buffer.js';

it.each([1, 8, 31, 32, 33, 128, 129, 256, 257, 4095, 4096, 4097, 65_536])('passes a read of %i bytes', (length) => {
  const target = new Uint8Array(new SharedArrayBuffer(70_000), 64, 65_536);
  const buffer = new BounceBuffer(target);
  for (let i = 0; i < length; i++) buffer.bytes[i] = 1 + (i % 251);
  buffer.pass(length);
  expect(buffer.bytes.compare(target.slice(0, length), 0, length, 0, length)).toBe(0);
});

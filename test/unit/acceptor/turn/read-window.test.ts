import { expect, it } from 'vitest';
import { ReadWindow } from '../../../../src/acceptor/turn/read-window.js';

it.each([1, 8, 31, 32, 33, 128, 129, 256, 257, 4095, 4096, 4097, 65_536])('passes a read of %i bytes', (length) => {
  const target = new Uint8Array(new SharedArrayBuffer(70_000), 64, 65_536);
  const window = new ReadWindow(target);
  for (let i = 0; i < length; i++) window.bytes[i] = 1 + (i % 251);
  window.pass(length);
  expect(window.bytes.compare(target.slice(0, length), 0, length, 0, length)).toBe(0);
});

/** Copies of various lengths and alignments must leave the surrounding bytes untouched. */
import { expect, test } from 'vitest';
import { copyBytes, copyOf } from '../../../../src/shards/wasm/copy.js';

const BUFFER_BYTES = 80_000;
const LENGTHS = [0, 1, 7, 255, 256, 257, 4095, 4096, 4099, 70_001];
const OFFSETS = [
  [8, 8],
  [8, 3],
  [5, 16],
  [9, 2],
] as const;

function pattern(bytes: Uint8Array): Uint8Array {
  for (let i = 0; i < bytes.length; i++) bytes[i] = (i * 7 + (i >> 8)) & 0xff;
  return bytes;
}

test.each([true, false])('copies exactly the given range (shared: %s)', (shared) => {
  const from = pattern(new Uint8Array(shared ? new SharedArrayBuffer(BUFFER_BYTES) : new ArrayBuffer(BUFFER_BYTES)));
  for (const length of LENGTHS) {
    for (const [at, start] of OFFSETS) {
      const to = new Uint8Array(new SharedArrayBuffer(BUFFER_BYTES));
      copyBytes(to, at, from, start, length);
      const expected = new Uint8Array(BUFFER_BYTES);
      expected.set(from.slice(start, start + length), at);
      expect(Buffer.from(to.slice()).equals(expected)).toBe(true);
      expect(copyOf(from, start, start + length).equals(from.slice(start, start + length))).toBe(true);
    }
  }
});

test('handles views with a byte offset', () => {
  const from = pattern(new Uint8Array(new SharedArrayBuffer(BUFFER_BYTES))).subarray(101);
  const to = new Uint8Array(new SharedArrayBuffer(BUFFER_BYTES)).subarray(50);
  copyBytes(to, 3, from, 10, 5000);
  expect(Buffer.from(to.slice(3, 5003)).equals(from.slice(10, 5010))).toBe(true);
  expect(to[2]).toBe(0);
  expect(to[5003]).toBe(0);
});

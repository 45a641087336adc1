import { describe, expect, it } from 'vitest';
import { crc16, SLOTS, slotOf } from '../../../../src/base/slots.js';

const slot = (key: string) => slotOf(Buffer.from(key));

describe('slots', () => {
  it("has the specification's checksum", () => {
    expect(crc16(Buffer.from('123456789'))).toBe(0x31c3);
    expect(crc16(Buffer.alloc(0))).toBe(0);
  });

  it.each([
    ['foo', 12182],
    ['bar', 5061],
    ['somekey', 11058],
    ['foo{hash_tag}', 2515],
    ['bar{hash_tag}', 2515],
    ['', 0],
  ])('puts %s where Redis puts it', (key, expected) => {
    expect(slot(key)).toBe(expected);
  });

  it("hashes only the hash tag, as in the specification's examples", () => {
    expect(slot('{user1000}.following')).toBe(slot('{user1000}.followers'));
    expect(slot('{user1000}.following')).toBe(slot('user1000'));
    // Empty, unclosed, nested and repeated braces.
    expect(slot('foo{}{bar}')).toBe(crc16(Buffer.from('foo{}{bar}')) % SLOTS);
    expect(slot('foo{bar')).toBe(crc16(Buffer.from('foo{bar')) % SLOTS);
    expect(slot('foo{{bar}}zap')).toBe(slot('{bar'));
    expect(slot('foo{bar}{zap}')).toBe(slot('bar'));
    expect(slot('}foo{bar}')).toBe(slot('bar'));
  });
});

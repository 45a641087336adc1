import { expect, it } from 'vitest';
import { defaultSerializer, typedSerializer } from '../../../src/library/embed/serializers.js';

const { parse, stringify } = typedSerializer;
const INTEGERS = [Int8Array, Uint8Array, Uint8ClampedArray, Int16Array, Uint16Array, Int32Array, Uint32Array];
const VIEWS = [...INTEGERS, BigInt64Array, BigUint64Array, Float32Array, Float64Array, DataView];

it.each(VIEWS.map((View) => [View.name, View]))('stores only the bytes that a %s shows', (_, View) => {
  for (const memory of [new ArrayBuffer(24), new SharedArrayBuffer(24)]) {
    const text = 'previous12345678the next';
    Buffer.from(memory).write(text);
    for (const [from, to] of [
      [8, 16],
      [0, 8],
      [8, 8],
      [0, 24],
    ]) {
      const view = new View(memory, from, (to - from) / (View.BYTES_PER_ELEMENT ?? 1));
      const stored = parse(stringify(new Map([['view', view]]))).get('view');
      expect([stored.constructor, stored.byteLength]).toEqual([View, to - from]);
      expect(Buffer.from(stored.buffer).toString()).toBe(text.slice(from, to));
    }
  }
});

it('keeps a repeated view one object, and whole views on one buffer', () => {
  const floats = Float32Array.of(1, 2);
  const part = floats.subarray(1);
  const [first, second, whole, bytes] = parse(stringify([part, part, floats, new Uint8Array(floats.buffer)]));
  expect(first).toBe(second);
  expect(whole.buffer).toBe(bytes.buffer);
});

it('reads a view as 0.3.0 stored it, and stores one that 0.3.0 reads', () => {
  const view = parse('devalue:[["Uint8Array",1,1,2],["ArrayBuffer","AQIDBA=="]]');
  expect([...view]).toEqual([2, 3]);
  expect(stringify(view)).toBe('devalue:[["Uint8Array",1],["ArrayBuffer","AgM="]]');
});

it('refuses a subclass of a view, except Buffer', () => {
  expect(() => stringify(new (class Embedding extends Float32Array {})(1))).toThrow('subclass of Float32Array');
  expect(parse(stringify([Buffer.from('a'), Buffer.alloc(0)]))).toStrictEqual([Buffer.from('a'), Buffer.alloc(0)]);
});

it.each([typedSerializer, defaultSerializer])("refuses an array's named members, which it would drop", (serializer) => {
  const rows = Object.assign([1, 2], { total: 9 });
  for (const value of [rows, { rows }, [new Date(0), rows], new Map([[1, rows]])])
    expect(() => serializer.stringify(value)).toThrow("member 'total'");
  expect(serializer.parse(serializer.stringify([[], [1], Array(2)]))).toStrictEqual([[], [1], Array(2)]);
});

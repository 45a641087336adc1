/** The stored format of units, and how long their entries may omit a source. */
import { expect, it } from 'vitest';
import { atOnce } from '../../../../../src/acceptor/scheduling/slices.js';
import { Bodies } from '../../../../../src/coordinator/transactions/logged/bodies.js';
import {
  boundOf,
  readUnits,
  type UnitRecord,
  writeUnits,
} from '../../../../../src/coordinator/transactions/logged/units-entry.js';
import { ENTRY_HEADER } from '../../../../../src/rings/messages/log-entry.js';
import {
  BODY,
  FRAMES,
  FUNCTION,
  GUARD,
  SCRIPT,
  SETTINGS,
  UNIT,
} from '../../../../../src/rings/messages/unit-records.js';

it.each<[UnitRecord, string]>([
  [[BODY, 'a', 'b\xff'], '1 1 61 2 ff62 0'],
  [[SETTINGS, '{}'], '2 2 7d7b 0'],
  [[FRAMES, 9, 3, Uint8Array.of(1, 0, 0, 0, 2, 0, 0, 0)], '3 9 3 8 1 2'],
  [[SCRIPT, 9, 2, 32, 7, 'a', ['k'], ['', 'v']], '4 9 2 20 7 1 61 1 1 6b 2 0 1 76'],
  [[FUNCTION, 0, 2, 0, 7, 'f', [], []], '5 0 2 0 7 1 66 0 0 0'],
  [[UNIT, 8, 'g'], '6 8 1 67'],
  [[GUARD, 8, 'g', '5', ['\x01k']], '7 8 1 67 1 35 1 2 6b01 0'],
])('%j keeps its words', (record, words) => {
  const data = atOnce(writeUnits([record], boundOf(record)));
  expect([...new Uint32Array(data.slice(ENTRY_HEADER).buffer)].map((word) => word.toString(16)).join(' ')).toBe(words);
  expect(atOnce(readUnits(data))).toEqual([record]);
});

it('long and many arguments are written in steps', () => {
  const record: UnitRecord = [SCRIPT, 0, 2, 0, 0, 'a', Array(10_000).fill('key'), ['abcdefg'.repeat(200_000)]];
  expect([...writeUnits([record], boundOf(record))].length).toBeGreaterThan(25);
  expect(atOnce(readUnits(atOnce(writeUnits([record], boundOf(record)))))).toEqual([record]);
});

it.each([
  [32, 4096],
  [33, 1],
  [2, 4097],
])('a list of %i texts that ends with one of %i bytes comes back, and so does the next record', (count, bytes) => {
  const texts = [...Array.from({ length: count - 1 }, (_, i) => `t${i}`), 'x'.repeat(bytes)];
  const records: UnitRecord[] = [
    [SCRIPT, 0, 2, 0, 0, 'a', texts, ['y']],
    [UNIT, 1, ''],
  ];
  expect(atOnce(readUnits(atOnce(writeUnits(records, boundOf(records.flat())))))).toEqual(records);
});

it('a source lasts for two generations, also across a snapshot', () => {
  let bodies = new Bodies();
  let added = 0;
  do {
    bodies.age();
    bodies.add({ sha: String(added++), source: '' });
    if (added % 1000 !== 0) continue;
    const saved = bodies.generations;
    bodies = new Bodies();
    bodies.restore(...saved);
  } while (bodies.find('0') !== undefined && added < 10_000);
  expect(added).toBe(2 * 2048 + 1);
});

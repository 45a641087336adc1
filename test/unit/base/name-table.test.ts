import { expect, it } from 'vitest';
import { NameTable } from '../../../src/base/name-table.js';
import { Random } from '../../support/random.js';

/** Around the ends of the first and second cell, and the limit for names in cells. */
const LENGTHS = [0, 1, 8, 27, 28, 29, 84, 85, 1024, 1025];

it.each([1, 2])('behaves like a Map, from empty to empty twice (seed %i)', (seed) => {
  const random = new Random(seed);
  const names = Array.from({ length: 4000 }, () => random.bytes(random.pick(LENGTHS)).toString('latin1'));
  const table = new NameTable(seed);
  for (let round = 0; round < 2; round++) {
    const model = new Map<string, number>();
    for (let i = 0; i < 8000; i++) {
      const name = random.pick(names);
      const entry = table.find(name);
      expect(entry === 0 ? undefined : table.value(entry)).toBe(model.get(name));
      const value = random.word() * random.below(1000);
      model.set(name, value);
      if (entry === 0) table.add(name, value);
      else if (random.chance(0.5)) table.setValue(entry, value);
      else {
        table.remove(entry);
        model.delete(name);
      }
    }
    expect(table.size).toBe(model.size);
    for (const name of model.keys()) {
      expect(table.name(table.oldest)).toBe(name);
      table.remove(table.oldest);
    }
    expect([table.size, table.oldest]).toEqual([0, 0]);
  }
});

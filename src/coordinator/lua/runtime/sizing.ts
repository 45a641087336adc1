/** Lua's rules for the size of a table's array part. They decide what `#` says about a table with holes. */
import { step } from './meter.js';

export const MAX_ARRAY_SIZE = 2 ** 26;

/** A count for each power of two up to MAX_ARRAY_SIZE. */
const NO_KEYS: readonly number[] = Array.from({ length: 27 }, () => 0);

/** Whether a key could be stored in an array part. */
export function isIndex(key: unknown): key is number {
  return typeof key === 'number' && (key | 0) === key && key > 0 && key <= MAX_ARRAY_SIZE;
}

/** The smallest power of two that holds `count`; 0 for 0. */
export function capacityFor(count: number): number {
  return count <= 1 ? count : 1 << (32 - Math.clz32(count - 1));
}

/** The largest power of two n for which more than half of the keys 1 to n are in use; 0 if there is none. */
export function bestArraySize(array: readonly unknown[], holes: number, otherKeys: readonly unknown[]): number {
  const perPower = NO_KEYS.slice();
  let candidates = array.length - holes;
  for (const key of otherKeys) {
    if (!isIndex(key)) continue;
    (perPower[32 - Math.clz32(key - 1)] as number)++;
    candidates++;
  }
  let best = 0;
  let used = 0;
  for (let power = 0; power < perPower.length && 1 << power < 2 * candidates; power++) {
    const size = 1 << power;
    const end = Math.min(size, array.length);
    used += perPower[power] as number;
    if (holes === 0) used += Math.max(0, end - (size >> 1));
    else for (let i = size >> 1; i < end; i++) if (array[i] !== undefined) used++;
    if (used > size / 2) best = size;
  }
  return best;
}

/** Finds an n with t[n] set and t[n + 1] nil by binary search, given the size of the array part. */
export function findBorder(table: { get(key: number): unknown }, arraySize: number): number {
  let present = 0;
  let absent = arraySize;
  if (arraySize === 0 || table.get(arraySize) !== undefined) {
    present = arraySize;
    for (absent = present + 1; table.get(absent) !== undefined; absent *= 2) {
      step(1);
      present = absent;
      if (absent >= 2 ** 30) return firstBorder(table);
    }
  }
  while (absent - present > 1) {
    step(1);
    const middle = (present + absent) >>> 1;
    if (table.get(middle) === undefined) absent = middle;
    else present = middle;
  }
  return present;
}

function firstBorder(table: { get(key: number): unknown }): number {
  let border = 0;
  for (; table.get(border + 1) !== undefined; border++) step(1);
  return border;
}

/**
 * A read-only array whose elements are computed at each access. Unlike a real array of many objects, it gives the
 * garbage collector nothing to copy. Indexing, iterating, `at` and `slice` take constant time; other methods work, but
 * slowly. In a long loop use `at`: V8 turns each `[index]` of a proxy into a string in its old generation.
 */

/** The array of `elementAt(start)` to `elementAt(end - 1)`. */
export function lazyArray<T>(elementAt: (index: number) => T, start: number, end: number): readonly T[] {
  const length = Math.max(0, end - start);
  const clamp = (at: number): number => start + (at < 0 ? Math.max(0, length + at) : Math.min(at, length));
  const slice = (from = 0, to = length): readonly T[] => lazyArray(elementAt, clamp(from), clamp(to));
  const at = (index: number): T | undefined =>
    index >= -length && index < length ? elementAt(clamp(index)) : undefined;
  const indexOf = (property: string | symbol): number => {
    const index = typeof property === 'string' ? Number(property) : -1;
    return Number.isInteger(index) && index < length ? index : -1;
  };
  const values = (): Generator<T, void> => elementsOf(elementAt, start, end);
  return new Proxy<T[]>([], {
    has: (empty, property) => indexOf(property) >= 0 || property in empty,
    get(empty, property) {
      if (property === 'length') return length;
      if (property === 'at') return at;
      if (property === 'slice') return slice;
      if (property === Symbol.iterator) return values;
      const index = indexOf(property);
      return index < 0 ? Reflect.get(empty, property) : elementAt(start + index);
    },
  });
}

function* elementsOf<T>(elementAt: (index: number) => T, start: number, end: number): Generator<T, void> {
  for (let i = start; i < end; i++) yield elementAt(i);
}

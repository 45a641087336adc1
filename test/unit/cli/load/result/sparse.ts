/** Pairs of index and count for the non-zero cells, as the load generator's engine reports them. */
export function sparseOf(counts: Uint32Array): Uint32Array {
  const pairs: number[] = [];
  counts.forEach((count, index) => {
    if (count !== 0) pairs.push(index, count);
  });
  return Uint32Array.from(pairs);
}

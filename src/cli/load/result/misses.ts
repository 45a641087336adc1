/** The miss ratios of a run. Each is undefined if there is nothing to divide by. */
import type { OperationResult } from './result.js';

export function missShare({ hits, misses }: OperationResult): number | undefined {
  return hits + misses === 0 ? undefined : misses / (hits + misses);
}

export function missedBytesShare({ hitBytes = 0, missedBytes = 0 }: OperationResult): number | undefined {
  return hitBytes + missedBytes === 0 ? undefined : missedBytes / (hitBytes + missedBytes);
}

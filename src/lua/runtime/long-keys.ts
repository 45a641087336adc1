/** V8 hashes very long strings by their length alone. A Map of them would take quadratic time, uncharged. */
import { step } from './meter.js';

const MAX_HASHED_LENGTH = 16_383;

export function isHashable(key: unknown): boolean {
  return typeof key !== 'string' || key.length <= MAX_HASHED_LENGTH;
}

/** The position of a key that is not hashable, or -1. */
export function findLongKey(keys: readonly unknown[], key: string): number {
  step(keys.length >> 2);
  return keys.findIndex((other) => {
    if (typeof other !== 'string' || other.length !== key.length) return false;
    step(key.length >> 8);
    return other === key;
  });
}

/** Remembers compiled patterns and formats. A hit is charged like a miss, so that counts do not depend on history. */
import { allocate, step } from '../../runtime/meter.js';

const MAX_ENTRIES = 128;
const MAX_CACHED_LENGTH = 256;
/** The most memory that one byte of source compiles to. */
const BYTES_PER_BYTE = 128;

/** `compile` must neither charge nor raise. */
export function cached<T>(compile: (source: string) => T): (source: string) => T {
  const entries = new Map<string, T>();
  const add = (source: string): T => {
    // A substring would keep its whole parent alive.
    const copy = source.split('').join('');
    const compiled = compile(copy);
    if (entries.size === MAX_ENTRIES) entries.clear();
    entries.set(copy, compiled);
    return compiled;
  };
  return (source) => {
    step(4 + source.length);
    if (source.length <= MAX_CACHED_LENGTH) return entries.get(source) ?? add(source);
    step(10 * source.length);
    allocate(BYTES_PER_BYTE * source.length);
    return compile(source);
  };
}

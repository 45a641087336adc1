/** Parses value sizes: `64`, `1kb`, `64-1024`, `log:100-100kb`, `64:90,1kb:9,16kb:1`. */

import { UsageError } from '../../shared/usage-error.js';
import { readBytes, readWeight } from './quantity.js';
import { MAX_VALUE_BYTES } from './template.js';
import type { ValueSizes, Workload } from './workload.js';

export function readValueSizes(text: string): ValueSizes {
  if (text.startsWith('log:')) return logRangeOf(text.slice('log:'.length));
  if (text.includes(':') || text.includes(',')) return listOf(text.split(','));
  const [first = '', last, more] = text.split('-');
  if (more !== undefined)
    throw new UsageError('expected bytes (64), a range (64-1024) or sizes with weights (64:9,1kb:1)');
  const least = bytesOf(first);
  if (last === undefined) return { kind: 'fixed', bytes: least };
  const most = bytesOf(last);
  if (most < least) throw new UsageError(`${first} is more than ${last}`);
  return { kind: 'range', least, most };
}

/** Minimum and maximum value size, in bytes. */
export function sizeRange(sizes: ValueSizes): { readonly least: number; readonly most: number } {
  if (sizes.kind === 'fixed') return { least: sizes.bytes, most: sizes.bytes };
  if (sizes.kind !== 'list') return sizes;
  const all = sizes.entries.map(({ bytes }) => bytes);
  return { least: Math.min(...all), most: Math.max(...all) };
}

/** Size of the largest value, including those to which a template gives a size of their own. */
export function largestValue({ values, operations }: Workload): number {
  const given = operations
    .flatMap(({ words = [] }) => words.flat())
    .map((s) => (s.kind === 'value' ? (s.bytes ?? 0) : 0));
  return Math.max(sizeRange(values).most, ...given);
}

function logRangeOf(text: string): ValueSizes {
  const sizes = readValueSizes(text);
  if (sizes.kind !== 'range' || sizes.least === 0) {
    throw new UsageError('expected a range that starts above 0, such as log:100-100kb');
  }
  return { ...sizes, kind: 'log' };
}

function listOf(parts: readonly string[]): ValueSizes {
  const entries = parts.map((part) => {
    const [size = '', weight = '1', more] = part.split(':');
    if (more !== undefined) throw new UsageError(`'${part}' is no size with a weight, such as 1kb:9`);
    return { bytes: bytesOf(size), weight: readWeight(weight) };
  });
  const possible = entries.filter(({ weight }) => weight > 0);
  if (possible.length === 0) throw new UsageError('one of the weights must be above 0');
  return { kind: 'list', entries: possible };
}

function bytesOf(text: string): number {
  return readBytes(text, 0, MAX_VALUE_BYTES);
}

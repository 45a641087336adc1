/** The values of Next.js's `cacheHandler`: their tags, and their form as JSON, with bytes in base64. */
import type { CacheValue } from './types.js';

const BINARY_FIELDS = ['rscData', 'body', 'buffer'];

export function tagsOf(value: Pick<CacheValue, 'headers'> | null): string[] {
  return String(value?.headers?.['x-next-cache-tags'] ?? '')
    .split(',')
    .filter((tag) => tag !== '');
}

/** Converts the fields that hold bytes. `segments` gets the converted pairs of `segmentData`. */
function convert<From, To>(
  value: object,
  bytes: (from: From) => To,
  segments: (pairs: [string, To][]) => unknown,
): object {
  const fields: Record<string, unknown> = { ...value };
  for (const name of BINARY_FIELDS) if (fields[name] != null) fields[name] = bytes(fields[name] as From);
  const pairs = fields.segmentData as Iterable<[string, From]> | undefined;
  if (pairs != null) fields.segmentData = segments(Array.from(pairs, ([name, from]) => [name, bytes(from)]));
  return fields;
}

export const encode = (value: CacheValue): object =>
  convert(
    value,
    (bytes: Uint8Array) => Buffer.from(bytes).toString('base64'),
    (pairs) => pairs,
  );
export const decode = (value: object): CacheValue =>
  convert(
    value,
    (text: string) => Buffer.from(text, 'base64'),
    (pairs) => new Map(pairs),
  ) as CacheValue;

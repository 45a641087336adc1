/** The values of Next.js's `cacheHandler`: their tags, and their form as JSON, with bytes in base64. */
import { inflateSync } from 'node:zlib';
import type { CacheValue } from './types.js';

const BINARY_FIELDS = ['rscData', 'body', 'buffer'];

export function tagsOf(value: Pick<CacheValue, 'headers'> | null): string[] {
  return String(value?.headers?.['x-next-cache-tags'] ?? '')
    .split(',')
    .filter((tag) => tag !== '');
}

/**
 * The tags of the data with which Next.js resumes a partial page. The build gives a route's shell the data of one of the
 * route's pages, but not its tags. The state is `length:`, React's part of that length, and the data.
 */
export function resumedTagsOf(value: Pick<CacheValue, 'postponed'> | null): string[] {
  type Item = { readonly tags?: string[]; readonly entry?: Item };
  const state = value?.postponed;
  if (!state) return [];
  const data = state.slice(state.indexOf(':') + 1 + Number.parseInt(state, 10));
  try {
    const { store } = JSON.parse(data.startsWith('{') ? data : inflateSync(Buffer.from(data, 'base64')).toString());
    return Object.values<Item>({ ...store.fetch, ...store.cache }).flatMap((item) => (item.entry ?? item).tags ?? []);
  } catch {
    // There is no data, or it has the form of an unknown version.
    return [];
  }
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

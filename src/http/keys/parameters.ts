/** The query parameters for collections. Invalid values get 400. */
import { type CollectionType, collectionTypeOf } from '../../coordinator/handlers/compare-and-set/collection-types.js';
import type { Encoding } from '../json/reply-text.js';
import { Problem } from '../problem.js';

/** `?type=`. Undefined for a string, which is the default. */
export function requestedType(query: URLSearchParams | undefined): CollectionType | undefined {
  const name = query?.get('type') ?? 'string';
  if (name === 'string') return undefined;
  const type = collectionTypeOf(name);
  if (type === undefined)
    throw new Problem(400, `unknown type '${name}': expected string, hash, set, list, zset, stream or json`);
  return type;
}

/** `?encoding=`. */
export function requestedEncoding(query: URLSearchParams | undefined): Encoding {
  const name = query?.get('encoding') ?? 'utf8';
  if (name === 'utf8' || name === 'base64') return name;
  throw new Problem(400, `unknown encoding '${name}': expected utf8 or base64`);
}

/** For writes of strings, which would store base64 without decoding it. */
export function refuseEncoding(query: URLSearchParams | undefined): void {
  if (query?.has('encoding')) throw new Problem(400, "the parameter 'encoding' does not apply to a string");
}

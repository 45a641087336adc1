/** The query parameters for hashes and sets. Invalid values get 400. */
import { type DictType, dictTypeOf } from '../../acceptor/commands/multi-shard/dict-types.js';
import type { Encoding } from '../json/reply-text.js';
import { Problem } from '../problem.js';

/** `?type=`. Undefined for a string, which is the default. */
export function requestedType(query: URLSearchParams | undefined): DictType | undefined {
  const name = query?.get('type') ?? 'string';
  if (name === 'string') return undefined;
  const type = dictTypeOf(name);
  if (type === undefined) throw new Problem(400, `unknown type '${name}': expected string, hash or set`);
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
  if (query?.has('encoding')) throw new Problem(400, "the parameter 'encoding' applies only to hashes and sets");
}

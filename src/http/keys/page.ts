/** The parameters that select a part of a list, sorted set or stream, and the command that reads it. */

import { type Command, commandByName } from '../../config/commands/table.js';
import type { CollectionType } from '../../coordinator/handlers/compare-and-set/collection-types.js';
import { integerOf } from '../json/values.js';
import { Problem } from '../problem.js';

export const PAGE_PARAMETERS = ['offset', 'limit', 'min', 'max', 'order'] as const;

const APPLICABLE: Readonly<Record<string, readonly string[]>> = {
  list: ['offset', 'limit'],
  zset: PAGE_PARAMETERS,
  stream: ['limit', 'min', 'max', 'order'],
};
const XREVRANGE = commandByName('xrevrange') as Command;

export interface Page {
  /** It reads one element more than `limit`, to find out whether a next page exists. */
  readonly command: Command;
  readonly args: readonly (string | number)[];
  readonly limit: number;
  /** The query of the next page. For a stream it needs the ID of that page's first entry. */
  readonly next: (id: string) => string;
}

/** Returns whether there are any. Throws 400 for one that the type does not have. */
export function checkPageParameters(query: URLSearchParams | undefined, type: string): query is URLSearchParams {
  if (query === undefined) return false;
  const given = PAGE_PARAMETERS.filter((name) => query.has(name));
  const wrong = given.find((name) => !APPLICABLE[type]?.includes(name));
  if (wrong !== undefined) throw new Problem(400, `the parameter '${wrong}' does not apply to a ${type}`);
  return given.length !== 0;
}

/** `length` is that of the whole value. The command itself validates `min` and `max`. */
export function pageOf(query: URLSearchParams, { name, read }: CollectionType, length: number): Page {
  const order = query.get('order') ?? 'asc';
  if (order !== 'asc' && order !== 'desc') throw new Problem(400, `unknown order '${order}': expected asc or desc`);
  const isReversed = order === 'desc';
  const limit = query.has('limit') ? integerOf(query.get('limit') as string, 'limit', 1) : length;
  const bounds = (lowest: string, highest: string) => {
    // An unescaped plus sign arrives as a space.
    const ends = [query.get('min') ?? lowest, query.get('max') ?? highest].map((end) => end.replace(' ', '+'));
    return isReversed ? ends.reverse() : ends;
  };
  if (name === 'stream') {
    const next = (id: string) => queryWith(query, isReversed ? 'max' : 'min', id);
    return { command: isReversed ? XREVRANGE : read, args: [...bounds('-', '+'), 'COUNT', limit + 1], limit, next };
  }
  const isByScore = query.has('min') || query.has('max');
  const offset = integerOf(query.get('offset') ?? '0', 'offset', isByScore ? 0 : undefined);
  const first = offset < 0 ? Math.max(length + offset, 0) : offset;
  const args = isByScore ? [...bounds('-inf', 'inf'), 'BYSCORE', 'LIMIT', first, limit + 1] : [first, first + limit];
  if (name === 'zset') args.push('WITHSCORES');
  if (isReversed) args.push('REV');
  return { command: read, args, limit, next: () => queryWith(query, 'offset', String(first + limit)) };
}

function queryWith(query: URLSearchParams, name: string, value: string): string {
  const changed = new URLSearchParams(query);
  changed.set(name, value);
  return changed.toString();
}

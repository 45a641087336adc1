/** Names of the RDB types that may be skipped, by type number. A lower feature level skips more of them. */
import { RDB_MODULE_AUX, RDB_SLOT_IMPORT } from '../../../engine/layout/rdb.js';

/** What a module of Redis saves besides keys. Of the common modules, only search does so. */
export const MODULE_FIELD = 'module field (such as search indexes)';

const NAMES: Readonly<Record<number, string>> = {
  1: 'list',
  2: 'set',
  3: 'sorted set',
  4: 'hash',
  5: 'sorted set',
  7: 'module value',
  9: 'hash',
  10: 'list',
  11: 'set',
  12: 'sorted set',
  13: 'hash',
  14: 'list',
  15: 'stream',
  16: 'hash',
  17: 'sorted set',
  18: 'list',
  19: 'stream',
  20: 'set',
  21: 'stream',
  22: 'hash',
  23: 'hash',
  24: 'hash',
  25: 'hash',
  26: 'stream',
  27: 'stream',
  28: 'array',
  30: 'templated hash',
  32: 'templated hash',
  34: 'expiring-member set',
  35: 'expiring-member set',
  [RDB_MODULE_AUX]: MODULE_FIELD,
  [RDB_SLOT_IMPORT]: 'unfinished slot migration',
};

export function countSkipped(countOf: (type: number) => number): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const [type, name] of Object.entries(NAMES)) {
    const count = countOf(Number(type));
    if (count !== 0) counts[name] = (counts[name] ?? 0) + count;
  }
  return counts;
}

/** A number of function libraries in the form of `countSkipped`. */
export function countLibraries(count: number): Readonly<Record<string, number>> {
  return count === 0 ? {} : { 'function library': count };
}

export function countIndexes(count: number): Readonly<Record<string, number>> {
  return count === 0 ? {} : { 'search index': count };
}

/** "3 hashes, 1 list". */
export function describeCounts(counts: Readonly<Record<string, number>>): string {
  return Object.entries(counts)
    .map(([name, count]) => `${count} ${count === 1 ? name : plural(name)}`)
    .join(', ');
}

/** A remark in parentheses may follow the name. */
function plural(name: string): string {
  const remark = name.indexOf(' (');
  if (remark > 0) return plural(name.slice(0, remark)) + name.slice(remark);
  if (name.endsWith('library')) return name.replace(/y$/, 'ies');
  return /[hx]$/.test(name) ? `${name}es` : `${name}s`;
}

/**
 * Key specifications, as in COMMAND INFO: where a request's keys are and how they are accessed. A command has at most
 * two: a leading key at a fixed position, and a run of keys. find-keys.ts applies them to a request.
 */
import { ACCESS_READ, ACCESS_WRITE } from '../../engine/layout/rights.js';

/**
 * Access to the key as a whole: read-only, read-write, overwrite or remove. `not_key`: not a key, but hashed to a slot
 * like one (shard channels).
 */
export type KeyAccess = 'RO' | 'RW' | 'OW' | 'RM' | 'not_key';

/** Access to the key's data. `variable_flags`: it depends on the other arguments (find-keys.ts). */
export type KeyUse = 'access' | 'update' | 'insert' | 'delete' | 'variable_flags';

/** All key flags, in Redis's order. */
export const KEY_FLAGS: readonly (KeyAccess | KeyUse)[] = [
  'RO',
  'RW',
  'OW',
  'RM',
  'access',
  'update',
  'insert',
  'delete',
  'not_key',
  'variable_flags',
];

/** The ACL permissions (ACCESS_...) needed on the key; 0 if its data is neither read nor written. */
export function keyAccess(uses: readonly KeyUse[]): number {
  const reads = uses.includes('access');
  const writes = uses.includes('insert') || uses.includes('update') || uses.includes('delete');
  return (reads ? ACCESS_READ : 0) | (writes ? ACCESS_WRITE : 0);
}

export interface KeySpec {
  readonly access: KeyAccess;
  readonly uses: readonly KeyUse[];
  /** Position of the first key, of `numkeys`, or where the search for the keyword starts. The name has position 0. */
  readonly first: number;
  /** Offset of the last key from the first. If negative, its position from the end (-1 is the last word). */
  readonly last: number;
  readonly step: number;
  /** The word at `first` is the number of keys, which follow it. */
  readonly counted?: true;
  /** The keys follow a keyword. If it is repeated after them, the last one counts. */
  readonly keyword?: Keyword;
  /** With a negative `last`: only the first 1/limit of the remaining words are keys (2 in XREAD). */
  readonly limit?: number;
  readonly notes?: string;
}

/** Words are in lower case, and consist of letters. */
export interface Keyword {
  readonly word: string;
  /** Counts as `word` when keys are searched: `storedist` in GEORADIUS. */
  readonly alternative?: string;
  /** The options whose operands could spell the keyword, each with its number of operands: `by` and `get` in SORT. */
  readonly options: readonly (readonly [word: string, operands: number])[];
}

export function wordsOf({ word, alternative }: Keyword): readonly string[] {
  return alternative === undefined ? [word] : [word, alternative];
}

/** The specifications as clients see them, where each has at most one keyword. */
export function publicSpecs(specs: readonly KeySpec[]): readonly KeySpec[] {
  return specs.flatMap<KeySpec>((spec) =>
    spec.keyword ? wordsOf(spec.keyword).map((word) => ({ ...spec, keyword: { word, options: [] } })) : spec,
  );
}

/** Whether the keys' positions depend on the content of the arguments. */
export function isMovable({ counted, keyword }: KeySpec): boolean {
  return counted === true || keyword !== undefined;
}

/** The first argument is a key. */
export function oneKey(access: KeyAccess, ...uses: KeyUse[]): readonly [KeySpec] {
  return [keyAt(1, access, ...uses)];
}

/** The argument at that position is a key. */
export function keyAt(first: number, access: KeyAccess, ...uses: KeyUse[]): KeySpec {
  return { access, uses, first, last: 0, step: 1 };
}

/** All arguments from that position on are keys. */
export function keysFrom(first: number, access: KeyAccess, ...uses: KeyUse[]): KeySpec {
  return { access, uses, first, last: -1, step: 1 };
}

/** The argument at that position is `numkeys`, and that many keys follow. */
export function countedKeys(first: number, access: KeyAccess, ...uses: KeyUse[]): KeySpec {
  return { ...keyAt(first, access, ...uses), counted: true };
}

/** The arguments are key-value pairs. */
export function keysWithValues(access: KeyAccess, ...uses: KeyUse[]): readonly [KeySpec] {
  return [{ access, uses, first: 1, last: -1, step: 2 }];
}

/** The legacy (first, last, step) description of a command's keys, which predates key specifications. */
interface KeyRange {
  readonly first: number;
  /** Negative: counted from the end of the request. */
  readonly last: number;
  readonly step: number;
}

/** Merges the fixed specifications, which must be adjacent, into one range. All zero if there are none. */
export function keyRange(specs: readonly KeySpec[]): KeyRange {
  const [spec, ...rest] = specs.filter((one) => !isMovable(one));
  if (spec === undefined) return { first: 0, last: 0, step: 0 };
  let last = lastPosition(spec);
  for (const next of rest) {
    if (last !== next.first - 1 || spec.step !== 1 || next.step !== 1)
      throw new Error('key specifications leave a gap');
    last = lastPosition(next);
  }
  return { first: spec.first, last, step: spec.step };
}

function lastPosition(spec: KeySpec): number {
  return spec.last < 0 ? spec.last : spec.first + spec.last;
}

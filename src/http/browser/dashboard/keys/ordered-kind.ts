/** What ordered.ts needs to know of a type whose elements have an order: a list, a sorted set or a stream. */
import type { ReadName } from '../../../page/edit.js';
import { digits } from '../numbers.js';
import { ask } from '../requests.js';
import type { ItemForm, Value } from './item-form.js';
import { type KeyAddress, PAGE_ROWS } from './selection.js';

export interface OrderedKey extends KeyAddress {
  readonly isReversed: boolean;
}

/** Where a page begins: a rank in the order shown, or a stream's ID. */
export type Position = number | string;

export interface Page<At extends Position> {
  readonly rows: readonly HTMLElement[];
  readonly range?: string;
  /** The positions of this page and its neighbours. */
  readonly at?: At | undefined;
  readonly previous?: At | undefined;
  readonly next?: At | undefined;
}

export interface OrderedKind<At extends Position = Position> {
  readonly noun: string;
  /** The command that counts the elements. */
  readonly count: ReadName;
  readonly columns: readonly string[];
  readonly orders: readonly [forward: string, reversed: string];
  /** What the user can search for. */
  readonly target: string;
  /** The form for a new element. */
  readonly adding: ItemForm;
  /** Without a position, it reads the first page. */
  read(owner: OrderedKey, at: At | undefined): Promise<Page<At>>;
  find(owner: OrderedKey, sought: Value): Promise<At>;
}

/** Reads a page of a kind whose positions are ranks. Past the end, it gives the last page. */
export async function readRanks(
  { key, db }: KeyAddress,
  countCommand: string,
  position: number,
  rowsOf: (from: number, to: number, count: number) => Promise<HTMLElement[]>,
): Promise<Page<number>> {
  const count = await ask<number>(db, countCommand, key);
  if (count === 0) return { rows: [] };
  const at = Math.max(0, position < count ? position : count - PAGE_ROWS);
  const end = Math.min(at + PAGE_ROWS, count);
  return {
    rows: await rowsOf(at, end, count),
    range: `${digits(at + 1)} to ${digits(end)} of ${digits(count)}`,
    at,
    previous: at > 0 ? at - PAGE_ROWS : undefined,
    next: end < count ? end : undefined,
  };
}

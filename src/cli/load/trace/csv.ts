/** Parses the rows of a trace in CSV. */
import { MAX_VALUE_BYTES } from '../plan/template.js';
import type { CsvFormat } from '../plan/trace.js';
import { cellsOf, isComment, isEmptyRow } from './cells.js';
import { type Action, ANY_SIZE, type LineParser, quoted, TraceError, UNKNOWN_SIZE } from './request.js';

const OPERATIONS: readonly (readonly [Action, string])[] = [
  ['get', 'get gets read r lookup mget getex gat gats get_lease'],
  ['set', 'set cas write w put post update insert store setex psetex mset set_lease'],
  ['add', 'add setnx'],
  ['replace', 'replace'],
  ['append', 'append'],
  ['prepend', 'prepend'],
  ['increment', 'incr decr incrby decrby'],
  ['delete', 'delete del d remove unlink'],
];
const ACTIONS: ReadonlyMap<string, Action> = new Map(
  OPERATIONS.flatMap(([action, names]) => names.split(' ').map((name) => [name, action] as const)),
);

const DECIMAL = /^\+?(\d+([.,]\d*)?|\.\d+)(e[+-]?\d+)?$/i;
const ISO_TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d)?)(?:[.,](\d+))? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?$/i;
/** What programs write for a missing number. */
const NOTHING = /^(|-|null|nil|none|nan|n\/?a|\\N)$/i;

export function csvParser(format: CsvFormat): LineParser {
  const { columns, timeUnit, ttlUnit } = format;
  return (text, line, sink) => {
    const cells = rowOf(text, format);
    if (cells === undefined) return;
    const key = cells[columns.key] ?? '';
    if (key === '') throw new TraceError('the key is empty');
    const action = columns.operation < 0 ? 'get' : readAction(cells[columns.operation] ?? '');
    const size = columns.size < 0 ? ANY_SIZE : readSize(cells[columns.size] ?? '', action);
    const time = columns.time < 0 ? 0 : readTime(cells[columns.time] ?? '', timeUnit);
    const ttl = columns.ttl < 0 ? 0 : readTtl(cells[columns.ttl] ?? '') / ttlUnit;
    if (size > MAX_VALUE_BYTES) sink.skip('values over 16 MiB');
    else sink.add({ line, time, action, keys: [key], database: 0, size, ttl, words: undefined, weight: text.length });
  };
}

/** Undefined for a line that is no request. */
function rowOf(text: string, { separator, names, columns, header }: CsvFormat): string[] | undefined {
  // Files that were joined repeat their header.
  if (text === header || isComment(text)) return undefined;
  const cells = cellsOf(text, separator);
  if (isEmptyRow(cells)) return undefined;
  if (cells.length === names.length) return cells;
  // Programs leave out an empty TTL at the end, and add empty cells. Any other short row was probably cut off.
  const lacksTtl = cells.length === columns.ttl && columns.ttl === names.length - 1;
  if (lacksTtl || (cells.length > names.length && isEmptyRow(cells.slice(names.length)))) return cells;
  if (cells.length < names.length && isEmptyRow(names.slice(cells.length))) return cells;
  throw new TraceError(`expected ${names.length} columns, not ${cells.length}`);
}

export function actionOf(text: string): Action | undefined {
  return ACTIONS.get(text) ?? ACTIONS.get(text.toLowerCase());
}

/** In seconds, or NaN. A time without a zone is taken as UTC, since only differences matter. */
export function timeOf(text: string, unit: number): number {
  const number = decimalOf(text);
  if (!Number.isNaN(number)) return number / unit;
  const [, day, clock, fraction = '0', zone = 'Z'] = ISO_TIME.exec(text) ?? [];
  const offset = /\d/.test(zone) ? zone.replace(':', '').padEnd(5, '0') : 'Z';
  return Date.parse(`${day}T${clock}${offset}`) / 1000 + Number(`0.${fraction}`);
}

/** A number that is not negative, or NaN. */
function decimalOf(text: string): number {
  // Fast path: nearly every number is short and whole.
  let whole = 0;
  let at = 0;
  for (; at < text.length && at < 15; at++) {
    const digit = text.charCodeAt(at) - 0x30;
    if (digit < 0 || digit > 9) break;
    whole = 10 * whole + digit;
  }
  if (at === text.length && at > 0) return whole;
  const number = DECIMAL.test(text) ? Number(text.replace(',', '.')) : Number.NaN;
  return Number.isFinite(number) ? number : Number.NaN;
}

function readAction(text: string): Action {
  const action = actionOf(text);
  if (action !== undefined) return action;
  throw new TraceError(
    `${quoted(text)} is no operation: expected get, set, add, replace, cas, append, prepend, incr, decr or delete`,
  );
}

function readTime(text: string, unit: number): number {
  const time = timeOf(text, unit);
  if (Number.isNaN(time))
    throw new TraceError(`${quoted(text)} is no time: expected a number, or such as 2030-01-31T12:00:00Z`);
  return time;
}

function readSize(text: string, action: Action): number {
  const size = mayHaveThousands(text, '.') || mayHaveThousands(text, ',') ? Number.NaN : decimalOf(text);
  if (Number.isInteger(size)) return size === 0 && action === 'get' ? UNKNOWN_SIZE : size;
  if (NOTHING.test(text)) return action === 'get' ? UNKNOWN_SIZE : ANY_SIZE;
  throw new TraceError(`${quoted(text)} is no size: expected a whole number of bytes, such as 1024`);
}

/** Redis gives -1 and -2 for no TTL. */
function readTtl(text: string): number {
  const ttl = mayHaveThousands(text, ',') ? Number.NaN : decimalOf(text);
  if (ttl >= 0) return ttl;
  if (NOTHING.test(text) || /^-[12](\.0+)?$/.test(text)) return 0;
  throw new TraceError(`${quoted(text)} is no TTL: expected a number, such as 3600`);
}

/** `12,000` may be twelve or twelve thousand. */
function mayHaveThousands(text: string, mark: string): boolean {
  return text.length > 4 && text[text.length - 4] === mark;
}

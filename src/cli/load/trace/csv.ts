/** Parses the rows of a trace in CSV. */
import { MAX_VALUE_BYTES } from '../plan/template.js';
import type { Column, CsvFormat } from '../plan/trace.js';
import { RELATIVE_MAX } from '../worker/wire-memcached.js';
import { cellsOf, isComment, isEmptyRow } from './cells.js';
import { doubtsOf } from './doubts.js';
import {
  type Action,
  ANY_SIZE,
  type LineParser,
  quoted,
  type RequestSink,
  TraceError,
  UNKNOWN_SIZE,
  YEAR_SECONDS,
} from './request.js';

const OPERATIONS: readonly (readonly [Action, string])[] = [
  ['get', 'get gets read r lookup mget getex gat gats get_lease'],
  ['set', 'set cas write w put post update insert store setex psetex mset set_lease'],
  ['add', 'add setnx'],
  ['replace', 'replace'],
  ['append', 'append'],
  ['prepend', 'prepend'],
  ['increment', 'incr decr incrby decrby'],
  ['delete', 'delete del d remove unlink purge'],
];
const ACTIONS: ReadonlyMap<string, Action> = new Map(
  OPERATIONS.flatMap(([action, names]) => names.split(' ').map((name) => [name, action] as const)),
);

/** The other methods in an access log, which has `-` for a request that it could not read. */
const SKIPPED = /^(head|options|patch|connect|trace|propfind|pri|-)$/i;
/** The requests of one row are in memory together. */
const COUNT_MAX = 1_000_000;
/** September 2001, in seconds. */
export const UNIX_TIME_MIN = 1e9;

const BYTE_ORDER_MARK = '\xef\xbb\xbf';
const DECIMAL = /^\+?(\d+([.,]\d*)?|\.\d+)(e[+-]?\d+)?$/i;
const ISO_TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d)?)(?:[.,](\d+))? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?$/i;
/** As in `04/Mar/2030:10:00:04 +0000` of an access log, and `Mar 4, 2030 @ 10:00:04.500` of Kibana. */
const NAMED_DAY = /^\[?(\d\d\/[a-z]{3}\/\d{4}|[a-z]{3} \d\d?, \d{4})(?::| @ |,? )(.*?)\]?$/i;
/** As milliseconds, these digits would be after the year 2600. */
const COMPACT_TIME = /^(20\d\d)(0[1-9]|1[0-2])([0-3]\d)([0-2]\d)([0-5]\d)([0-5]\d)$/;
/** What programs write for a missing number. */
const NOTHING = /^(|-|null|nil|none|nan|n\/?a|\\N)$/i;

export function csvParser(format: CsvFormat, sink: RequestSink): LineParser {
  const { columns, ttlUnit } = format;
  const addRow = (cells: readonly string[], line: number, weight: number): void => {
    const key = readKey(cells, format);
    const operation = cellAt(cells, columns.operation) ?? 'get';
    const action = readAction(operation);
    if (action === undefined) {
      sink.skip(operation.toUpperCase());
      return;
    }
    const size = readSize(cellAt(cells, columns.size), action);
    const time = readTime(cellAt(cells, columns.time) ?? '0', format);
    const given = readTtl(cellAt(cells, columns.ttl) ?? '0') / ttlUnit;
    const ttl = given > RELATIVE_MAX ? longTtl(given, time, format, sink) : given;
    for (let left = readCount(cellAt(cells, columns.count)); left > 0; left--) {
      if (size > MAX_VALUE_BYTES) sink.skip('values over 16 MiB');
      else sink.add({ line, time, action, keys: [key], database: 0, size, ttl, words: undefined, weight });
    }
  };
  let rows = 0;
  return (text, line) => {
    const cells = rowOf(text, format);
    if (cells === undefined) return;
    if (rows++ === 0) for (const doubt of doubtsOf(format, cells)) sink.warn(doubt);
    addRow(cells, line, text.length);
  };
}

function readKey(cells: readonly string[], { names, columns }: CsvFormat): string {
  const key = cells[columns.key] ?? '';
  if (key === '') throw new TraceError('the key is empty');
  if (names.length > 1 && names.every((name) => cells.includes(name)))
    throw new TraceError('this is another header: joined files need their columns in the same order and form');
  return key;
}

/** Undefined if the trace has no such column. */
function cellAt(cells: readonly string[], column: number): string | undefined {
  return column < 0 ? undefined : (cells[column] ?? '');
}

/** In seconds, or NaN if the line has none. */
export function csvTime(text: string, format: CsvFormat): number {
  try {
    return timeIn(rowOf(text, format)?.[format.columns.time] ?? '', format);
  } catch {
    return Number.NaN;
  }
}

/** A value above 30 days is either seconds, or the Unix time at which the key expires. */
function longTtl(given: number, time: number, { names, columns, ttlMax }: CsvFormat, sink: RequestSink): number {
  if (ttlMax === Number.MAX_VALUE) return given;
  // No application stores a value that expired years ago. But memcached would read it so, and the user may ask for that.
  if (ttlMax !== RELATIVE_MAX && (given <= ttlMax || given < time - YEAR_SECONDS)) {
    const name = names[columns.ttl] as string;
    if (given > ttlMax || /^exp.?time/i.test(name))
      sink.warn(
        `some values of ${quoted(name)} are too early for Unix times, and were taken as seconds: --columns exptime=${name} reads them as memcached does`,
      );
    return given;
  }
  // A time that was already past becomes the shortest TTL.
  if (time >= UNIX_TIME_MIN) return Math.max(given - time, Number.MIN_VALUE);
  sink.warn('some expiries look like Unix times, but the requests have none, so those keys do not expire in time');
  return given;
}

/** Rejoins a key whose separators have split it, so that `count` cells remain. */
export function joinKey(cells: readonly string[], at: number, count: number, separator: string): string[] {
  const parts = Math.max(cells.length - count, 0) + 1;
  return cells.toSpliced(at, parts, cells.slice(at, at + parts).join(separator));
}

/** Undefined for a line that is no request. */
function rowOf(text: string, { separator, names, columns, header, hasKeySize }: CsvFormat): string[] | undefined {
  // Files that were joined repeat their header, and its byte-order mark.
  if ((text.startsWith(BYTE_ORDER_MARK) ? text.slice(BYTE_ORDER_MARK.length) : text) === header || isComment(text))
    return undefined;
  const cells = cellsOf(text, separator);
  if (isEmptyRow(cells)) return undefined;
  if (cells.length === names.length) return cells;
  // Programs leave out an empty TTL at the end, and add empty cells. Any other short row was probably cut off.
  const lacksTtl = cells.length === columns.ttl && columns.ttl === names.length - 1;
  if (lacksTtl || (cells.length > names.length && isEmptyRow(cells.slice(names.length)))) return cells;
  if (cells.length < names.length && isEmptyRow(names.slice(cells.length))) return cells;
  const isLong = cells.length > names.length;
  if (isLong && hasKeySize) return joinKey(cells, columns.key, names.length, separator);
  const cause = isLong ? `a cell with ${quoted(separator)} needs quotes` : 'the line may be cut off';
  throw new TraceError(`expected ${names.length} columns, not ${cells.length}: ${cause}`);
}

export function actionOf(text: string): Action | undefined {
  return ACTIONS.get(text) ?? ACTIONS.get(text.toLowerCase());
}

export function isCompactTime(cell: string): boolean {
  return COMPACT_TIME.test(cell);
}

function timeIn(cell: string, { timeUnit, hasCompactTimes }: CsvFormat): number {
  return timeOf(hasCompactTimes ? cell.replace(COMPACT_TIME, '$1-$2-$3 $4:$5:$6') : cell, timeUnit);
}

/** In seconds, or NaN. A time without a zone is taken as UTC, since only differences matter. */
export function timeOf(text: string, unit: number): number {
  const number = decimalOf(text);
  if (!Number.isNaN(number)) return number / unit;
  const [, day, clock, fraction = '0', zone = 'Z'] = ISO_TIME.exec(text.replace(NAMED_DAY, withIsoDay)) ?? [];
  const offset = /\d/.test(zone) ? zone.replace(':', '').padEnd(5, '0') : 'Z';
  return Date.parse(`${day}T${clock}${offset}`) / 1000 + Number(`0.${fraction}`);
}

function withIsoDay(_: string, day: string, rest: string): string {
  return `${new Date(`${day.replaceAll('/', ' ')} UTC`).toJSON()?.slice(0, 10)} ${rest}`;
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

/** Whether a cell makes sense in such a column. */
export function isReadable(column: Column, cell: string): boolean {
  try {
    if (column === 'size') readSize(cell, 'get');
    if (column === 'count') readCount(cell);
    if (column === 'operation') readAction(cell);
    return column !== 'time' || !Number.isNaN(timeOf(cell, 1));
  } catch {
    return false;
  }
}

/** Undefined for an operation that is skipped. */
function readAction(text: string): Action | undefined {
  const action = actionOf(text);
  if (action !== undefined || SKIPPED.test(text)) return action;
  throw new TraceError(
    `${quoted(text)} is no operation: expected get, set, add, replace, cas, append, prepend, incr, decr or delete`,
  );
}

function readTime(text: string, format: CsvFormat): number {
  const time = timeIn(text, format);
  if (Number.isNaN(time))
    throw new TraceError(`${quoted(text)} is no time: expected a number, or such as 2030-01-31T12:00:00Z`);
  return time;
}

function readCount(text: string | undefined): number {
  if (text === undefined) return 1;
  const count = NOTHING.test(text) ? 1 : decimalOf(text);
  if (Number.isInteger(count) && count <= COUNT_MAX) return count;
  throw new TraceError(`${quoted(text)} is no count of requests: expected a whole number up to ${COUNT_MAX}`);
}

function readSize(text: string | undefined, action: Action): number {
  if (text === undefined) return ANY_SIZE;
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

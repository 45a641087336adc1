/** Chooses the columns of a CSV trace by their names, and by the first rows where a name leaves a doubt. */
import type { Column, ColumnChoices, CsvFormat } from '../plan/trace.js';
import { RELATIVE_MAX } from '../worker/wire-memcached.js';
import { isCompactTime, isReadable, timeOf, UNIX_TIME_MIN } from './csv.js';
import { quoted } from './request.js';

type Rows = readonly (readonly string[])[];

const PATHS = ['requesturi', 'requesturl', 'urlpath', 'uripath', 'path'];
const SIZES = ['valuesize', 'valsize', 'objectsize', 'objsize', 'valuelength', 'valuelen', 'size', 'length', 'len'];
const LOG_TIMES = ['timelocal', 'timeiso8601'];
const LOG_SIZES = ['bodybytessent', 'httpresponsebodybytes'];
const LOG_METHODS = ['requestmethod', 'httpmethod'];
/** A trace may carry these along in any form. They are used only if their cells can be read. */
const INCIDENTAL: readonly (readonly [Column, readonly string[]])[] = [
  ['time', LOG_TIMES],
  ['size', LOG_SIZES],
  ['operation', LOG_METHODS],
  ['count', ['opcount']],
];

/** In lower case, without blanks and punctuation, and without a unit. An earlier name wins over a later one. */
const NAMES: Readonly<Record<Column, readonly string[]>> = {
  time: [
    'timestamp',
    'time',
    'ts',
    'datetime',
    'optime',
    ...LOG_TIMES,
    'requesttime',
    'clocktime',
    'unixtime',
    'epoch',
    'date',
    't',
  ],
  key: [
    'key',
    'anonymizedkey',
    'cachekey',
    'keyname',
    'keyid',
    'objectid',
    'objid',
    'object',
    'url',
    'uri',
    ...PATHS,
    'id',
  ],
  size: [
    ...SIZES.flatMap((name) => [name, `${name}bytes`, `${name}inbytes`, `${name}b`]),
    'valuebytes',
    'bytes',
    ...LOG_SIZES,
  ],
  operation: ['operation', 'op', 'command', 'cmd', 'method', 'verb', 'action', 'optype', 'requesttype', ...LOG_METHODS],
  ttl: ['ttl', 'timetolive', 'exptime', 'expiry', 'expire', 'expires', 'expiration', 'expiresin', 'maxage'],
  count: ['opcount'],
};

/** The endings of a name, with their units per second. */
const UNITS: readonly (readonly [RegExp, number])[] = [
  [/^(in)?(s|secs?|seconds)$/, 1],
  [/^(in)?(ms|millis|milliseconds)$/, 1e3],
  [/^(in)?(us|micros|microseconds)$/, 1e6],
  [/^(in)?(ns|nanos|nanoseconds)$/, 1e9],
];

export const plainName = (name: string): string => name.toLowerCase().replace(/[^a-z0-9]/g, '');

const cellsAt = (rows: Rows, at: number): string[] => rows.map((row) => row[at] ?? '');

/** `rowsOf` gives the first rows. It is called only if a column can be the key. */
export function columnsOf(
  names: readonly string[],
  rowsOf: () => Rows,
  { named, hasOwnSizes }: ColumnChoices,
): Omit<CsvFormat, 'kind' | 'separator' | 'names'> {
  const all = names.map(plainName);
  const chosen = (name: string | undefined): number | undefined =>
    name === undefined ? undefined : name === '' ? -1 : all.indexOf(plainName(name));
  const rows = (chosen(named.key) ?? indexIn(all, NAMES.key)) < 0 ? [] : rowsOf();
  const doubts: string[] = [];
  const taken = Object.values(named).map(chosen);
  const plain = all.map((name, at) => {
    if (taken.includes(at) || (hasOwnSizes && LOG_SIZES.includes(name))) return '';
    const [column] = INCIDENTAL.find(([, known]) => known.includes(name)) ?? [];
    const cell = column && cellsAt(rows, at).find((one) => !isReadable(column, one));
    if (column === undefined || cell === undefined) return name;
    if (named[column] === undefined)
      doubts.push(`the column ${quoted(names[at] as string)} was not used, since ${quoted(cell)} is no ${column}`);
    return '';
  });
  const first = (column: Column): number => chosen(named[column]) ?? indexIn(plain, NAMES[column]);
  const time = chosen(named.time) ?? clockColumn(plain, rows);
  const ttl = chosen(named.ttl ?? named.exptime) ?? timeColumn(plain, NAMES.ttl);
  const key = chosen(named.key) ?? keyColumn(names, plain, rows, doubts);
  const columns = { time, key, size: first('size'), operation: first('operation'), ttl, count: first('count') };
  const [times, unit] = [cellsAt(rows, time), unitOf(names[time], NAMES.time)];
  const [ttlUnit, ttlMax] = [unitOf(names[ttl], NAMES.ttl) ?? 1, ttlMaxOf(all[ttl] ?? '', named)];
  const endless = cellsAt(rows, ttl).find((cell) => isEndless(Number(cell) / ttlUnit, ttlMax));
  if (endless !== undefined && named.ttl === undefined)
    doubts.push(
      `the TTL ${quoted(endless)} lasts for decades: if it is a Unix time, give it in seconds in a column expiry`,
    );
  return {
    columns,
    timeUnit: unit ?? unitOfUnixTime(Number(times[0])),
    // A counter of nanoseconds has as many digits, and some of its values look like dates.
    hasCompactTimes: unit === undefined && times.every(isCompactTime),
    ttlUnit,
    ttlMax,
    hasKeySize: all[key + 1] === 'keysize',
    doubts,
  };
}

/** Whether a TTL looks like a Unix time in a column of durations, or like one in milliseconds. */
function isEndless(seconds: number, ttlMax: number): boolean {
  return seconds > (ttlMax <= UNIX_TIME_MIN ? 100 * UNIX_TIME_MIN : UNIX_TIME_MIN);
}

function indexIn(names: readonly string[], wanted: readonly string[]): number {
  return wanted.map((name) => names.indexOf(name)).find((at) => at >= 0) ?? -1;
}

/** Beside a path, `id` is either the key, or the number of a row or request. */
function keyColumn(names: readonly string[], plain: readonly string[], rows: Rows, doubts: string[]): number {
  const [path, id] = [indexIn(plain, NAMES.key), plain.indexOf('id')];
  if (id < 0 || !PATHS.includes(plain[path] as string)) return path;
  const [ids, paths] = [cellsAt(rows, id), new Set(cellsAt(rows, path))];
  const steps = new Set(ids.slice(1).map((one, i) => Math.sign(Number(one) - Number(ids[i]))));
  const isCounter = steps.size <= 1 && ids.every((one) => /^\d+$/.test(one));
  const isOfRequest = new Set(ids).size === ids.length && (isCounter || (paths.size > 1 && paths.size < rows.length));
  const [key, other] = isOfRequest || ids.includes('') ? [path, id] : [id, path];
  const [name, otherName] = [names[key] as string, names[other] as string];
  doubts.push(`the column ${quoted(name)} was taken as the key: if that is wrong, give --columns key=${otherName}`);
  return key;
}

/** Beside a date, a column such as `time_ms` is how long the request took, unless it runs like a clock. */
function clockColumn(plain: readonly string[], rows: Rows): number {
  const isDate = (cell = ''): boolean => cell.includes(':') && timeOf(cell, 1) >= 0;
  const dated = plain.map((name, at) => (isDate(rows[0]?.[at]) ? name : ''));
  const [named, date] = [timeColumn(plain, NAMES.time), timeColumn(dated, NAMES.time)];
  if (date < 0 || date === named) return named;
  const unit = unitOf(plain[named], NAMES.time) ?? unitOfUnixTime(Number(rows[0]?.[named]));
  const times = cellsAt(rows, named).map((cell) => timeOf(cell, unit));
  const dates = cellsAt(rows, date).map((cell) => timeOf(cell, 1));
  const spanOf = (all: readonly number[]): number => (all.at(-1) as number) - (all[0] as number);
  const precision = dates.every((one) => one % 60 === 0) ? 60 : 1;
  const rises = rows.length > 2 && spanOf(times) > 0 && times.every((time, i) => time >= (times[i - 1] ?? 0));
  const isClock =
    (times[0] as number) >= UNIX_TIME_MIN || (rises && Math.abs(spanOf(times) - spanOf(dates)) < precision);
  return isClock ? named : date;
}

function timeColumn(names: readonly string[], wanted: readonly string[]): number {
  for (const name of wanted) {
    if (names.includes(name)) return names.indexOf(name);
    for (const [pattern] of UNITS) {
      const at = names.findIndex((one) => one.startsWith(name) && pattern.test(one.slice(name.length)));
      if (at >= 0) return at;
    }
  }
  return -1;
}

/** The unit that follows one of the `known` names, or that is the last word of any other. */
function unitOf(name: string | undefined, known: readonly string[]): number | undefined {
  const plain = plainName(name ?? '');
  if (known.includes(plain)) return undefined;
  const endings = known.filter((one) => plain.startsWith(one)).map((one) => plain.slice(one.length));
  endings.push(/[\W_]([a-z]+)\W*$/.exec(name?.toLowerCase() ?? '')?.[1] ?? '');
  return UNITS.find(([pattern]) => endings.some((ending) => pattern.test(ending)))?.[1];
}

/** In seconds, 1e11 is the year 5138. In milliseconds it is 1973. */
function unitOfUnixTime(time: number): number {
  return [1e9, 1e6, 1e3].find((unit) => time >= unit * 1e8) ?? 1;
}

function ttlMaxOf(name: string, named: ColumnChoices['named']): number {
  if (named.ttl !== undefined) return Number.MAX_VALUE;
  if (named.exptime !== undefined) return RELATIVE_MAX;
  return /^(exptime|expir(?!esin))/.test(name) ? UNIX_TIME_MIN : Number.MAX_VALUE;
}

/** Recognises the format of a trace by its first lines: MONITOR's output, or CSV with its separator and columns. */
import { MAX_LINE_BYTES } from '../plan/limits.js';
import type { Column, CsvFormat, TraceFormat } from '../plan/trace.js';
import { RELATIVE_MAX } from '../worker/wire-memcached.js';
import { cellsOf, isComment, isEmptyRow } from './cells.js';
import { actionOf, joinKey, timeOf, UNIX_TIME_MIN } from './csv.js';
import { isMonitorLine } from './monitor.js';
import { quoted, TraceError } from './request.js';

/** The header or the first request must be among this many lines. */
export const HEAD_LINES = 20;

const SEPARATORS = ['\t', ',', ';', '|', ' '];

/** In lower case, without blanks and punctuation, and without a unit. An earlier name wins over a later one. */
const NAMES: Readonly<Record<Column, readonly string[]>> = {
  time: [
    'timestamp',
    'time',
    'ts',
    'datetime',
    'optime',
    'timelocal',
    'timeiso8601',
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
    'requesturi',
    'requesturl',
    'urlpath',
    'uripath',
    'path',
    'id',
  ],
  size: ['valuesize', 'valsize', 'objectsize', 'objsize', 'valuelength', 'valuelen', 'size', 'length', 'len'],
  operation: [
    'operation',
    'op',
    'command',
    'cmd',
    'method',
    'verb',
    'action',
    'optype',
    'requesttype',
    'requestmethod',
    'httpmethod',
  ],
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

const TWITTER = ['time', 'key', 'key size', 'value size', 'client id', 'operation', 'TTL'];
/** The columns of a trace without a header, by their number. */
const UNNAMED: readonly (readonly string[])[] = [TWITTER, ['time', 'key', 'size', 'operation', 'TTL']];

/** `head` is the start of the trace. */
export function formatOf(head: string): TraceFormat {
  const newline = head.includes('\r') && !head.includes('\n') ? '\r' : '\n';
  const lines = head.split(newline, HEAD_LINES).map((line) => line.replace(/\r{1,2}$/, ''));
  const monitor = lines.findIndex(isMonitorLine);
  if (monitor >= 0) return { kind: 'monitor', newline, preamble: lines.slice(0, monitor).findLastIndex(isOk) + 1 };
  const first = lines.findIndex((line) => !/^("?sep=|[\s,;|]*$)/.test(line) && !isComment(line) && !isOk(line));
  const named = lines[first]?.startsWith('{"') ? undefined : withHeader(lines, first);
  if (named !== undefined) return { ...named, newline };
  const line = lines[first];
  if (line === undefined) throw new TraceError('it has no requests');
  if (line.length > MAX_LINE_BYTES) throw new TraceError(`line ${first + 1}: it has over ${MAX_LINE_BYTES} bytes`);
  // One word above rows of several columns is no list of keys.
  const areKeys = !/[\s,;|\0]/.test(line.trim()) && !lines.some(withoutHeader);
  const format = areKeys ? csvFormat('\t', ['key']) : withoutHeader(line);
  if (format !== undefined) return { ...format, newline, preamble: first };
  throw new TraceError(`line ${first + 1}: ${quoted(line)} ${whyUnreadable(line)}`);
}

function whyUnreadable(line: string): string {
  if (/^(NOAUTH|WRONGPASS|NOPERM) /.test(line))
    return 'is a refusal of MONITOR: give redis-cli a password in REDISCLI_AUTH';
  if (/^\[?\{"/.test(line)) return 'is JSON: convert it to CSV, with a header such as time,key,size,operation,ttl';
  return "is neither MONITOR's output nor a row of Twitter's columns. Other CSV needs a header that names a column key, url or path, such as time,key,size,operation,ttl";
}

/** The reply to MONITOR itself. */
function isOk(line: string): boolean {
  return /^\+?OK$/.test(line);
}

/** The header may follow a title. Then one known name is not enough. */
function withHeader(lines: readonly string[], first: number): (CsvFormat & { preamble: number }) | undefined {
  for (const [at, header] of lines.entries()) {
    const rows = lines.slice(at + 1).filter((line) => /[^\s,;|]/.test(line));
    const candidates = SEPARATORS.map((separator) => {
      const names = tryCells(header.replace(/^#\s*/, ''), separator);
      return { ...csvFormat(separator, names, rows[0]), header, preamble: at + 1 };
    });
    const [best] = candidates.filter(({ columns }) => columns.key >= 0).sort((a, b) => known(b) - known(a));
    if (best === undefined) continue;
    // Words in a title or a comment are no header, and neither is a row whose key is called `key`.
    const fits =
      rows.length === 0 || best.separator !== ' ' || tryCells(rows[0] ?? '', ' ').length === best.names.length;
    if (fits && withoutHeader(header) === undefined && (at === first || known(best) > 1)) return best;
  }
  return undefined;
}

function withoutHeader(line: string): CsvFormat | undefined {
  for (const separator of SEPARATORS) {
    const all = tryCells(line, separator);
    const cells = isEmptyRow(all.slice(TWITTER.length)) ? all : joinKey(all, 1, TWITTER.length, separator);
    const names = UNNAMED.find(({ length }) => cells.length >= length && isEmptyRow(cells.slice(length)));
    if (names === undefined) continue;
    const format = csvFormat(separator, names, line);
    const { time, operation } = format.columns;
    if (!Number.isNaN(timeOf(cells[time] ?? '', 1)) && actionOf(cells[operation] ?? '') !== undefined) return format;
  }
  return undefined;
}

/** `row` is the first one, whose time may show the unit. */
function csvFormat(separator: string, names: readonly string[], row = ''): CsvFormat {
  const plain = names.map((name) => name.toLowerCase().replace(/[^a-z0-9]/g, ''));
  const cells = tryCells(row, separator);
  // Beside a date, a column such as `time_ms` is how long the request took.
  const dated = plain.map((name, at) => (/:/.test(cells[at] ?? '') && timeOf(cells[at] ?? '', 1) >= 0 ? name : ''));
  const [time, timeUnit] = timeColumn(dated.some((name) => NAMES.time.includes(name)) ? dated : plain, NAMES.time);
  const [ttl, ttlUnit = 1] = timeColumn(plain, NAMES.ttl);
  const first = (wanted: readonly string[]): number =>
    wanted.map((name) => plain.indexOf(name)).find((at) => at >= 0) ?? -1;
  const sizes = NAMES.size.flatMap((name) => [name, `${name}bytes`, `${name}inbytes`, `${name}b`]);
  const columns = {
    time,
    key: first(NAMES.key),
    size: first([...sizes, 'valuebytes', 'bytes', 'bodybytessent', 'httpresponsebodybytes']),
    operation: first(NAMES.operation),
    ttl,
    count: first(NAMES.count),
  };
  const unit = timeUnit ?? unitOfUnixTime(Number(cells[time]));
  const hasKeySize = plain[columns.key + 1] === 'keysize';
  return { kind: 'csv', separator, names, columns, timeUnit: unit, ttlUnit, ttlMax: ttlMaxOf(plain[ttl]), hasKeySize };
}

function ttlMaxOf(name = ''): number {
  if (name.startsWith('exptime')) return RELATIVE_MAX;
  return name.startsWith('expir') && !name.startsWith('expiresin') ? UNIX_TIME_MIN : Number.MAX_VALUE;
}

/** Its index, and the unit that its name ends with. */
function timeColumn(names: readonly string[], wanted: readonly string[]): [number, number | undefined] {
  for (const name of wanted) {
    if (names.includes(name)) return [names.indexOf(name), undefined];
    for (const [pattern, unit] of UNITS) {
      const at = names.findIndex((one) => one.startsWith(name) && pattern.test(one.slice(name.length)));
      if (at >= 0) return [at, unit];
    }
  }
  return [-1, undefined];
}

/** In seconds, 1e11 is the year 5138. In milliseconds it is 1973. */
function unitOfUnixTime(time: number): number {
  return [1e9, 1e6, 1e3].find((unit) => time >= unit * 1e8) ?? 1;
}

function known({ columns }: CsvFormat): number {
  return Object.values(columns).filter((at) => at >= 0).length;
}

/** Empty if the quotes show that the separator is another. */
function tryCells(line: string, separator: string): string[] {
  try {
    return cellsOf(line, separator);
  } catch {
    return [];
  }
}

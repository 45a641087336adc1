/** Recognises the format of a trace by its first lines: MONITOR's output, or CSV with its separator and columns. */
import { MAX_LINE_BYTES } from '../plan/limits.js';
import type { ColumnChoices, CsvFormat, TraceFormat } from '../plan/trace.js';
import { cellsOf, isComment, isEmptyRow } from './cells.js';
import { columnsOf, plainName } from './columns.js';
import { actionOf, joinKey, timeOf } from './csv.js';
import { isMonitorLine } from './monitor.js';
import { quoted, TraceError } from './request.js';

/** The header or the first request must be among this many lines. */
export const HEAD_LINES = 20;
/** Up to this many lines show what the columns contain. */
export const SAMPLE_LINES = 1000;

const NO_CHOICES: ColumnChoices = { named: {}, hasOwnSizes: false };

const SEPARATORS = ['\t', ',', ';', '|', ' '];

const TWITTER = ['time', 'key', 'key size', 'value size', 'client id', 'operation', 'TTL'];
/** The columns of a trace without a header, by their number. */
const UNNAMED: readonly (readonly string[])[] = [TWITTER, ['time', 'key', 'size', 'operation', 'TTL']];

/** `head` is the start of the trace. */
export function formatOf(head: string, choices: ColumnChoices = NO_CHOICES): TraceFormat {
  const format = recognize(head, choices);
  const names = format.kind === 'csv' ? format.names.map(plainName) : [];
  const missing = Object.values(choices.named).find((name) => name !== '' && !names.includes(plainName(name)));
  if (missing !== undefined) throw new TraceError(`it has no column '${missing}', which --columns names`);
  return format;
}

function recognize(head: string, choices: ColumnChoices): TraceFormat {
  const newline = head.includes('\r') && !head.includes('\n') ? '\r' : '\n';
  const sample = head.split(newline, SAMPLE_LINES).map((line) => line.replace(/\r{1,2}$/, ''));
  // The head may end within a line.
  if (sample.length > HEAD_LINES) sample.pop();
  const lines = sample.slice(0, HEAD_LINES);
  const monitor = lines.findIndex(isMonitorLine);
  if (monitor >= 0) return { kind: 'monitor', newline, preamble: lines.slice(0, monitor).findLastIndex(isOk) + 1 };
  const first = lines.findIndex((line) => !/^("?sep=|[\s,;|]*$)/.test(line) && !isComment(line) && !isOk(line));
  const named = lines[first]?.startsWith('{"') ? undefined : withHeader(sample, first, choices);
  if (named !== undefined) return { ...named, newline };
  const line = lines[first];
  if (line === undefined) throw new TraceError('it has no requests');
  if (line.length > MAX_LINE_BYTES) throw new TraceError(`line ${first + 1}: it has over ${MAX_LINE_BYTES} bytes`);
  // One word above rows of several columns is no list of keys.
  const areKeys = !/[\s,;|\0]/.test(line.trim()) && !lines.some((one) => withoutHeader([one], NO_CHOICES));
  const format = areKeys ? csvFormat('\t', ['key'], [], choices) : withoutHeader(sample.slice(first), choices);
  if (format !== undefined) return { ...format, newline, preamble: first };
  const { key } = choices.named;
  const why = key === undefined ? whyUnreadable(line) : `has no column ${quoted(key)}, which --columns names`;
  throw new TraceError(`line ${first + 1}: ${quoted(line)} ${why}`);
}

function whyUnreadable(line: string): string {
  if (/^(NOAUTH|WRONGPASS|NOPERM) /.test(line))
    return 'is a refusal of MONITOR: give redis-cli a password in REDISCLI_AUTH';
  if (/^\[?\{"/.test(line)) return 'is JSON: convert it to CSV, with a header such as time,key,size,operation,ttl';
  return "is neither MONITOR's output nor a row of Twitter's columns. Other CSV needs a header that names a column key, url or path, such as time,key,size,operation,ttl, or the one that --columns key=NAME names";
}

/** The reply to MONITOR itself. */
function isOk(line: string): boolean {
  return /^\+?OK$/.test(line);
}

/** The header may follow a title. Then one known name is not enough. */
function withHeader(
  lines: readonly string[],
  first: number,
  choices: ColumnChoices,
): (CsvFormat & { preamble: number }) | undefined {
  for (const [at, header] of lines.slice(0, HEAD_LINES).entries()) {
    const rows = lines.slice(at + 1).filter((line) => /[^\s,;|]/.test(line) && line !== header && !isComment(line));
    const candidates = SEPARATORS.map((separator) => {
      const names = tryCells(header.replace(/^#\s*/, ''), separator);
      return { ...csvFormat(separator, names, rows, choices), header, preamble: at + 1 };
    });
    const [best] = candidates.filter(({ columns }) => columns.key >= 0).sort((a, b) => known(b) - known(a));
    if (best === undefined) continue;
    // Words in a title or a comment are no header, and neither is a row whose key is called `key`.
    const fits =
      rows.length === 0 || best.separator !== ' ' || tryCells(rows[0] ?? '', ' ').length === best.names.length;
    if (fits && withoutHeader([header], NO_CHOICES) === undefined && (at === first || known(best) > 1)) return best;
  }
  return undefined;
}

/** The first of `rows` decides. */
function withoutHeader(rows: readonly string[], choices: ColumnChoices): CsvFormat | undefined {
  for (const separator of SEPARATORS) {
    const all = tryCells(rows[0] ?? '', separator);
    const cells = isEmptyRow(all.slice(TWITTER.length)) ? all : joinKey(all, 1, TWITTER.length, separator);
    const names = UNNAMED.find(({ length }) => cells.length >= length && isEmptyRow(cells.slice(length)));
    if (names === undefined) continue;
    const isRow =
      !Number.isNaN(timeOf(cells[0] ?? '', 1)) && actionOf(cells[names.indexOf('operation')] ?? '') !== undefined;
    if (isRow) return csvFormat(separator, names, rows, choices);
  }
  return undefined;
}

/** `lines` are the first rows. */
function csvFormat(
  separator: string,
  names: readonly string[],
  lines: readonly string[],
  choices: ColumnChoices,
): CsvFormat {
  const rowsOf = (): string[][] => {
    const sizedKey = names.map(plainName).indexOf('keysize') - 1;
    const rows = lines.map((line) => {
      const cells = tryCells(line, separator);
      const isSplit = sizedKey >= 0 && !isEmptyRow(cells.slice(names.length));
      return isSplit ? joinKey(cells, sizedKey, names.length, separator) : cells;
    });
    // A malformed row is reported when its turn comes.
    const whole = rows.filter(({ length }) => length === names.length);
    return whole.length === 0 ? rows.slice(0, 1) : whole;
  };
  return { kind: 'csv', separator, names, ...columnsOf(names, rowsOf, choices) };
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

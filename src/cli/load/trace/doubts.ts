/** Finds signs in the first row of a CSV trace that it means something else than it is taken for. */
import type { CsvFormat } from '../plan/trace.js';
import { quoted } from './request.js';

/** Spreadsheets count days. These are the years from 2009 to 2064, with a time of day. */
const SPREADSHEET_DATE = /^[45]\d{4}[.,]\d{4,}$/;
const ROUNDED_NUMBER = /^\d[.,]\d+E\+\d+$/;

export function doubtsOf({ names, columns, doubts }: CsvFormat, cells: readonly string[]): string[] {
  const [time = '', key = ''] = [cells[columns.time], cells[columns.key]];
  const unused = (column: 'size' | 'ttl', pattern: RegExp, unit: string): string | false => {
    const name =
      columns[column] < 0 &&
      names.find((one) => pattern.test(one) && !doubts.some((doubt) => doubt.includes(quoted(one))));
    return typeof name === 'string' && `the column ${quoted(name)} was not used: name it ${column}, and give ${unit}`;
  };
  return [
    ...doubts,
    SPREADSHEET_DATE.test(time) && `the time ${quoted(time)} was taken as seconds, but may be a spreadsheet's date`,
    ROUNDED_NUMBER.test(key) &&
      `a spreadsheet seems to have rounded keys such as ${quoted(key)}, which makes them equal`,
    unused('size', /^(?!key).*(size|bytes)/i, 'bytes'),
    unused('ttl', /^ttl|expir/i, 'seconds'),
  ].filter((doubt) => doubt !== false);
}

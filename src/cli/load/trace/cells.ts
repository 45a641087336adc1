/** Splits a line of CSV into its cells. */
import { TraceError } from './request.js';

const [TAB, SPACE, QUOTE] = [0x09, 0x20, 0x22];

/** Blanks around a cell are dropped. A cell in double quotes may hold separators, blanks and doubled quotes. */
export function cellsOf(line: string, separator: string): string[] {
  const cells: string[] = [];
  let at = 0;
  while (at <= line.length) {
    while (isBlank(line, at, separator)) at++;
    if (separator === ' ' && at === line.length) break;
    const close = at < line.length && line.charCodeAt(at) === QUOTE ? closingQuote(line, at) : at;
    const found = line.indexOf(separator, close);
    const next = found < 0 ? line.length : found;
    let end = next;
    while (end > close && isBlank(line, end - 1, separator)) end--;
    if (close > at && end > close + 1) throw new TraceError('there is text after a closing quote');
    cells.push(close > at ? line.slice(at + 1, close).replaceAll('""', '"') : line.slice(at, end));
    at = next + 1;
  }
  return cells;
}

/** A key may start with `#` too, so a blank has to follow. */
export function isComment(line: string): boolean {
  return line[0] === '#' && /^#+(\s|$)/.test(line);
}

export function isEmptyRow(cells: readonly string[]): boolean {
  return cells.every((cell) => cell === '');
}

function isBlank(line: string, at: number, separator: string): boolean {
  const code = at < line.length ? line.charCodeAt(at) : 0;
  return code === SPACE || (code === TAB && separator !== '\t');
}

function closingQuote(line: string, open: number): number {
  let at = line.indexOf('"', open + 1);
  while (at >= 0 && line.charCodeAt(at + 1) === QUOTE) at = line.indexOf('"', at + 2);
  if (at < 0) throw new TraceError('a quote is not closed');
  return at;
}

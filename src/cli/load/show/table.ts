/** Terminal helpers: colours, borderless tables, and escaping. */
import { styleText } from 'node:util';
import Table from 'cli-table3';

const STYLES = ['bold', 'dim', 'green', 'red', 'yellow'] as const;

export type Colors = Readonly<Record<(typeof STYLES)[number], (text: string) => string>>;

export function colorsOf(enabled: boolean): Colors {
  const paint = (style: keyof Colors) => (text: string) =>
    enabled ? styleText(style, text, { validateStream: false }) : text;
  return Object.fromEntries(STYLES.map((style) => [style, paint(style)])) as Colors;
}

/** True for a terminal, unless NO_COLOR is set or TERM is dumb. */
export function hasColors(stream: { readonly isTTY?: boolean }, environment: NodeJS.ProcessEnv = process.env): boolean {
  return stream.isTTY === true && (environment.NO_COLOR ?? '') === '' && environment.TERM !== 'dumb';
}

const EDGES = ['top', 'bottom', 'left', 'right'].flatMap((side) => [side, `${side}-mid`]);
const CORNERS = ['top-left', 'top-right', 'bottom-left', 'bottom-right', 'mid', 'mid-mid'];
const NO_LINES = Object.fromEntries([...EDGES, ...CORNERS].map((name) => [name, '']));

/** `left` lists the indexes of left-aligned columns. The others are right-aligned. */
export function columns(rows: readonly (readonly string[])[], left: readonly number[] = [0]): string {
  const width = Math.max(0, ...rows.map((row) => row.length));
  const table = new Table({
    chars: { ...NO_LINES, middle: '  ' },
    colAligns: Array.from({ length: width }, (_, at) => (left.includes(at) ? 'left' : 'right')),
    style: { 'padding-left': 0, 'padding-right': 0, head: [], border: [], compact: true },
  });
  for (const row of rows) table.push([...row]);
  return table
    .toString()
    .split('\n')
    .map((line) => line.trimEnd())
    .join('\n');
}

/** Escapes control characters, including line breaks, in untrusted text from a server or a file. */
export function printable(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: matching them is the purpose
  return text.replace(/[\u0000-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g, (control) => {
    return `\\x${control.charCodeAt(0).toString(16).padStart(2, '0')}`;
  });
}

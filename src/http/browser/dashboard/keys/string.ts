/** Shows a string value as text, JSON, a number, a HyperLogLog, bits or bytes. */
import { $, $input } from '../../dom.js';
import { fromBase64, hexOf, isPrintable, nameOf, textOf } from '../bytes.js';
import { WRITE } from '../numbers.js';
import { ask, askAll } from '../requests.js';
import { type KeyAddress, SHOWN_BYTES, type StringValue, selection } from './selection.js';

const SHOWN_BITS = 8192;

/** By the values of the radio buttons. A view gives undefined for a value that it does not suit. */
const VIEWS: Readonly<Record<string, (value: StringValue) => string | undefined>> = {
  text: (value) => plainText(value) ?? nameOf(value.bytes),
  json: jsonText,
  number: numberText,
  distinct: hyperLogLogText,
  bits: bitsText,
  hex: hexText,
};

const withCommas = (value: number | bigint): string => value.toLocaleString('en-US');
const isNarrow = (): boolean => $('#value').clientWidth < 560;

export async function readString({ key, db }: KeyAddress): Promise<StringValue> {
  const [length, value, setBits] = await askAll<[number, string, number]>(db, [
    ['STRLEN', key],
    ['GETRANGE', key, 0, SHOWN_BYTES - 1],
    ['BITCOUNT', key],
  ]);
  const bytes = fromBase64(value);
  const distinct = textOf(bytes.slice(0, 4)) === 'HYLL' ? await countDistinct({ key, db }) : undefined;
  return { bytes, length, setBits, distinct, isCut: length > bytes.length };
}

/** With the key named twice, PFCOUNT does not store its result in the value. The leaderless database takes only one. */
function countDistinct({ key, db }: KeyAddress): Promise<number | undefined> {
  return ask<number>(db, 'PFCOUNT', key, key)
    .catch(() => ask<number>(db, 'PFCOUNT', key))
    .catch(() => undefined);
}

/** Offers the views that suit the value, and shows the most specific one. */
export function showString(value: StringValue): void {
  const suitable = Object.keys(VIEWS).filter((name) => VIEWS[name]?.(value) !== undefined);
  for (const input of document.querySelectorAll<HTMLInputElement>('#views input')) {
    input.disabled = !suitable.includes(input.value);
    input.parentElement?.toggleAttribute('hidden', input.disabled);
  }
  const specific = ['distinct', 'number', 'json'].find((name) => suitable.includes(name));
  showAs(specific ?? (plainText(value) === undefined ? 'hex' : 'text'), value);
}

function showAs(name: string, value: StringValue): void {
  $input(`#views input[value=${name}]`).checked = true;
  const rest = value.isCut && name !== 'bits' ? `\n… ${WRITE.bytes(value.length)} in all` : '';
  $('#value').textContent = `${VIEWS[name]?.(value)}${rest}`;
}

/** Undefined if the value needs escapes: it is not UTF-8, or has control characters other than white space. */
function plainText({ bytes, isCut }: StringValue): string | undefined {
  return bytes.some((byte) => byte < 9 || (byte > 13 && byte < 32)) ? undefined : textOf(bytes, isCut);
}

function jsonText({ bytes, isCut }: StringValue): string | undefined {
  const text = isCut ? undefined : textOf(bytes);
  if (text === undefined || !/^\s*[[{"]/.test(text)) return undefined;
  try {
    JSON.parse(text);
  } catch {
    return undefined;
  }
  return indented(text);
}

/** Pretty-prints JSON token by token, because parsing it would alter numbers. */
export function indented(json: string): string {
  let depth = 0;
  let before = '';
  let text = '';
  for (const [token] of json.matchAll(/"(?:[^"\\]|\\.)*"|[[\]{},:]|[^\s"[\]{},:]+/g)) {
    const isFirst = before === '{' || before === '[';
    const closes = token === '}' || token === ']';
    if (closes) depth--;
    if (closes ? !isFirst : isFirst || before === ',') text += `\n${'  '.repeat(Math.min(depth, 40))}`;
    text += token === ':' ? ': ' : token;
    if (token === '{' || token === '[') depth++;
    before = token;
  }
  return text;
}

function numberText({ bytes }: StringValue): string | undefined {
  const text = bytes.length > 20 ? undefined : textOf(bytes);
  if (text === undefined || !/^-?(0|[1-9]\d*)$/.test(text)) return undefined;
  const value = BigInt(text);
  const size = value < 0n ? -value : value;
  const lines = [withCommas(value), `${value < 0n ? '-' : ''}0x${size.toString(16)}, ${size.toString(2).length} bits`];
  // Unix seconds or milliseconds.
  const ms = [Number(text) * 1000, Number(text)].find((time) => time >= 1e12 && time < 1e13);
  if (ms !== undefined) lines.push(`as a time: ${new Date(ms).toISOString()}`);
  return lines.join('\n');
}

function hyperLogLogText({ distinct, bytes }: StringValue): string | undefined {
  if (distinct === undefined) return undefined;
  const form = bytes[4] === 0 ? 'dense' : 'sparse';
  return `about ${withCommas(distinct)} distinct elements\nstandard error 0.81 %\n${form} registers`;
}

function hexText({ bytes }: StringValue): string {
  const width = isNarrow() ? 8 : 16;
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += width) {
    const part = [...bytes.subarray(at, at + width)];
    const hex = part.map(hexOf).join(' ');
    const letters = part.map((byte) => (isPrintable(byte) ? String.fromCharCode(byte) : '·')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${hex.padEnd(width * 3 - 1)}  ${letters}`);
  }
  return lines.join('\n');
}

/** Bits in GETBIT order: most significant first. */
function bitsText({ bytes, setBits, length }: StringValue): string {
  const width = isNarrow() ? 4 : 8;
  const lines = [`${withCommas(setBits)} of ${withCommas(length * 8)} bits are set`];
  const shown = bytes.subarray(0, SHOWN_BITS / 8);
  for (let at = 0; at < shown.length; at += width) {
    const bits = [...shown.subarray(at, at + width)].map((byte) => byte.toString(2).padStart(8, '0')).join(' ');
    lines.push(`${String(at * 8).padStart(6)}  ${bits.replaceAll('0', '·').replaceAll('1', '■')}`);
  }
  return lines.join('\n');
}

$('#views').addEventListener('change', () => {
  const value = selection.chosen?.string;
  if (value !== undefined) showAs($input('#views :checked').value, value);
});

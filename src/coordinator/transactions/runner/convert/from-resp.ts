/** Converts a command's reply, in RESP2 or RESP3, to a Lua value. Replies come from this server and are well-formed. */

import { allocateString, LuaTable, type LuaValue, step } from '../../../lua/index.js';
import type { Reply } from '../../session/contract.js';
import { commandError, withCode } from './errors.js';
import { textAt } from './text.js';

const BULK = 0x24;
const INTEGER = 0x3a;
const STATUS = 0x2b;
const ARRAY = 0x2a;
const MINUS = 0x2d;
const CR = 0x0d;
const ZERO = 0x30;
const ELEMENT_STEPS = 6;
/** Integers of up to this many digits can be summed up without rounding. */
const EXACT_DIGITS = 15;
const OK_KEYS = ['ok'];

/** An array of about this many bytes becomes one string first, because substrings are cheaper than new strings. */
const WHOLE_BYTES = { least: 24, most: 16 * 1024 };

/** `text` has the reply from `textStart` on, or is empty. */
const cursor = { at: 0, text: '', textStart: 0 };

export function fromResp({ bytes, start, end }: Reply): LuaValue {
  const mark = bytes[start];
  if (mark === STATUS && isOk(bytes, start + 1)) return statusTable('OK');
  cursor.at = start + 1;
  if (mark === BULK) return readBulk(bytes);
  return mark === INTEGER ? readInteger(bytes) : readWhole(bytes, start, end - start);
}

function isOk(bytes: Buffer, at: number): boolean {
  return bytes[at] === 0x4f && bytes[at + 1] === 0x4b && bytes[at + 2] === CR;
}

function readWhole(bytes: Buffer, start: number, length: number): LuaValue {
  const isConverted = bytes[start] === ARRAY && length >= WHOLE_BYTES.least && length <= WHOLE_BYTES.most;
  cursor.at = start;
  cursor.textStart = start;
  if (isConverted) cursor.text = textAt(bytes, start, length);
  try {
    return readValue(bytes);
  } finally {
    cursor.text = '';
  }
}

export function isError({ bytes, start }: Reply): boolean {
  return bytes[start] === MINUS;
}

export function replyOf(resp: string): Reply {
  return { bytes: Buffer.from(resp, 'latin1'), start: 0, end: resp.length };
}

export function statusTable(text: string): LuaTable {
  return new LuaTable(undefined, OK_KEYS, [text]);
}

function readValue(bytes: Buffer): LuaValue {
  const mark = bytes[cursor.at++] as number;
  if (mark === BULK) return readBulk(bytes);
  if (mark === INTEGER) return readInteger(bytes);
  if (mark === STATUS) return statusTable(readLine(bytes));
  return mark === ARRAY ? readArray(bytes) : readOther(bytes, String.fromCharCode(mark));
}

function readInteger(bytes: Buffer): number {
  const isNegative = bytes[cursor.at] === MINUS;
  const start = isNegative ? cursor.at + 1 : cursor.at;
  let at = start;
  let value = 0;
  for (let byte = bytes[at] as number; byte > CR; byte = bytes[++at] as number) value = value * 10 + (byte - ZERO);
  cursor.at = at + 2;
  if (at - start > EXACT_DIGITS) value = Number(textAt(bytes, start, at - start));
  return isNegative ? -value : value;
}

function readLine(bytes: Buffer): string {
  const { at } = cursor;
  let end = at;
  while (bytes[end] !== CR) end++;
  cursor.at = end + 2;
  return textAt(bytes, at, end - at);
}

function readBulk(bytes: Buffer): string | false {
  const length = readInteger(bytes);
  if (length < 0) return false;
  allocateString(length);
  const { at, text, textStart } = cursor;
  cursor.at = at + length + 2;
  return text.length === 0 ? textAt(bytes, at, length) : text.substring(at - textStart, at - textStart + length);
}

function readArray(bytes: Buffer): LuaValue {
  const count = readInteger(bytes);
  if (count < 0) return false;
  step(count * ELEMENT_STEPS);
  const elements: LuaValue[] = [];
  for (let i = 0; i < count; i++) elements.push(readValue(bytes));
  return new LuaTable(elements);
}

/** Reads a map, or a set as a map of its members to true. */
function readEntries(bytes: Buffer, hasValues: boolean): LuaTable {
  const count = readInteger(bytes);
  step(count * 2 * ELEMENT_STEPS);
  const table = new LuaTable();
  for (let i = 0; i < count; i++) table.set(readValue(bytes), hasValues ? readValue(bytes) : true);
  return table;
}

function tagged(tag: string, value: LuaValue): LuaTable {
  return new LuaTable(undefined, [tag], [value]);
}

function readOther(bytes: Buffer, mark: string): LuaValue {
  switch (mark) {
    case '-':
      return commandError(withCode(readLine(bytes)));
    case '_':
      readLine(bytes);
      return undefined;
    case '#':
      return readLine(bytes) === 't';
    case ',':
      return tagged('double', Number(readLine(bytes).replace('inf', 'Infinity')));
    case '(':
      return tagged('big_number', readLine(bytes));
    case '%':
      return tagged('map', readEntries(bytes, true));
    case '~':
      return tagged('set', readEntries(bytes, false));
    case '=': {
      const text = readBulk(bytes) as string;
      return tagged(
        'verbatim_string',
        new LuaTable(undefined, ['string', 'format'], [text.slice(4), text.slice(0, 3)]),
      );
    }
    // Attributes and pushes precede the reply, and scripts do not see them.
    case '|':
      readEntries(bytes, true);
      return readValue(bytes);
    case '>':
      readArray(bytes);
      return readValue(bytes);
    default:
      throw new Error(`a reply of the unknown type '${mark}'`);
  }
}

/** The string library, with the functions that need neither patterns nor formats. */

import {
  argumentError,
  checkFunction,
  checkInt,
  checkInteger,
  checkString,
  optInteger,
} from '../../runtime/arguments.js';
import { allocateString, raise } from '../../runtime/errors.js';
import { flat } from '../../runtime/flat.js';
import { allocateList, step } from '../../runtime/meter.js';
import type { LuaResults, LuaTable, LuaValue } from '../../runtime/table.js';
import { MAX_RESULTS, NONE, tableOf } from '../../runtime/values.js';
import { beginOutput, endOutput, writeByte } from '../output.js';
import { substring } from '../text.js';
import { find, gmatch, match } from './find.js';
import { format } from './format.js';
import { gsub } from './gsub.js';

const NOT_ASCII = /[\x80-\xff]/;
const BYTECODE_HEADER = '\x1bLuaQ\0\x01\x04\x08\x04\x08\0';

export function openString(): LuaTable {
  return tableOf({
    byte,
    char,
    dump,
    find,
    format,
    gfind: gmatch,
    gmatch,
    gsub,
    len: (...args) => checkString(args, 1).length,
    lower: (...args) => changeCase(checkString(args, 1), false),
    match,
    rep,
    reverse,
    sub,
    upper: (...args) => changeCase(checkString(args, 1), true),
  });
}

/** Resolves a position that counts from the end. */
function absolute(text: string, position: number): number {
  return position < 0 ? Math.max(0, text.length + position + 1) : position;
}

function sub(...args: LuaValue[]): string {
  step(1);
  const text = checkString(args, 1);
  const first = Math.max(1, absolute(text, checkInteger(args, 2)));
  const last = Math.min(text.length, absolute(text, optInteger(args, 3, -1)));
  return first > last ? '' : substring(text, (first - 1) | 0, last | 0);
}

function byte(...args: LuaValue[]): LuaResults {
  const text = checkString(args, 1);
  const position = absolute(text, optInteger(args, 2, 1));
  const start = Math.max(0, position - 1);
  const count = Math.min(text.length, absolute(text, optInteger(args, 3, position))) - start;
  if (count === 1) return text.charCodeAt(start);
  if (count < 1) return NONE;
  if (args.length + count > MAX_RESULTS) raise('stack overflow (string slice too long)');
  step(count);
  allocateList(count);
  const bytes: LuaValue[] = [];
  for (let i = 0; i < count; i++) bytes.push(text.charCodeAt(start + i));
  return bytes;
}

function char(...args: LuaValue[]): string {
  if (args.length === 1) return String.fromCharCode(checkByte(args, 1));
  step(args.length);
  beginOutput();
  for (let position = 1; position <= args.length; position++) writeByte(checkByte(args, position));
  return endOutput();
}

function checkByte(args: LuaValue[], position: number): number {
  const value = checkInt(args, position);
  return (value & 255) === value ? value : argumentError(position, 'invalid value');
}

/** There is no bytecode. As in Redis, the result is a string that cannot be loaded. */
function dump(...args: LuaValue[]): string {
  checkFunction(args, 1);
  return BYTECODE_HEADER;
}

function rep(...args: LuaValue[]): string {
  const text = checkString(args, 1);
  const count = Math.max(0, checkInt(args, 2));
  allocateString(text.length * count);
  step(4);
  return flat(text.repeat(count));
}

function reverse(...args: LuaValue[]): string {
  const text = checkString(args, 1);
  beginOutput();
  for (let i = text.length - 1; i >= 0; i--) writeByte(text.charCodeAt(i));
  return endOutput();
}

function changeCase(text: string, toUpper: boolean): string {
  step(4 + (text.length >> 3));
  // JavaScript would change the letters of Latin-1 too.
  if (!NOT_ASCII.test(text)) {
    allocateString(text.length);
    return toUpper ? text.toUpperCase() : text.toLowerCase();
  }
  const firstLetter = (toUpper ? 'a' : 'A').charCodeAt(0);
  beginOutput();
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    writeByte(code >= firstLetter && code < firstLetter + 26 ? code ^ 32 : code);
  }
  return endOutput();
}

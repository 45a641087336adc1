/** The bit library (LuaBitOp): operations on signed 32-bit integers. */
import { checkNumber } from '../runtime/arguments.js';
import { allocateString } from '../runtime/errors.js';
import { step } from '../runtime/meter.js';
import type { LuaTable, LuaValue } from '../runtime/table.js';
import { tableOf } from '../runtime/values.js';

/** Adding 2^52 + 2^51 rounds to an integer, ties to even, and leaves it in the low bits of the double. */
const ROUNDER = 6755399441055744;
const view = new DataView(new ArrayBuffer(8));

export function openBit(): LuaTable {
  return tableOf({
    tobit: (...args) => bits(args, 1),
    bnot: (...args) => ~bits(args, 1),
    band: (...args) => (args.length === 2 ? bits(args, 1) & bits(args, 2) : fold(args, (a, b) => a & b)),
    bor: (...args) => (args.length === 2 ? bits(args, 1) | bits(args, 2) : fold(args, (a, b) => a | b)),
    bxor: (...args) => (args.length === 2 ? bits(args, 1) ^ bits(args, 2) : fold(args, (a, b) => a ^ b)),
    lshift: (...args) => bits(args, 1) << bits(args, 2),
    rshift: (...args) => (bits(args, 1) >>> bits(args, 2)) | 0,
    arshift: (...args) => bits(args, 1) >> bits(args, 2),
    rol: (...args) => rotateLeft(bits(args, 1), bits(args, 2)),
    ror: (...args) => rotateLeft(bits(args, 1), -bits(args, 2)),
    bswap: (...args) => swapBytes(bits(args, 1)),
    tohex: (...args) => toHex(bits(args, 1), args.length < 2 ? 8 : bits(args, 2)),
  });
}

function bits(args: LuaValue[], position: number): number {
  const value = checkNumber(args, position);
  if ((value | 0) === value || Number.isNaN(value)) return value | 0;
  view.setFloat64(0, value + ROUNDER);
  return view.getInt32(4);
}

function fold(args: LuaValue[], combine: (a: number, b: number) => number): number {
  step(args.length);
  let result = bits(args, 1);
  // Backwards, so that an error names the same argument as in Redis.
  for (let position = args.length; position > 1; position--) result = combine(result, bits(args, position));
  return result;
}

function rotateLeft(value: number, count: number): number {
  return (value << count) | (value >>> -count);
}

function swapBytes(value: number): number {
  view.setInt32(0, value);
  return view.getInt32(0, true);
}

/** A negative width asks for upper case. */
function toHex(value: number, width: number): string {
  step(8);
  allocateString(8);
  const digits = width < 0 ? '0123456789ABCDEF' : '0123456789abcdef';
  let text = '';
  for (let place = Math.min(Math.abs(width), 8) - 1; place >= 0; place--) text += digits[(value >> (4 * place)) & 15];
  return text;
}

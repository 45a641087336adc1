/** The struct library: C structures as strings, with the sizes and byte order of x86-64. */
import { byteAt, digitValue } from '../number/parse.js';
import { argumentError, checkNumber, checkString, optInteger } from '../runtime/arguments.js';
import { raise } from '../runtime/errors.js';
import { allocateList, step } from '../runtime/meter.js';
import type { LuaTable, LuaValue } from '../runtime/table.js';
import { MAX_RESULTS, tableOf, toNumber } from '../runtime/values.js';
import { castToUnsigned, readFloat, readInteger, writeFloat, writeInteger } from './binary.js';
import { beginOutput, endOutput, writeByte, writeRange } from './output.js';
import { search, substring } from './text.js';

const MAX_INTEGER_SIZE = 32;

type Kind = 'signed' | 'unsigned' | 'float' | 'padding' | 'bytes' | 'string' | 'control';

/** A cursor over the options of a format string. */
class Format {
  option = '';
  kind: Kind = 'control';
  size = 0;
  littleEndian = true;
  #alignment = 1;
  #at = 0;
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  /** Moves to the next option, if there is one. */
  next(): boolean {
    if (byteAt(this.#text, this.#at) === 0) return false;
    step(4);
    this.option = this.#text.charAt(this.#at++);
    this.kind = kindOf(this.option);
    this.size = this.#readSize();
    return true;
  }

  /** The padding that the current option needs at this offset. */
  gapAt(offset: number): number {
    if (this.size === 0 || this.kind === 'bytes') return 0;
    const unit = Math.min(this.size, this.#alignment);
    return (unit - (offset & (unit - 1))) & (unit - 1);
  }

  applyControl(): void {
    const { option } = this;
    if (option === '<' || option === '>') this.littleEndian = option === '<';
    else if (option === '!') {
      const unit = this.#readCount(8);
      if (unit === 0 || unit & (unit - 1)) raise(`alignment ${unit} is not a power of 2`);
      this.#alignment = unit;
    } else if (option !== ' ') argumentError(1, `invalid format option '${option}'`);
  }

  #readSize(): number {
    const { option } = this;
    if (option === 'c') return this.#readCount(1);
    if (option !== 'i' && option !== 'I') return fixedSize(option);
    const size = this.#readCount(4);
    if (size > MAX_INTEGER_SIZE) raise(`integral size ${size} is larger than limit of ${MAX_INTEGER_SIZE}`);
    return size;
  }

  #readCount(fallback: number): number {
    const start = this.#at;
    let count = 0;
    for (; ; this.#at++) {
      const digit = digitValue(byteAt(this.#text, this.#at));
      if (digit > 9) return this.#at === start ? fallback : count;
      step(1);
      count = count * 10 + digit;
      if (count > 0x7fff_ffff) raise('integral size overflow');
    }
  }
}

function kindOf(option: string): Kind {
  if (option === 'b' || option === 'h' || option === 'i' || option === 'l') return 'signed';
  if (option === 'B' || option === 'H' || option === 'I' || option === 'L' || option === 'T') return 'unsigned';
  if (option === 'f' || option === 'd') return 'float';
  if (option === 'x') return 'padding';
  if (option === 'c') return 'bytes';
  return option === 's' ? 'string' : 'control';
}

function fixedSize(option: string): number {
  if (option === 'b' || option === 'B' || option === 'x') return 1;
  if (option === 'h' || option === 'H') return 2;
  if (option === 'l' || option === 'L' || option === 'T' || option === 'd') return 8;
  return option === 'f' ? 4 : 0;
}

export function openStruct(): LuaTable {
  return tableOf({ pack, unpack, size: measure });
}

function pack(...args: LuaValue[]): string {
  const format = new Format(checkString(args, 1));
  // Redis reports the first missing argument as nil.
  args.push(undefined);
  beginOutput();
  for (let offset = 0, position = 2; format.next();) {
    const { kind, littleEndian } = format;
    let { size } = format;
    for (let gap = format.gapAt(offset); gap > 0; gap--, offset++) writeByte(0);
    if (kind === 'control') format.applyControl();
    else if (kind === 'padding') writeByte(0);
    else if (kind === 'float') writeFloat(checkNumber(args, position++), size, littleEndian);
    else if (kind === 'bytes' || kind === 'string') size = packString(format, args, position++);
    else writeInteger(castToUnsigned(checkNumber(args, position++)), size, littleEndian);
    offset += size;
  }
  return endOutput();
}

/** Returns the bytes written. */
function packString(format: Format, args: LuaValue[], position: number): number {
  const text = checkString(args, position);
  const size = format.size || text.length;
  // Redis names the next argument.
  if (text.length < size) argumentError(position + 1, 'string too short');
  writeRange(text, 0, size);
  if (format.kind === 'bytes') return size;
  writeByte(0);
  return size + 1;
}

function unpack(...args: LuaValue[]): LuaValue[] {
  const format = new Format(checkString(args, 1));
  const data = checkString(args, 2);
  let at = optInteger(args, 3, 1) - 1;
  if (at === -1) argumentError(3, 'offset must be 1 or greater');
  const values: LuaValue[] = [];
  while (format.next()) {
    const { kind, littleEndian } = format;
    let { size } = format;
    at += format.gapAt(at);
    checkBounds(data, at, size);
    if (args.length + values.length + 2 > MAX_RESULTS) raise('stack overflow (too many results)');
    if (kind === 'control') format.applyControl();
    else if (kind === 'float') values.push(readFloat(data, at, size, littleEndian));
    else if (kind === 'bytes' || kind === 'string') size = unpackString(format, data, at, values);
    else if (kind !== 'padding') values.push(readInteger(data, at, size, littleEndian, kind === 'signed'));
    at += size;
  }
  values.push(at + 1);
  allocateList(values.length);
  return values;
}

/** Adds a string to `values` and returns the bytes read. */
function unpackString(format: Format, data: string, at: number, values: LuaValue[]): number {
  if (format.kind === 'string') {
    const end = search(data, '\0', at);
    if (end < 0) raise('unfinished string in data');
    values.push(substring(data, at, end));
    return end + 1 - at;
  }
  const size = format.size || castToUnsigned(toNumber(values.pop()) ?? raise("format 'c0' needs a previous size"));
  checkBounds(data, at, size);
  values.push(substring(data, at, at + size));
  return size;
}

function checkBounds(data: string, at: number, size: number): void {
  if (at < 0 || size < 0 || at + size > data.length) argumentError(2, 'data string too short');
}

function measure(...args: LuaValue[]): number {
  const format = new Format(checkString(args, 1));
  let size = 0;
  while (format.next()) {
    if (format.kind === 'string') argumentError(1, "option 's' has no fixed size");
    if (format.kind === 'bytes' && format.size === 0) argumentError(1, "option 'c0' has no fixed size");
    // Redis ignores unknown letters and digits here.
    if (digitValue(format.option.charCodeAt(0)) > 35) format.applyControl();
    size += format.gapAt(size) + format.size;
  }
  return size;
}

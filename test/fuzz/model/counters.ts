import { readTime } from './options.js';
import { fitsI64, parseInteger, textOf } from './parse.js';
import { array, bulk, type Expected, error, integer, NOT_INTEGER } from './reply.js';
import { key, type Rules } from './rule.js';
import type { Model } from './state.js';

function add(model: Model, name: string, by: bigint): Expected {
  const entry = model.getString(name);
  const before = entry === undefined ? 0n : parseInteger(entry.value);
  if (before === undefined) return NOT_INTEGER;
  const after = before + by;
  if (!fitsI64(after)) return error('ERR increment or decrement would overflow');
  model.edit(name, Buffer.from(String(after)), false);
  return integer(after);
}

/** Numbers that are exact in every floating-point format: integers and quarters. */
const EXACT = /^-?\d{1,12}(\.(25|5|75))?$/;

/** Whether the model can predict INCRBYFLOAT on this number. Other numbers are not tested. */
export function isExact(value: Uint8Array): boolean {
  const text = textOf(value);
  return EXACT.test(text) && !/^-?0\d/.test(text) && !/^-0$/.test(text);
}

/** Whether a string is definitely not a number. */
export function isNoNumber(value: Uint8Array): boolean {
  return value.length > 0 && /^[g-hj-mo-z:]/.test(textOf(value));
}

/** The options are well formed, and floats are exact. Floats are counted in quarters. */
function increx(model: Model, args: readonly Buffer[]): Expected {
  const words = args.slice(1).map((arg) => textOf(arg).toUpperCase());
  const operand = (word: string) => (words.includes(word) ? args[words.indexOf(word) + 2] : undefined);
  const isFloat = words.includes('BYFLOAT');
  const parse = (arg?: Buffer) => arg && (isFloat ? BigInt(4 * Number(arg)) : parseInteger(arg));
  const print = (n: bigint) => String(isFloat ? Number(n) / 4 : n);
  const float = (text: string) => (model.protocol === 3 ? Buffer.from(`,${text}\r\n`) : bulk(text));
  const reply = (...numbers: bigint[]) => array(numbers.map((n) => (isFloat ? float(print(n)) : integer(n))));

  const lower = parse(operand('LBOUND')) ?? -(2n ** 63n);
  const upper = parse(operand('UBOUND')) ?? 2n ** 63n - 1n;
  if (lower > upper) return error("ERR LBOUND can't be greater than UBOUND");
  const unit = words.find((word) => /^[EP]X/.test(word));
  const time = unit === undefined ? undefined : readTime(unit, operand(unit) as Buffer, model.now, 'increx');
  if (Buffer.isBuffer(time)) return time;
  const entry = model.getString(key(args));
  const old = entry === undefined ? 0n : parse(entry.value);
  if (old === undefined) return NOT_INTEGER;
  const sum = old + (parse(operand(isFloat ? 'BYFLOAT' : 'BYINT')) ?? 1n);
  const result = sum < lower ? lower : sum > upper ? upper : sum;
  if (result !== sum && !words.includes('SATURATE')) return reply(old, 0n);
  if (!fitsI64(result - old)) return error('ERR applied increment would overflow');
  const expiry = words.includes('ENX') ? (entry?.expiry ?? time) : (time ?? entry?.expiry);
  model.put(key(args), Buffer.from(print(result)), words.includes('PERSIST') ? {} : { expiry });
  return reply(result, result - old);
}

export const COUNTERS: Rules = {
  increx,
  incr: (model, args) => add(model, key(args), 1n),
  decr: (model, args) => add(model, key(args), -1n),
  incrby: (model, args) => {
    const by = parseInteger(args[1] as Buffer);
    return by === undefined ? NOT_INTEGER : add(model, key(args), by);
  },
  decrby: (model, args) => {
    const by = parseInteger(args[1] as Buffer);
    if (by === undefined) return NOT_INTEGER;
    if (!fitsI64(-by)) return error('ERR decrement would overflow');
    return add(model, key(args), -by);
  },
  incrbyfloat: (model, args) => {
    const entry = model.getString(key(args));
    if (entry !== undefined && isNoNumber(entry.value)) return error('ERR value is not a valid float');
    if (isNoNumber(args[1] as Buffer)) return error('ERR value is not a valid float');
    const sum = Number(textOf(entry?.value ?? Buffer.from('0'))) + Number(textOf(args[1] as Buffer));
    const text = Buffer.from(String(sum));
    model.edit(key(args), text, false);
    return bulk(text);
  },
};

/** math.random with Redis's generator, POSIX's lrand48: x = (0x5deece66d * x + 11) mod 2^48. */
import { argumentError, checkInt } from '../runtime/arguments.js';
import { raise } from '../runtime/errors.js';
import { step } from '../runtime/meter.js';
import { state } from '../runtime/state.js';
import type { LuaResults, LuaValue } from '../runtime/table.js';
import { NONE } from '../runtime/values.js';
import { libraryHost } from './host.js';

const HALF = 0x100_0000;
const FACTOR_HIGH = 0x5de;
const FACTOR_LOW = 0xece66d;
const RANGE = 0x7fff_ffff;

/** x in halves of 24 bits, whose products are exact, and the run that seeded it. */
const generator = { high: 0, low: 0, run: -1 };

export function random(...args: LuaValue[]): number {
  step(2);
  const fraction = (next() % RANGE) / RANGE;
  if (args.length === 0) return fraction;
  if (args.length > 2) raise('wrong number of arguments');
  const least = args.length === 2 ? checkInt(args, 1) : 1;
  const most = checkInt(args, args.length);
  if (least > most) argumentError(args.length, 'interval is empty');
  return Math.floor(fraction * ((most - least + 1) | 0)) + least;
}

export function randomseed(...args: LuaValue[]): LuaResults {
  seed(checkInt(args, 1));
  return NONE;
}

function seed(value: number): void {
  generator.high = value >>> 8;
  generator.low = ((value & 255) << 16) | 0x330e;
  generator.run = state.run;
}

/** The top 31 bits of the next x. */
function next(): number {
  if (generator.run !== state.run) seed(libraryHost.seed);
  const { high, low } = generator;
  const product = low * FACTOR_LOW + 11;
  generator.low = product & (HALF - 1);
  generator.high = (Math.floor(product / HALF) + high * FACTOR_LOW + low * FACTOR_HIGH) & (HALF - 1);
  return (generator.high << 7) | (generator.low >> 17);
}

/** The math library. It takes from `Math` only what IEEE 754 defines exactly. */
import { cosh, exp, log, log10, pow, sinh, tanh } from '../number/exponential.js';
import { binaryExponent, scaleByTwo } from '../number/powers.js';
import { acos, asin, atan, atan2, cos, sin, tan } from '../number/trigonometry.js';
import { checkInt, checkNumber } from '../runtime/arguments.js';
import { step } from '../runtime/meter.js';
import type { LuaFunction, LuaTable, LuaValue } from '../runtime/table.js';
import { tableOf } from '../runtime/values.js';
import { random, randomseed } from './random.js';

const RADIANS_PER_DEGREE = Math.PI / 180;
const SERIES_STEPS = 25;

export function openMath(): LuaTable {
  const fmod = binary((x, y) => x % y, 2);
  return tableOf({
    abs: (...args) => Math.abs(checkNumber(args, 1)),
    acos: unary(acos),
    asin: unary(asin),
    atan: unary(atan),
    atan2: binary(atan2, SERIES_STEPS),
    ceil: (...args) => Math.ceil(checkNumber(args, 1)),
    cos: unary(cos),
    cosh: unary(cosh),
    deg: (...args) => checkNumber(args, 1) / RADIANS_PER_DEGREE,
    exp: unary(exp),
    floor: (...args) => Math.floor(checkNumber(args, 1)),
    fmod,
    frexp,
    huge: Infinity,
    ldexp,
    log: unary(log),
    log10: unary(log10),
    max,
    min,
    mod: fmod,
    modf,
    pi: Math.PI,
    pow: binary(pow, SERIES_STEPS),
    rad: (...args) => checkNumber(args, 1) * RADIANS_PER_DEGREE,
    random,
    randomseed,
    sin: unary(sin),
    sinh: unary(sinh),
    sqrt: (...args) => Math.sqrt(checkNumber(args, 1)),
    tan: unary(tan),
    tanh: unary(tanh),
  });
}

function unary(compute: (x: number) => number): LuaFunction {
  return (...args) => {
    step(SERIES_STEPS);
    return compute(checkNumber(args, 1));
  };
}

/** Checks the second argument first, as Redis does when GCC has compiled it. */
function binary(compute: (x: number, y: number) => number, steps: number): LuaFunction {
  return (...args) => {
    step(steps);
    const y = checkNumber(args, 2);
    return compute(checkNumber(args, 1), y);
  };
}

function ldexp(...args: LuaValue[]): number {
  const exponent = checkInt(args, 2);
  return scaleByTwo(checkNumber(args, 1), exponent);
}

function frexp(...args: LuaValue[]): LuaValue[] {
  const x = checkNumber(args, 1);
  const exponent = x === 0 || !Number.isFinite(x) ? 0 : binaryExponent(x) + 1;
  return [scaleByTwo(x, -exponent), exponent];
}

function modf(...args: LuaValue[]): LuaValue[] {
  const x = checkNumber(args, 1);
  const whole = Math.trunc(x);
  return [whole, whole === x ? 0 * Math.sign(x) : x - whole];
}

function max(...args: LuaValue[]): number {
  step(args.length >> 1);
  let best = checkNumber(args, 1);
  for (let position = 2; position <= args.length; position++) {
    const x = checkNumber(args, position);
    if (x > best) best = x;
  }
  return best;
}

function min(...args: LuaValue[]): number {
  step(args.length >> 1);
  let best = checkNumber(args, 1);
  for (let position = 2; position <= args.length; position++) {
    const x = checkNumber(args, position);
    if (x < best) best = x;
  }
  return best;
}

/** Turns test cases into a program that prints their outcomes alike in any Lua. A case is a one-line function body. */
import { Random } from '../../random.js';

export type Generator = (random: Random) => string;

/** Sorts the entries of tables, whose order is not defined. */
const DRIVER = String.raw`
local function show(v)
  if type(v) == 'number' then return v ~= v and 'nan' or string.format('%.17g', v) end
  if type(v) == 'string' then
    return "'" .. v:gsub('[^ -[%]^-~]', function(c) return ('\\%03d'):format(c:byte()) end) .. "'"
  end
  if type(v) ~= 'table' then return type(v) == 'boolean' and tostring(v) or type(v) end
  local entries = {}
  for key, value in pairs(v) do entries[#entries + 1] = show(key) .. '=' .. show(value) end
  table.sort(entries)
  return '{' .. table.concat(entries, ',') .. '}'
end
local function outcome(ok, ...)
  local shown = {not ok and 'error' or nil}
  for i = 1, select('#', ...) do shown[#shown + 1] = show((select(i, ...))) end
  return table.concat(shown, ' ')
end
for i, case in ipairs(cases) do cases[i] = outcome(pcall(case)) end
return table.concat(cases, '\n')`;

/** The program returns one string, with a line for each case. */
export function programOf(cases: readonly string[]): string {
  return `local cases = {${cases.map((body) => `function() ${body} end`).join(', ')}}${DRIVER}`;
}

export function generate(generator: Generator, seed: number, count: number): string[] {
  const random = new Random(seed);
  return Array.from({ length: count }, () => generator(random));
}

/** Up to `most` pieces. */
export function some(random: Random, most: number, piece: Generator | readonly string[], separator = ''): string {
  const next = (): string => (typeof piece === 'function' ? piece(random) : random.pick(piece));
  return Array.from({ length: random.between(0, most) }, next).join(separator);
}

export function quote(text: string): string {
  return `'${text.replace(/[^ -~]|['\\]/g, (char) => `\\${`${char.charCodeAt(0)}`.padStart(3, '0')}`)}'`;
}

export function words(list: string): string[] {
  return list.trim().split(/\s+/);
}

/** Now and then an argument has another type, or is missing. */
export function callOf(random: Random, name: string, ...args: (string | number)[]): string {
  if (random.chance(0.08)) args[random.below(args.length + 1)] = random.pick(words("nil true {} 'x' '2' 3 1.5 type"));
  if (random.chance(0.04)) args.length = random.below(args.length);
  return `${name}(${args.join(', ')})`;
}

/** A numeral: often a tie for rounding, or close to a power of two or ten. */
export function numeral(random: Random): string {
  const size = random.pick([
    () => random.between(1, 300),
    () => random.between(1, 99_999) / (1 << random.below(24)),
    () => Number((1n << BigInt(random.pick([5, 7, 8, 15, 16, 31, 32, 53, 63, 64]))) + BigInt(random.between(-1, 1))),
    () => `${random.below(1000)}5e${random.between(-9, 18)}`,
    () => `${'9'.repeat(random.between(1, 16))}${random.below(10)}e${random.between(-22, 2)}`,
    () => `${random.word()}${random.below(1e5)}.5`,
    () => `${random.word()}.${random.word()}e${random.between(-15, 8)}`,
    () => `${random.word()}.${random.word()}e${random.between(-328, 300)}`,
  ])();
  return `${random.chance(0.3) ? '-' : ''}${size}`;
}

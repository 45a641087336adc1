/** Numeric value types: integers, file modes and memory sizes. */
import { formatMemory, parseMemory } from '../text/memory-text.js';
import { type OptionType, oneWord, ParseFailure } from './type.js';

/** The limits of C's integer types, as Redis uses them. LONG_MAX is capped at the largest safe integer. */
export const INT_MIN = -(2 ** 31);
export const INT_MAX = 2 ** 31 - 1;
export const UINT_MAX = 2 ** 32 - 1;
export const LONG_MAX = Number.MAX_SAFE_INTEGER;

/** An integer without a plus sign, decimal point or leading zeros, as Redis requires. */
export function integer(min: number, max: number): OptionType<number> {
  return oneWord({
    kind: 'integer',
    range: [min, max],
    placeholder: '<n>',
    expects: max === LONG_MAX ? `an integer of at least ${min}` : `an integer between ${min} and ${max}`,
    read: (word) =>
      /^(0|-?[1-9]\d*)$/.test(word)
        ? within(min, max, unlimited(word) ?? Number(word))
        : new ParseFailure("argument couldn't be parsed into an integer"),
    format: String,
  });
}

/** A file mode. The value is the number; it is written in octal. */
export function octal(min: number, max: number): OptionType<number> {
  return oneWord({
    kind: 'octal',
    placeholder: '<mode>',
    expects: `an octal number between ${min.toString(8)} and ${max.toString(8)}`,
    read: (word) =>
      /^[0-7]+$/.test(word)
        ? within(min, max, Number.parseInt(word, 8), 8)
        : new ParseFailure("argument couldn't be parsed as an octal number"),
    format: (value) => value.toString(8),
  });
}

/** An amount of memory in bytes. */
export function memory(min: number, max = LONG_MAX): OptionType<number> {
  const atLeast = min > 0 ? ` of at least ${formatMemory(min)}` : '';
  return oneWord({
    kind: 'memory',
    range: [min, max],
    placeholder: '<size>',
    expects: `a size such as 512mb or 1gb${atLeast}`,
    read: (word) => {
      // As in Redis, the empty string means 0.
      const bytes = word === '' ? 0 : (parseMemory(word) ?? unlimited(word));
      return bytes === undefined ? new ParseFailure('argument must be a memory value') : within(min, max, bytes);
    },
    format: String,
    lines: (value) => [formatMemory(value)],
  });
}

/** A memory size, or a percentage of the total. */
export type MemoryOrPercent = { readonly bytes: number } | { readonly percent: number };

export function memoryOrPercent(): OptionType<MemoryOrPercent> {
  const written = (value: MemoryOrPercent, bytes: (n: number) => string) =>
    'percent' in value ? `${value.percent}%` : bytes(value.bytes);
  return oneWord<MemoryOrPercent>({
    kind: 'memory-or-percent',
    placeholder: '<size|%>',
    expects: 'a size such as 512mb, or a share such as 5%',
    read: readMemoryOrPercent,
    format: (value) => written(value, String),
    lines: (value) => [written(value, formatMemory)],
  });
}

function readMemoryOrPercent(text: string): MemoryOrPercent | ParseFailure {
  const bytes = parseMemory(text);
  if (bytes !== undefined) return { bytes };
  if (!/^(0|[1-9]\d*)%$/.test(text)) return new ParseFailure('argument must be a memory or percent value');
  const percent = Number(text.slice(0, -1));
  return percent <= 100 ? { percent } : new ParseFailure('percentage argument must be less or equal to 100');
}

/** Maps the 64-bit maxima, which mean "no limit" but are not safe integers, to LONG_MAX. */
function unlimited(word: string): number | undefined {
  return word === '9223372036854775807' || word === '18446744073709551615' ? LONG_MAX : undefined;
}

/** Clamps values to the range instead of rejecting them, as Redis does for some options. */
export function clamped(least: number, greatest: number, type: OptionType<number>): OptionType<number> {
  return { ...type, combine: (_current, parsed) => Math.min(Math.max(parsed, least), greatest) };
}

/** Checks the range. `radix` is used to print it in the error. */
function within(min: number, max: number, value: number, radix = 10): number | ParseFailure {
  if (value >= min && value <= max) return value;
  return new ParseFailure(`argument must be between ${min.toString(radix)} and ${max.toString(radix)} inclusive`);
}

/** Also accepts `all`, which is read as that number. */
export function orAll(all: number, type: OptionType<number>): OptionType<number> {
  const format = (value: number): string => (value === all ? 'all' : type.format(value));
  return {
    ...type,
    placeholder: '<n|all>',
    expects: `${type.expects}, or all`,
    parse: (words) => (words.join(' ').toLowerCase() === 'all' ? { ok: true, value: all } : type.parse(words)),
    format,
    lines: (value) => [format(value)],
  };
}

/** Also accepts `auto`, which is read as 0. */
export function orAuto(type: OptionType<number>): OptionType<number> {
  return {
    ...type,
    placeholder: '<n|auto>',
    parse: (words) => (words.join(' ').toLowerCase() === 'auto' ? { ok: true, value: 0 } : type.parse(words)),
    lines: (value) => (value === 0 ? ['auto'] : type.lines(value)),
  };
}

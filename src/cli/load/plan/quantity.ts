/** Parses quantities with units: counts and rates (`50k`), durations (`500ms`), sizes (`1kb`). */
import { formatMemory, parseMemory } from '../../../config/text/memory-text.js';
import { UsageError } from '../../shared/usage-error.js';

const MULTIPLES: ReadonlyMap<string, number> = new Map([
  ['', 1],
  ['k', 1e3],
  ['m', 1e6],
  ['g', 1e9],
]);

/** In microseconds, so that all factors are exact integers. */
const TIME_UNITS: ReadonlyMap<string, number> = new Map([
  ['us', 1],
  ['ms', 1e3],
  ['s', 1e6],
  ['m', 60e6],
  ['h', 3600e6],
]);

/** An integer with an optional suffix: `100000`, `100k`, `1.5m`. */
export function readCount(text: string, least: number, most: number): number {
  const value = scaled(text);
  if (value === undefined || !Number.isInteger(value) || value < least || value > most) {
    throw new UsageError(`expected a whole number from ${least} to ${most}`);
  }
  return value;
}

/** Requests per second: `5000`, `50k`, `0.5`, `50k/s`. */
export function readRate(text: string, least = Number.MIN_VALUE): number {
  const value = scaled(text.replace(/\/s$/, ''));
  if (value === undefined || value < least || value > MAX_RATE) {
    throw new UsageError('expected requests a second, such as 500, 50k or 1.5m');
  }
  return value;
}

const MAX_RATE = 100e6;

/** Returns seconds, which is also the default unit. */
export function readDuration(text: string, least: number, most: number): number {
  const micros = microseconds(text, 's');
  const seconds = micros === undefined ? undefined : micros / 1e6;
  if (seconds === undefined || seconds < least || seconds > most) {
    const range = `from ${formatDuration(least)} to ${formatDuration(most)}`;
    throw new UsageError(`expected a duration such as 500ms, 10s or 2m, ${range}`);
  }
  return seconds;
}

/** Parses a duration such as `2ms`. Returns undefined if it is invalid, or lacks a unit and there is no default. */
export function microseconds(text: string, defaultUnit?: string): number | undefined {
  const [, digits, unit = defaultUnit] = /^(\d+(?:\.\d+)?)(us|ms|s|m|h)?$/.exec(text) ?? [];
  const factor = unit === undefined ? undefined : TIME_UNITS.get(unit);
  return digits === undefined || factor === undefined ? undefined : Number(digits) * factor;
}

export function formatDuration(seconds: number): string {
  if (seconds === 0) return '0s';
  for (const [unit, factor] of [...TIME_UNITS].reverse()) {
    const count = (seconds * 1e6) / factor;
    if (Number.isInteger(count)) return `${count}${unit}`;
  }
  return `${seconds}s`;
}

/** `64`, `1k` (1000), `1kb` (1024). */
export function readBytes(text: string, least: number, most: number): number {
  const bytes = parseMemory(text);
  if (bytes === undefined || bytes < least || bytes > most) {
    throw new UsageError(`expected bytes such as 64 or 1kb, from ${least} to ${formatMemory(most)}`);
  }
  return bytes;
}

/** A fraction in (0, 1], such as `0.2`. */
export function readShare(text: string): number {
  const value = readDecimal(text);
  if (value === undefined || value === 0 || value > 1) throw new UsageError('expected a share such as 0.2, at most 1');
  return value;
}

/** A non-negative weight within a mix. */
export function readWeight(text: string): number {
  const value = readDecimal(text);
  if (value === undefined || value > MAX_WEIGHT) throw new UsageError('expected a weight, such as 70');
  return value;
}

const MAX_WEIGHT = 1e9;

/** A non-negative decimal without exponent, or undefined if invalid. */
export function readDecimal(text: string): number | undefined {
  return /^\d+(\.\d+)?$/.test(text) ? Number(text) : undefined;
}

/** A decimal with an optional `k`, `m` or `g`, or undefined if invalid. */
export function scaled(text: string): number | undefined {
  const [, digits, unit] = /^(\d+(?:\.\d+)?)([kmg]?)$/i.exec(text) ?? [];
  if (digits === undefined || unit === undefined) return undefined;
  // Round off floating-point error: 1.1k is 1100, not 1100.0000000000001.
  return Number((Number(digits) * (MULTIPLES.get(unit.toLowerCase()) ?? 1)).toPrecision(15));
}

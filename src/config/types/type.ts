/**
 * The interface of a value type: how an option is parsed and formatted. Every value goes through `parse`, whether it
 * comes from a flag, a file, the environment, CONFIG SET or a program.
 */
import { quoteIfNeeded } from '../text/words.js';

/** A value, or Redis's error text. */
export type Parsed<P> = { readonly ok: true; readonly value: P } | { readonly ok: false; readonly reason: string };

/** `T` is the value and `P` the result of parsing one line. They differ only if a line sets part of the value. */
export interface OptionType<T, P = T> {
  readonly kind: string;
  /** Whether it takes several words. If so, a single word with spaces is split. */
  readonly manyWords: boolean;
  /** Whether lines add up, until one with an empty string clears the value. */
  readonly addsUp?: boolean;
  /** For --help. */
  readonly placeholder: string;
  /** Minimum and maximum of a numeric type. */
  readonly range?: readonly [least: number, greatest: number];
  /** Ends the sentence `expected ...`. */
  readonly expects: string;
  parse(words: readonly string[]): Parsed<P>;
  /** Merges a parsed line into the value. `again`: an earlier assignment at startup has already set the option. */
  combine(current: T, parsed: P, again: boolean): T;
  /** Formats the value for CONFIG GET, in a form that CONFIG SET accepts. */
  format(value: T): string;
  /** The value as redis.conf lines, without the option's name. Empty if it is expressed by omitting the option. */
  lines(value: T): readonly string[];
}

export const WRONG_NUMBER = 'wrong number of arguments';

interface Traits<T> {
  readonly kind: string;
  readonly placeholder: string;
  readonly range?: readonly [least: number, greatest: number];
  readonly expects: string;
  format(value: T): string;
  lines?(value: T): readonly string[];
}

/** A type whose value is one word. */
export function oneWord<T>(traits: Traits<T> & { read(word: string): T | ParseFailure }): OptionType<T> {
  return {
    ...traits,
    manyWords: false,
    parse: ([word, ...more]) =>
      word === undefined || more.length > 0 ? { ok: false, reason: WRONG_NUMBER } : parsedOf(traits.read(word)),
    combine: (_current, parsed) => parsed,
    lines: traits.lines ?? ((value) => [quoteIfNeeded(traits.format(value))]),
  };
}

/** A type whose value is any number of words. */
export function manyWords<T, P = T>(
  traits: Traits<T> & {
    read(words: readonly string[]): P | ParseFailure;
    combine: OptionType<T, P>['combine'];
    readonly addsUp?: boolean;
  },
): OptionType<T, P> {
  return {
    ...traits,
    manyWords: true,
    parse: (words) => parsedOf(traits.read(words)),
    lines: traits.lines ?? ((value) => [traits.format(value) || '""']),
  };
}

/** The last line wins: the usual way to combine. */
export function replace<T>(_current: T, parsed: T): T {
  return parsed;
}

/** Returned by `read` for invalid input. */
export class ParseFailure {
  readonly reason: string;
  constructor(reason: string) {
    this.reason = reason;
  }
}

function parsedOf<P>(result: P | ParseFailure): Parsed<P> {
  return result instanceof ParseFailure ? { ok: false, reason: result.reason } : { ok: true, value: result };
}

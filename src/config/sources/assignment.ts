/** An assignment: an option, its unparsed words and their source. Every configuration source yields a list of these. */
import { ConfigError } from '../error.js';
import { type NamedOption, namesOf, OPTION_LIST, type OptionName } from '../options/table.js';
import { nearest } from '../text/nearest.js';
import { quoteWord, splitWords } from '../text/words.js';
import { type Parsed, WRONG_NUMBER } from '../types/type.js';

/** Where an assignment came from, for error messages. */
export type Origin =
  | { readonly kind: 'flag' }
  | { readonly kind: 'environment'; readonly variable: string }
  | { readonly kind: 'file'; readonly path: string; readonly line: number }
  | { readonly kind: 'program' };

export interface Assignment {
  readonly option: NamedOption;
  /** The name as it was given, which may be an alias. */
  readonly name: string;
  readonly words: readonly string[];
  readonly origin: Origin;
}

/** Parses the assignment's words. Throws a `ConfigError` if they are invalid. */
export function readAssignment({ option, name, words, origin }: Assignment): unknown {
  const parsed = parseWords(option, words);
  if (parsed.ok) return parsed.value;
  const shown = option.secret ? '...' : undefined;
  const text =
    parsed.reason === WRONG_NUMBER
      ? `'${[name, ...words.map((word) => shown ?? quoteWord(word))].join(' ')}': ${WRONG_NUMBER}`
      : `invalid value '${shown ?? words.join(' ')}' for ${labelOf(name, origin)}: expected ${option.type.expects}`;
  throw new ConfigError('INVALID_VALUE', locationPrefix(origin) + text);
}

/** As in redis.conf, a single word with spaces is split if the option takes several words. */
function parseWords(option: NamedOption, words: readonly string[]): Parsed<unknown> {
  const [only] = words;
  if (!option.type.manyWords || words.length !== 1 || only === undefined || only === '')
    return option.type.parse(words);
  const split = splitWords(only);
  return split === undefined ? { ok: false, reason: 'unbalanced quotes' } : option.type.parse(split);
}

/** `--port`, `RINGSHARD_PORT` or `port`. */
export function labelOf(name: string, origin: Origin): string {
  if (origin.kind === 'flag') return `--${name}`;
  return origin.kind === 'environment' ? origin.variable : name;
}

/** Message prefix: `redis.conf:12: ` for an assignment from a file, otherwise ''. */
export function locationPrefix(origin: Origin): string {
  return origin.kind === 'file' ? `${origin.path}:${origin.line}: ` : '';
}

/** ` (did you mean --port?)`, or '' if no option has a similar name. */
export function suggestion(name: string, show: (name: string) => string): string {
  const near = nearest(name.toLowerCase(), OPTION_LIST.flatMap(namesOf));
  return near === undefined ? '' : ` (did you mean ${show(near)}?)`;
}

/** The assignment that decides an option's value. */
export function lastOf(name: OptionName, assignments: readonly Assignment[]): Assignment | undefined {
  return assignments.findLast(({ option }) => option.name === name);
}

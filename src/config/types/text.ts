/** Value types for booleans, enums, flags and strings. */
import { manyWords, type OptionType, oneWord, ParseFailure, replace } from './type.js';

/** `yes` or `no`. */
export function boolean(): OptionType<boolean> {
  return oneWord({
    kind: 'boolean',
    placeholder: '<yes|no>',
    expects: 'yes or no',
    read: (word) => {
      const text = word.toLowerCase();
      return text === 'yes' || text === 'no' ? text === 'yes' : new ParseFailure("argument must be 'yes' or 'no'");
    },
    format: (value) => (value ? 'yes' : 'no'),
  });
}

/** One of `values`, ignoring case. */
export function oneOf<const V extends readonly [string, ...string[]]>(...values: V): OptionType<V[number]> {
  return oneWord<V[number]>({
    kind: 'enum',
    placeholder: values.length <= 3 ? `<${values.join('|')}>` : '<name>',
    expects: `one of ${values.join(', ')}`,
    read: (word) => values.find((value) => value === word.toLowerCase()) ?? new ParseFailure(notOneOf(values)),
    format: (value) => value,
  });
}

/** A subset of `values`, normalised to their order. The first value means the empty set. */
export function anyOf<const V extends readonly [string, ...string[]]>(...values: V): OptionType<readonly V[number][]> {
  const none = values[0];
  return manyWords<readonly V[number][]>({
    kind: 'flags',
    placeholder: '<names>',
    expects: `some of ${values.join(', ')}`,
    read: (words) => {
      const names = words.map((word) => word.toLowerCase());
      const known = names.length > 0 && names.every((name) => values.includes(name));
      if (!known) return new ParseFailure(notOneOf(values));
      return values.filter((value) => value !== none && names.includes(value));
    },
    combine: replace,
    format: (value) => value.join(' ') || none,
  });
}

/** A string. If it must match `pattern`, `expects` describes the pattern for error messages. */
export function text(pattern?: RegExp, expects = 'a text', placeholder = '<text>'): OptionType<string> {
  return oneWord({
    kind: 'string',
    placeholder,
    expects,
    read: (word) => (pattern?.test(word) === false ? new ParseFailure(`argument must be ${expects}`) : word),
    format: (value) => value,
  });
}

/** A file name without a directory. `reason` is Redis's error text for a path. */
export function fileName(reason: string): OptionType<string> {
  return oneWord({
    kind: 'string',
    placeholder: '<name>',
    expects: 'a file name without a folder',
    read: (word) => (/[/\\]/.test(word) ? new ParseFailure(reason) : word),
    format: (value) => value,
  });
}

function notOneOf(values: readonly string[]): string {
  return `argument(s) must be one of the following: ${values.join(', ')}`;
}

/** The value type of repeatable directives such as `user` and `rename-command`. */
import { quoteIfNeeded, splitWords } from '../text/words.js';
import { type OptionType, type Parsed, WRONG_NUMBER } from './type.js';

/** The words after the option's name. */
export type WordLine = readonly string[];

interface Traits {
  readonly kind: string;
  readonly placeholder: string;
  readonly expects: string;
  /** Minimum and maximum number of words per line. */
  readonly words: readonly [least: number, most: number];
}

/** Lines of uninterpreted words, which accumulate. A single string may contain several lines. */
export function wordLines({ words: [least, most], ...traits }: Traits): OptionType<readonly WordLine[]> {
  const parseLines = (lines: readonly WordLine[]): Parsed<readonly WordLine[]> =>
    lines.some(({ length }) => length < least || length > most)
      ? { ok: false, reason: WRONG_NUMBER }
      : { ok: true, value: lines };
  return {
    ...traits,
    manyWords: false,
    parse: (words) => {
      if (words.length !== 1) return parseLines([words]);
      const lines = linesOf(words[0] as string);
      return lines === undefined ? { ok: false, reason: 'unbalanced quotes' } : parseLines(lines);
    },
    combine: (current, parsed, again) => (again ? [...current, ...parsed] : parsed),
    format: (value) => value.map(textOf).join('\n'),
    lines: (value) => value.map(textOf),
  };
}

function textOf(line: WordLine): string {
  return line.map(quoteIfNeeded).join(' ');
}

/** Returns undefined if quotes are unbalanced. */
function linesOf(text: string): readonly WordLine[] | undefined {
  const lines = text.split('\n').map(splitWords);
  return lines.includes(undefined) ? undefined : (lines as WordLine[]).filter(({ length }) => length > 0);
}

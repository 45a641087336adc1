/** Value types used only by accepted options, which have no effect. */
import { quoteIfNeeded } from '../text/words.js';
import { manyWords, type OptionType, ParseFailure, replace, WRONG_NUMBER } from './type.js';

/** Adjustments of the out-of-memory score: of a master, of a replica and of a child process. */
export function oomScores(): OptionType<readonly number[]> {
  return manyWords<readonly number[]>({
    kind: 'oom-scores',
    placeholder: '<n n n>',
    expects: 'three integers between -2000 and 2000',
    read: readScores,
    combine: replace,
    format: (value) => value.join(' '),
  });
}

function readScores(words: readonly string[]): readonly number[] | ParseFailure {
  if (words.length !== 3) return new ParseFailure(WRONG_NUMBER);
  const scores = words.map((word) => (/^-?\d{1,4}$/.test(word) ? Number(word) : Number.NaN));
  if (scores.every((score) => Math.abs(score) <= 2000)) return scores;
  return new ParseFailure('Invalid oom-score-adj-values, elements must be between -2000 and 2000.');
}

/** A host and a port. Both '' and `no one` mean none. */
export function hostAndPort(): OptionType<string> {
  return manyWords<string>({
    kind: 'host-and-port',
    placeholder: '<host port>',
    expects: 'a host and a port, or: no one',
    read: readHostAndPort,
    combine: replace,
    format: (value) => value,
    lines: (value) => (value === '' ? [] : [value]),
  });
}

function readHostAndPort(words: readonly string[]): string | ParseFailure {
  const [host = '', port, ...more] = words;
  if (host === '' && port === undefined) return '';
  if (port === undefined || more.length > 0) return new ParseFailure(WRONG_NUMBER);
  if (/^no$/i.test(host) && /^one$/i.test(port)) return '';
  return /^\d+$/.test(port) && Number(port) <= 65535
    ? `${host} ${Number(port)}`
    : new ParseFailure('Invalid master port');
}

/** Accepts any words, for options whose value is never used. */
export function anyWords(): OptionType<string> {
  return manyWords<string>({
    kind: 'any',
    placeholder: '<words>',
    expects: 'any words',
    read: (words) =>
      words
        .filter((word) => word !== '')
        .map(quoteIfNeeded)
        .join(' '),
    combine: replace,
    format: (value) => value,
  });
}

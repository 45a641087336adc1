/** The value type of options that give some databases a value each. */
import { DATABASES_MAX } from '../../engine/layout/placement.js';
import { manyWords, type OptionType, ParseFailure } from './type.js';

/** The keys are database numbers. */
export type ByDatabase<T> = Readonly<Record<number, T>>;

/** Pairs of a database and a value of the type `each`. Lines accumulate; an empty string removes all pairs. */
export function byDatabase<T>(each: OptionType<T>): OptionType<ByDatabase<T>> {
  const pairs = (value: ByDatabase<T>, write: (one: T) => string | undefined): string[] =>
    Object.entries(value).map(([database, one]) => `${database} ${write(one)}`);
  return manyWords<ByDatabase<T>>({
    kind: 'by-database',
    placeholder: `<db ${each.placeholder.slice(1)}`,
    expects: `pairs of a database number and ${each.expects}`,
    read: (words) => readPairs(words, each),
    addsUp: true,
    combine: (current, parsed, again) => (again && !isEmpty(parsed) ? { ...current, ...parsed } : parsed),
    format: (value) => pairs(value, each.format).join(' '),
    lines: (value) => (isEmpty(value) ? ['""'] : pairs(value, (one) => each.lines(one)[0])),
  });
}

const isEmpty = (value: object): boolean => Object.keys(value).length === 0;

function readPairs<T>(words: readonly string[], each: OptionType<T>): ByDatabase<T> | ParseFailure {
  if (words.length === 1 && words[0] === '') return {};
  if (words.length % 2 !== 0) return new ParseFailure('argument must be pairs of a database number and a value');
  const values: Record<number, T> = {};
  for (let i = 0; i < words.length; i += 2) {
    const [database, word] = words.slice(i, i + 2) as [string, string];
    if (!/^(0|[1-9]\d*)$/.test(database) || Number(database) >= DATABASES_MAX)
      return new ParseFailure(`a database number must be between 0 and ${DATABASES_MAX - 1} inclusive`);
    const parsed = each.parse([word]);
    if (!parsed.ok) return new ParseFailure(parsed.reason);
    values[Number(database)] = parsed.value;
  }
  return values;
}

/** The value type of `http-hosts` and `http-cors-origins`. */
import { manyWords, type OptionType, ParseFailure, replace } from './type.js';

/** No whitespace, quotes, backslashes or control characters: they would be misread in a config file. */
const PLAIN = /^[^\s\p{Cc}"'\\]+$/u;

/** Any number of names or addresses. */
export function names(placeholder: string, expects: string): OptionType<readonly string[]> {
  return manyWords<readonly string[]>({
    kind: 'list',
    placeholder,
    expects,
    read: (words) => {
      const given = words.filter((word) => word !== '').map((word) => word.toLowerCase());
      return given.every((word) => PLAIN.test(word)) ? given : new ParseFailure(`argument must be ${expects}`);
    },
    combine: replace,
    format: (value) => value.join(' '),
  });
}

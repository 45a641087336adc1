/** Value types for ports. */
import { integer } from './number.js';
import { type OptionType, oneWord, ParseFailure, replace } from './type.js';

/** The protocol's usual port, or none if that is in use. */
export const AUTO = 'auto';
/** A free port chosen by the operating system. */
export const ANY = 'any';

const PORT_MAX = 65535;

/** A port, 0 for none, or one of these words. */
export function portOr<const W extends string>(...words: readonly W[]): OptionType<number | W> {
  return oneWord<number | W>({
    kind: 'port-or-word',
    placeholder: `<port|${words.join('|')}>`,
    expects: `${words.join(', ')} or an integer between 0 and ${PORT_MAX}`,
    range: [0, PORT_MAX],
    read: (text) => {
      const word = words.find((one) => one === text.toLowerCase());
      if (word !== undefined) return word;
      const port = Number(text);
      if (/^(0|[1-9]\d*)$/.test(text) && port <= PORT_MAX) return port;
      return new ParseFailure(`argument must be ${words.join(', ')} or between 0 and ${PORT_MAX} inclusive`);
    },
    format: String,
  });
}

/** The type of `port`. This port is required, so `auto` simply means `usual`. */
export function mainPort(usual: number): OptionType<number | typeof ANY> {
  const type = integer(0, PORT_MAX);
  return {
    ...type,
    parse: (words) => {
      const [word] = words.map((each) => each.toLowerCase());
      if (words.length === 1 && word === ANY) return { ok: true, value: ANY };
      return type.parse(word === AUTO ? [String(usual), ...words.slice(1)] : words);
    },
    combine: replace,
    format: String,
    lines: (port) => [String(port)],
  };
}

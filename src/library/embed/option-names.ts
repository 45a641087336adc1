/** Refuses options that a function would otherwise ignore, such as a Redis client's `{ EX: 60 }`. */

/** For each option, true, or the words that it may be. */
export type OptionNames<Options> = { readonly [Name in keyof Options]-?: true | readonly string[] };

export function checkOptionNames<Options>(options: Options, known: OptionNames<NoInfer<Options>>): void {
  const allowed = known as Readonly<Record<string, true | readonly string[]>>;
  // Other libraries take a time to live or a word in this place.
  if (typeof options !== 'object' || options === null) throw refusal(allowed, String(options));
  for (const name in options) {
    if (!Object.hasOwn(allowed, name)) throw refusal(allowed, `{ ${name} }`);
    const [words, value] = [allowed[name] as true | readonly unknown[], options[name]];
    if (words !== true && value !== undefined && !words.includes(value))
      throw new TypeError(`${name} must be one of ${words.join(', ')}, but is ${String(value)}`);
  }
}

function refusal(allowed: object, given: string): TypeError {
  return new TypeError(`expected options such as { ${Object.keys(allowed).join(', ')} }, but got ${given}`);
}

/** The command line as a report shows it: ready for a shell, with passwords hidden. */
import type { GivenOption } from './command-line.js';

const HIDDEN = '***';

/** `args` are the arguments after `load`, and `options` what they were parsed into. */
export function typedCommand(args: readonly string[], options: readonly GivenOption[]): string {
  const secrets = options.filter(({ option }) => option.secret === true);
  const words = args.map((word, at) => {
    for (const { option, name, text } of secrets) {
      // A short option may end a group of flags, and its value may follow without a space.
      const isFlag = (flag: string) => new RegExp(`^(--${name}=?|-[a-zA-Z]*${option.short})$`).test(flag);
      if (word === text && isFlag(args[at - 1] ?? '')) return HIDDEN;
      const flag = word.slice(0, word.length - text.length);
      if (text !== '' && word.endsWith(text) && isFlag(flag)) return flag + HIDDEN;
    }
    return word.replace(/^([\w+.-]+:\/\/[^:/?#]*:)[^/?#]*@/, `$1${HIDDEN}@`);
  });
  return ['ringshard', 'load', ...words].map(forShell).join(' ');
}

function forShell(word: string): string {
  return /^[\w%+,./:=@-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

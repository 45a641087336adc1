/**
 * Splits a redis-server style command line: `[config-file] --name word word --name ...`. The first word after a name is
 * a value even if it begins with `--`; further values end at the next `--`. Also accepts `--name=word`, and a name and
 * its words in one argument (`"--maxmemory 700mb"`).
 */
import { findOption, splitWords } from '../config/index.js';

export interface ServeArguments {
  /** Positional arguments, normally just the config file. */
  readonly operands: readonly string[];
  /** Flags without a value, such as `--help`. */
  readonly flags: readonly string[];
  readonly options: readonly GivenOption[];
}

export interface GivenOption {
  readonly name: string;
  readonly words: readonly string[];
}

const FLAGS: ReadonlySet<string> = new Set(['-h', '--help', '-v', '--version']);

/** Does not validate names or values. */
export function splitServeArguments(args: readonly string[]): ServeArguments {
  const operands: string[] = [];
  const flags: string[] = [];
  const options: { name: string; words: string[] }[] = [];
  /** The current option's words. Undefined when the next word would be an operand. */
  let words: string[] | undefined;
  let wantsValue = false;
  for (const [i, arg] of args.entries()) {
    if (wantsValue) {
      (words as string[]).push(arg);
      wantsValue = false;
    } else if (FLAGS.has(arg)) {
      flags.push(arg);
      words = undefined;
    } else if (arg.startsWith('--') || isBareName(arg, operands, words)) {
      const given = startOption(arg, args[i + 1]);
      options.push(given);
      words = given.complete ? undefined : given.words;
      wantsValue = given.words.length === 0;
    } else (words ?? operands).push(arg);
  }
  return { operands, flags, options };
}

function startOption(arg: string, next: string | undefined): { name: string; words: string[]; complete: boolean } {
  const text = arg.replace(/^--/, '');
  const equals = /^([\w-]+)=(.*)$/s.exec(text);
  if (equals !== null) return { name: equals[1] as string, words: [equals[2] as string], complete: true };
  const [name = '', ...words] = (/\s/.test(text) ? splitWords(text) : undefined) ?? [text];
  // A script that expands an empty list produces `--save` without a value.
  if (name === 'save' && words.length === 0 && (next === undefined || next.startsWith('--'))) words.push('');
  return { name, words, complete: false };
}

/** redis-server takes `redis.conf loglevel verbose` too. */
function isBareName(arg: string, operands: readonly string[], words: readonly string[] | undefined): boolean {
  return words === undefined && operands.length > 0 && findOption(arg) !== undefined;
}

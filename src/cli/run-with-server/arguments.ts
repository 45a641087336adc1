/** Parses the arguments of `ringshard run`: the server's options, and after `--` the command. */
import { ConfigError, type ConfigOptions, findOption, quoteWord } from '../../config/index.js';
import { propertyOf } from '../../config/options/table.js';
import { splitServeArguments } from '../serve-arguments.js';
import { suggestFlag } from '../suggestions.js';

export interface RunArguments {
  readonly options: ConfigOptions;
  /** The program and its arguments. */
  readonly command: readonly [string, ...string[]];
}

/** With `--dir`, a process that is killed loses at most this many seconds of writes, plus the time of a save. */
export const SAVE_SECONDS = 10;

/** Returns 'help' if that was asked for. Throws a `ConfigError` for a usage error. */
export function parseRunArguments(args: readonly string[]): RunArguments | 'help' {
  const [own, [program, ...rest]] = divide(args);
  const { operands, flags, options: given } = splitServeArguments(own);
  if (flags.includes('-h') || flags.includes('--help')) return 'help';
  const [stray = flags[0]] = operands;
  if (stray !== undefined) throw unknownOption(stray);
  const options: Record<string, string> = {};
  for (const { name, words } of given) {
    const option = findOption(name);
    if (option === undefined) throw unknownOption(`--${name}`);
    const property = propertyOf(option.name);
    if (property in options) throw new ConfigError('INVALID_VALUE', `--${option.name} is given twice`);
    if (program && (words.length === 0 || (words.length > 1 && !option.type.manyWords)))
      throw new ConfigError('INVALID_VALUE', `--${name} takes one value`);
    options[property] = words.length === 1 ? (words[0] as string) : words.map((word) => quoteWord(word)).join(' ');
  }
  if (!program) {
    throw new ConfigError('INVALID_VALUE', 'give a command after --, or start only a server with: ringshard serve');
  }
  const needsSavePoints = 'dir' in options && options.appendonly?.toLowerCase() !== 'yes';
  return {
    options: { ...(needsSavePoints && { save: `${SAVE_SECONDS} 1` }), ...options },
    command: [program, ...rest],
  };
}

/** Without options `--` may be left out, since some shells and package managers drop it. */
function divide(args: readonly string[]): readonly [own: readonly string[], command: readonly string[]] {
  if (!args[0]?.startsWith('-')) return [[], args];
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  return [args.slice(0, end), args.slice(end + 1)];
}

function unknownOption(flag: string): ConfigError {
  return new ConfigError('UNKNOWN_OPTION', `unknown option '${flag}'${suggestFlag(flag)}`);
}

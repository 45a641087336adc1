/** Argument parsing, with Redis's rules and error messages. */

import type { CommandContext } from '../../acceptor/clients/handler.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { SHOWN_MAX } from '../../config/commands/replies/command-docs.js';
import { textOfBytes } from '../../config/index.js';
import { Failure } from '../../rings/messages/value.js';

export const SYNTAX_ERROR = new Failure('ERR syntax error');
const NOT_AN_INTEGER = new Failure('ERR value is not an integer or out of range');

const INTEGER = /^(0|-?[1-9]\d{0,18})$/;
const INT64_MAX = 2n ** 63n - 1n;

/** Any integer of so many digits is exact as a number. */
const SAFE_DIGITS = 15;

/** Parses a signed 64-bit integer without a plus sign or leading zeros. Returns undefined for anything else. */
export function readInteger(word: string | undefined): number | undefined {
  if (word === undefined || !INTEGER.test(word)) return undefined;
  if (word.length <= SAFE_DIGITS) return Number(word);
  const value = BigInt(word);
  return value <= INT64_MAX && value >= -INT64_MAX - 1n ? Number(value) : undefined;
}

/** Like `readInteger`, but throws `failure` if the word is not an integer or is below `least`. */
export function integerOf(
  word: string | undefined,
  failure = NOT_AN_INTEGER,
  least = Number.NEGATIVE_INFINITY,
): number {
  const value = readInteger(word);
  if (value === undefined || value < least) throw failure;
  return value;
}

/** Parses a timeout in milliseconds. Throws a Failure if it is invalid. */
export function timeoutOf(word: string | undefined): number {
  const timeout = integerOf(word, new Failure('ERR timeout is not an integer or out of range'));
  if (timeout < 0) throw new Failure('ERR timeout is negative');
  return timeout;
}

/** Returns true if `word` is `first` and false if it is `second`, ignoring case. Throws a Failure otherwise. */
export function choice(word: string | undefined, first: string, second: string): boolean {
  const lower = word?.toLowerCase();
  if (lower !== first && lower !== second) throw SYNTAX_ERROR;
  return lower === first;
}

/** Redis's error for a known subcommand with invalid arguments. */
export function wrongArguments({ command, subcommandWord }: CommandContext, word = subcommandWord): Failure {
  const [container = '', name = ''] = command.name.split('|');
  const subcommand = word === undefined ? name : textOfBytes(word.subarray(0, SHOWN_MAX));
  return new Failure(
    `ERR unknown subcommand or wrong number of arguments for '${subcommand}'. ` +
      `Try ${container.toUpperCase()} HELP.`,
  );
}

/**
 * Reduces any number of names to the distinct ones that `find` knows, in lower case. The first name is always kept,
 * because an empty list would select the command's default.
 */
export function* knownNames(words: readonly string[], find: (name: string) => unknown): Steps<readonly string[]> {
  const names = new Set<string>();
  for (const word of words) {
    const name = word.toLowerCase();
    if (names.size === 0 || find(name)) names.add(name);
    yield;
  }
  return [...names];
}

/** Far more words than any command needs for options that are pointless to repeat. */
const OPTION_WORDS_MAX = 2048;

/** Throws if there are too many words to read in one step. */
export function limitOptions(words: readonly unknown[]): void {
  if (words.length > OPTION_WORDS_MAX) throw new Failure('ERR too many options');
}

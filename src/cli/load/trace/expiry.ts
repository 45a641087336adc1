/** Moves the expiry times in recorded commands to the clock of the replay. */
import { type Argument, countWords } from '../../../config/commands/arguments.js';
import { isWord } from '../../../config/commands/find-keys.js';
import { parseSyntax } from '../../../config/commands/syntax.js';
import { type Command, commandByName } from '../../../config/commands/table.js';
import { scaledMs } from './request.js';

/** A word that announces an expiry, and the one for relative milliseconds that replaces it. */
interface ExpiryWord {
  readonly perSecond: number;
  readonly isAbsolute: boolean;
  readonly relative: string;
}

function expiryWords(relative: string, names: readonly string[]): [string, ExpiryWord][] {
  return names.map((name, i) => [name, { perSecond: i % 2 === 0 ? 1 : 1000, isAbsolute: i >= 2, relative }]);
}

/** These have the expiry after the key. */
const EXPIRY_COMMANDS = new Map([
  ...expiryWords('PSETEX', ['setex', 'psetex']),
  ...expiryWords('PEXPIRE', ['expire', 'pexpire', 'expireat', 'pexpireat']),
  ...expiryWords('HPEXPIRE', ['hexpire', 'hpexpire', 'hexpireat', 'hpexpireat']),
]);
const EXPIRY_OPTIONS = new Map(expiryWords('PX', ['ex', 'px', 'exat', 'pxat']));

/** By command name, its arguments if one of them is an expiry option, and otherwise none. */
const argumentsByName = new Map<string, readonly Argument[]>();

const choicesOf = (argument: Argument): readonly Argument[] =>
  argument.type === 'oneof' ? (argument.arguments ?? []) : [argument];

function argumentsOf(name: string): readonly Argument[] {
  let found = argumentsByName.get(name);
  if (found === undefined) {
    const { spec, keys } = commandByName(name) as Command;
    const all = parseSyntax(spec.syntax ?? '', keys.length);
    found = all.flatMap(choicesOf).some(({ token }) => token === 'PXAT') ? all : [];
    argumentsByName.set(name, found);
  }
  return found;
}

/** The index of the expiry option, or -1. A key, a value or a tag may have the same spelling, so this follows the syntax. */
function optionIndex(name: string, words: readonly string[]): number {
  const all = argumentsOf(name);
  if (all.length === 0) return -1;
  let at = 1;
  for (const argument of all) {
    if (argument.optional) break;
    // The number of repetitions comes first, as in MSETEX.
    at += countWords([argument]).min * (argument.multiple ? Number(words[at - 1]) : 1);
  }
  const options = all.flatMap(choicesOf);
  while (at > 0 && at < words.length) {
    const word = words[at] as string;
    if (EXPIRY_OPTIONS.has(word.toLowerCase())) return at;
    const option = options.find(({ token }) => token === word.toUpperCase());
    // A list takes all further words.
    at += option === undefined ? 1 : countWords([option]).max;
  }
  return -1;
}

/** RESTORE has milliseconds after its key, of which 0 means no expiry. */
function rewriteRestore(words: string[], time: number, speed: number): number {
  const given = Number(words[2]) / 1000;
  if (!(given > 0)) return 0;
  const absolute = words.findIndex((word, at) => at > 3 && isWord(word, 'absttl'));
  const ttl = Math.max(absolute < 0 ? given : given - time, Number.MIN_VALUE);
  if (absolute >= 0) words.splice(absolute, 1);
  words[2] = String(scaledMs(ttl, speed));
  return ttl;
}

/**
 * Makes the expiry of a command of the table relative, since the recorded clock is past, and scales it. Returns it in
 * seconds, or 0.
 */
export function rewriteExpiry(name: string, words: string[], time: number, speed: number): number {
  if (name === 'restore') return rewriteRestore(words, time, speed);
  const at = EXPIRY_COMMANDS.has(name) ? 0 : optionIndex(name, words);
  if (at < 0) return 0;
  const expiry = (at === 0 ? EXPIRY_COMMANDS : EXPIRY_OPTIONS).get((words[at] as string).toLowerCase());
  const numberAt = at === 0 ? 2 : at + 1;
  const number = Number(words[numberAt]);
  if (expiry === undefined || !Number.isSafeInteger(number)) return 0;
  const given = number / expiry.perSecond;
  // A time that was already past stays so, but 0 would mean no expiry.
  const ttl = Math.max(expiry.isAbsolute ? given - time : given, Number.MIN_VALUE);
  if (expiry.isAbsolute && given <= time) {
    words[numberAt] = '1';
  } else if (expiry.isAbsolute || (speed !== 1 && number > 0)) {
    words[at] = expiry.relative;
    words[numberAt] = String(scaledMs(ttl, speed));
  }
  return ttl;
}

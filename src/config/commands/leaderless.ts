/**
 * The commands that the leaderless database refuses (docs/reference/leaderless.md). Arguments exclude the command's
 * names.
 */
import { latin1 } from './ascii.js';
import { blocks } from './blocking.js';
import { eachKey, isWord, spanOf, type Word } from './find-keys.js';
import type { KeySpec } from './key-spec.js';
import type { Command } from './table.js';

const NUMBER_LENGTH_MAX = 20;
const WHOLE_DATABASE: ReadonlySet<string> = new Set(['dbsize', 'scan', 'keys', 'randomkey', 'flushdb']);

const refusal = (what: string, why: string): string => `ERR ${what} in the leaderless database: ${why}`;
const ONE_KEY = 'each key is replicated on its own';
const NO_NEWS = 'nodes are not told when a key changes';
const OTHER_DATABASE = 'ERR keys cannot pass between the leaderless database and another one';
const SEVERAL_KEYS = refusal('a command cannot have several keys', ONE_KEY);

export const NO_TRANSACTIONS: string = refusal('there are no transactions', `${ONE_KEY}; use a script over one key`);
export const NO_TAGS: string = refusal('there are no tags or leases', ONE_KEY);
export const NO_TRACKING: string = refusal('there is no CLIENT TRACKING', NO_NEWS);

export const isOnWholeDatabase = ({ name }: Command): boolean => WHOLE_DATABASE.has(name);

/** Whether the word is the number `database`. */
export function namesDatabase(word: Word | undefined, database: number): boolean {
  return word !== undefined && word.length <= NUMBER_LENGTH_MAX && Number(latin1(word)) === database;
}

/**
 * The error for a command that would reach the leaderless `database` from another one. `isInUnit`: it is part of a
 * transaction or a script. `args` is called only for the few commands that name a database.
 */
export function refusalToEnter(
  { name }: Command,
  args: () => readonly Word[],
  database: number,
  isInUnit: boolean,
): string | undefined {
  const isNamed = (word: Word | undefined): boolean => namesDatabase(word, database);
  switch (name) {
    case 'move':
      return isNamed(args()[1]) ? OTHER_DATABASE : undefined;
    case 'copy':
      return args().some((word, i, all) => i > 2 && isWord(all[i - 1], 'db') && isNamed(word))
        ? OTHER_DATABASE
        : undefined;
    case 'swapdb':
      return args().some(isNamed) ? OTHER_DATABASE : undefined;
    case 'select':
      return isInUnit && isNamed(args()[0])
        ? 'ERR a transaction or script cannot select the leaderless database'
        : undefined;
    case 'flushall':
      return isInUnit
        ? 'ERR FLUSHALL in a transaction or script cannot include the leaderless database: use FLUSHDB'
        : undefined;
    default:
      return undefined;
  }
}

/** The error for a command with keys, sent in the leaderless database. Without one, it has exactly one key. */
export function refusalOfKeyed(command: Command, args: readonly Word[]): string | undefined {
  const { name } = command;
  if (name === 'move' || name === 'copy') return refusal(`there is no ${name.toUpperCase()}`, ONE_KEY);
  if (name === 'watch') return NO_TRANSACTIONS;
  if (command.group === 'cache') return NO_TAGS;
  if (name.startsWith('fcall'))
    return refusal('there is no FCALL', 'functions are kept in the Raft log; use EVAL or EVALSHA');
  if (command.container === 'group') return refusal('there is no GROUP', 'it is not partitioned');
  if (blocks(command) && mayBlock(command, args)) return refusal('no command blocks', NO_NEWS);
  if (readsByPattern(command, args)) return SEVERAL_KEYS;
  if (hasOneKey(command)) return undefined;
  const [first, second] = eachKey(command, args);
  if (first === undefined) return refusal(`'${name}' needs exactly one key`, ONE_KEY);
  return second === undefined ? undefined : SEVERAL_KEYS;
}

/** Whether every request of a command with keys has exactly one, at a fixed place. */
export function hasOneKey({ keys }: Command): boolean {
  const { last, counted, keyword } = keys[0] as KeySpec;
  return keys.length === 1 && last === 0 && !counted && keyword === undefined;
}

/** XREAD and XREADGROUP block only with BLOCK among their options. */
function mayBlock(command: Command, args: readonly Word[]): boolean {
  if (command.group !== 'stream') return true;
  const [firstKey] = spanOf(command, command.keys[0] as KeySpec, args);
  const firstOption = command.name === 'xreadgroup' && isWord(args[0], 'group') ? 3 : 0;
  return args.slice(firstOption, firstKey).some((word) => isWord(word, 'block'));
}

/** Whether a SORT reads other keys, through BY or GET. */
export function readsByPattern({ spec }: Command, args: readonly Word[]): boolean {
  return spec.keyPatterns === true && args.some((word, i) => i > 1 && isKeyPattern(args[i - 1], word));
}

function isKeyPattern(option: Word | undefined, word: Word): boolean {
  if (!isWord(option, 'by') && !isWord(option, 'get')) return false;
  return typeof word === 'string' ? word.includes('*') : word.includes(0x2a);
}

/** Finds the command of a `redis.call`, with its flags in a form that is quick to test. */

import { levelOfCommand } from '../../../config/commands/levels.js';
import { isPausable } from '../../../config/commands/pausable.js';
import { type Command, commandByName, subcommandByName } from '../../../config/commands/table.js';
import type { Argument } from '../session/contract.js';
import { ORDERED } from './ordered/rewrites.js';
import { coversDatabase } from './reach.js';

export interface Callable {
  readonly command: Command;
  /** The number of words in its name: 2 for a subcommand. */
  readonly first: number;
  readonly arity: number;
  readonly level: number;
  readonly isContainer: boolean;
  readonly isInEngine: boolean;
  readonly isForbidden: boolean;
  readonly isWrite: boolean;
  /** A write, or a command such as PUBLISH that read-only scripts may not call either. */
  readonly hasEffects: boolean;
  readonly needsMemory: boolean;
  /** With a log, its reply may be put in order (ordered/rewrites.ts). */
  readonly isOrdered: boolean;
  readonly coversDatabase: boolean;
}

/** Longer than any command's name. */
const NAME_MAX = 32;
const SPELLINGS_MAX = 2048;

/** By name as scripts spell it, which saves a conversion to lower case. */
const bySpelling = new Map<Argument | undefined, Callable>();
const byCommand = new Map<Command, Callable>();

export function findCallable(words: readonly Argument[]): Callable | undefined {
  const callable = bySpelling.get(words[0]) ?? learn(words[0]);
  if (callable === undefined || !callable.isContainer || words.length === 1) return callable;
  const subcommand = mayBeName(words[1]) ? subcommandByName(callable.command, words[1]) : undefined;
  return subcommand && callableOf(subcommand);
}

export function matchesArity({ arity }: Callable, words: number): boolean {
  return arity >= 0 ? words === arity : words >= -arity;
}

function mayBeName(word: Argument | undefined): word is string {
  return typeof word === 'string' && word.length <= NAME_MAX;
}

function learn(name: Argument | undefined): Callable | undefined {
  if (!mayBeName(name)) return undefined;
  const command = commandByName(name);
  if (command === undefined) return undefined;
  if (bySpelling.size >= SPELLINGS_MAX) bySpelling.clear();
  // A property name is interned like a script's constants, and is never a slice that keeps a long string alive.
  bySpelling.set(Object.keys({ [name]: 0 })[0], callableOf(command));
  return callableOf(command);
}

function callableOf(command: Command): Callable {
  const { flags } = command;
  const callable = byCommand.get(command) ?? {
    command,
    first: command.container === undefined ? 1 : 2,
    arity: command.arity,
    level: levelOfCommand(command.id),
    isContainer: command.subcommands.size !== 0,
    isInEngine: command.place !== 'acceptor',
    isForbidden: flags.has('noscript'),
    isWrite: flags.has('write'),
    hasEffects: isPausable(command),
    needsMemory: flags.has('denyoom'),
    isOrdered: ORDERED.has(command.name),
    coversDatabase: coversDatabase(command),
  };
  byCommand.set(command, callable);
  return callable;
}

/** COMMAND GETKEYS and GETKEYSANDFLAGS: finds a request's keys and how they are accessed. */
import { Failure, type Value } from '../../message/value.js';
import { latin1 } from '../ascii.js';
import type { KeyAccess, KeySpec, KeyUse } from '../key-spec.js';
import { type Command, commandByName, subcommandByName } from '../table.js';
import { keyFlags } from './command-info.js';

export type Word = string | Uint8Array;

/** The reply's elements, computed lazily, for the request `words`, which starts with the command's name. */
export function commandKeys(words: readonly Word[], withFlags: boolean): Failure | Iterable<Value> {
  const command = commandOf(words);
  if (command === undefined) return new Failure('ERR Invalid command specified');
  if (!command.keys.some(({ access }) => access !== 'not_key'))
    return new Failure('ERR The command has no key arguments');
  if (command.arity > 0 ? words.length !== command.arity : words.length < -command.arity) {
    return new Failure('ERR Invalid number of arguments specified for command');
  }
  if (eachKey(command, words).next().done) return new Failure('ERR Invalid arguments specified for command');
  return describeKeys(eachKey(command, words), withFlags);
}

function* describeKeys(keys: Iterable<KeyAmong>, withFlags: boolean): Iterable<Value> {
  for (const { key, spec } of keys) yield withFlags ? [key, keyFlags(spec.access, spec.uses)] : key;
}

/** A key, its position in the request, and its key specification. */
export interface KeyAmong {
  readonly key: Word;
  readonly place: number;
  readonly spec: KeySpec;
}

/** The keys of a request. `words` starts with the command's name. */
export function keysAmong(command: Command, words: readonly Word[]): readonly KeyAmong[] {
  return [...eachKey(command, words)];
}

function* eachKey(command: Command, words: readonly Word[]): Generator<KeyAmong, void> {
  for (const spec of specsOf(command, words)) {
    const last = spec.last < 0 ? words.length + spec.last : spec.first + spec.last;
    for (let place = spec.first; place <= last; place += spec.step) {
      const key = words[place];
      if (key !== undefined) yield { key, place, spec };
    }
  }
}

function commandOf(words: readonly Word[]): Command | undefined {
  const [first, second] = words;
  const command = first === undefined ? undefined : commandByName(latin1(first));
  if (command === undefined || second === undefined || command.subcommands.size === 0) return command;
  return subcommandByName(command, latin1(second));
}

function specsOf(command: Command, words: readonly Word[]): readonly KeySpec[] {
  return command.keys.map((spec) => {
    if (!spec.uses.includes('variable_flags')) return spec;
    const [access, ...uses] = VARIABLE[command.name]?.(words) ?? [spec.access, ...spec.uses];
    return { ...spec, access, uses };
  });
}

type Flags = readonly [KeyAccess, ...KeyUse[]];

/** Commands whose key flags depend on their arguments. */
const VARIABLE: Readonly<Record<string, (words: readonly Word[]) => Flags>> = {
  set: (words) => (words.slice(3).some((word) => isWord(word, 'get')) ? ['RW', 'access', 'update'] : ['OW', 'update']),
  bitfield: (words) => (onlyReads(words) ? ['RO', 'access'] : ['RW', 'access', 'update']),
};

/** Whether a BITFIELD has only GET operations. A malformed request counts as a write. */
function onlyReads(words: readonly Word[]): boolean {
  let i = 2;
  while (i < words.length) {
    const left = words.length - i - 1;
    if (isWord(words[i], 'get') && left >= 2) i += 3;
    else if (isWord(words[i], 'overflow') && left >= 1) i += 2;
    else return false;
  }
  return true;
}

function isWord(word: Word | undefined, lower: string): boolean {
  return word !== undefined && word.length === lower.length && latin1(word).toLowerCase() === lower;
}

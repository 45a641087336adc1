/** COMMAND GETKEYS and GETKEYSANDFLAGS: finds a request's keys and how they are accessed. */
import { Failure, type Value } from '../../../rings/messages/value.js';
import { latin1 } from '../ascii.js';
import { eachKey, type FoundKey, firstKey, type Word } from '../find-keys.js';
import { type Command, commandByName, subcommandByName } from '../table.js';
import { keyFlags } from './command-info.js';

/** The reply's elements, computed lazily, for the request `words`, which starts with the command's name. */
export function commandKeys(words: readonly Word[], withFlags: boolean): Failure | Iterable<Value> {
  const command = commandOf(words);
  if (command === undefined) return new Failure('ERR Invalid command specified');
  if (!command.keys.some(({ access }) => access !== 'not_key'))
    return new Failure('ERR The command has no key arguments');
  if (command.arity > 0 ? words.length !== command.arity : words.length < -command.arity) {
    return new Failure('ERR Invalid number of arguments specified for command');
  }
  const args = words.slice(command.container === undefined ? 1 : 2);
  if (firstKey(command, args) === undefined && !command.flags.has('no_mandatory_keys'))
    return new Failure('ERR Invalid arguments specified for command');
  return describeKeys(eachKey(command, args), withFlags);
}

function* describeKeys(keys: Iterable<FoundKey>, withFlags: boolean): Iterable<Value> {
  for (const { key, spec } of keys) yield withFlags ? [key, keyFlags(spec.access, spec.uses)] : key;
}

function commandOf(words: readonly Word[]): Command | undefined {
  const [first, second] = words;
  const command = first === undefined ? undefined : commandByName(latin1(first));
  if (command === undefined || second === undefined || command.subcommands.size === 0) return command;
  return subcommandByName(command, latin1(second));
}

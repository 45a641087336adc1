/** The read-only ACL subcommands: CAT, DRYRUN, GENPASS, GETUSER, LIST, USERS and WHOAMI. */

import { randomBytes } from 'node:crypto';
import { lineOf } from '../../../acceptor/acl/acl-file.js';
import { refusalInSteps, refusalText } from '../../../acceptor/acl/check.js';
import type { Selector } from '../../../acceptor/acl/selector.js';
import type { User } from '../../../acceptor/acl/user.js';
import type { Answer, CommandContext, Handler, Handlers } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { fromLatin1 } from '../../../base/system/bytes.js';
import { latin1 } from '../../../config/commands/ascii.js';
import { CATEGORIES } from '../../../config/commands/spec.js';
import { type Command, commandByName, PUBLIC_COMMANDS, subcommandByName } from '../../../config/commands/table.js';
import { Failure, OK, SetOf, type Value } from '../../../rings/messages/value.js';
import { integerOf, wrongArguments } from '../../request/arguments.js';
import { inSlices } from '../../request/in-slices.js';
import { arrayOf } from '../../request/long-reply.js';

type Parts = RequestParts & SchedulingParts & ClientParts;

/** Errors quote at most this many characters of an argument, as in Redis. */
const SHOWN_MAX = 128;
const PASSWORD_BITS = 256;
const PASSWORD_BITS_MAX = 4096;
const BITS_OF_DIGIT = 4;

/** Lists all categories, or the commands in one category. */
function cat(context: CommandContext<Parts>): Answer {
  const { words } = context;
  const [word] = words;
  if (word === undefined) return CATEGORIES;
  if (words.length > 1) return wrongArguments(context);
  const category = CATEGORIES.find((name) => name === word.toLowerCase());
  if (category === undefined) return new Failure(`ERR Unknown category '${word.slice(0, SHOWN_MAX)}'`);
  return PUBLIC_COMMANDS.flatMap((command) => [command, ...command.subcommands.values()])
    .filter(({ categories }) => categories.includes(category))
    .map(({ name }) => name);
}

function genpass(context: CommandContext<Parts>): Answer {
  const { words } = context;
  if (words.length > 1) return wrongArguments(context);
  const bits = words.length === 0 ? PASSWORD_BITS : integerOf(words[0]);
  if (bits <= 0 || bits > PASSWORD_BITS_MAX) {
    return new Failure(
      'ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to ' +
        `${PASSWORD_BITS_MAX}`,
    );
  }
  const digits = Math.ceil(bits / BITS_OF_DIGIT);
  return randomBytes(Math.ceil(digits / 2))
    .toString('hex')
    .slice(0, digits);
}

function selectorFields(selector: Selector): [Value, Value][] {
  return [
    ['commands', fromLatin1(selector.describeCommands())],
    ['keys', fromLatin1(selector.describeKeys())],
    ['channels', fromLatin1(selector.describeChannels())],
  ];
}

function getuser({ server, args: [name] }: CommandContext<Parts>): Answer {
  const user = server.access.users.get(latin1(name as Uint8Array));
  if (user === undefined) return null;
  const [root, ...more] = user.selectors;
  return new Map<Value, Value>([
    ['flags', new SetOf(user.flags)],
    ['passwords', user.passwords],
    ...selectorFields(root),
    ['selectors', more.map((selector) => new Map<Value, Value>(selectorFields(selector)))],
  ]);
}

/** Finds the command or subcommand that a request starts with. `names` is the number of words in its name. */
function commandOf(words: readonly Uint8Array[]): { readonly command: Command; readonly names: number } | undefined {
  const [first, second] = words;
  const command = first === undefined ? undefined : commandByName(latin1(first));
  if (command === undefined || command.subcommands.size === 0 || second === undefined) {
    return command === undefined ? undefined : { command, names: 1 };
  }
  const subcommand = subcommandByName(command, latin1(second));
  return subcommand === undefined ? undefined : { command: subcommand, names: 2 };
}

function* dryrun({ server, args, words }: CommandContext<Parts>): Steps<Answer> {
  const [name] = args;
  const request = args.slice(1);
  const user = server.access.users.get(latin1(name as Uint8Array));
  if (user === undefined) return new Failure(`ERR User '${words[0]}' not found`);
  const found = commandOf(request);
  if (found === undefined) return new Failure(`ERR Command '${words[1]}' not found`);
  const { command, names } = found;
  const { arity } = command;
  if (arity > 0 ? request.length !== arity : request.length < -arity) {
    return new Failure(`ERR wrong number of arguments for '${command.name}' command`);
  }
  const refusal = yield* refusalInSteps(user, command, request.slice(names));
  return refusal === undefined ? OK : fromLatin1(refusalText(user, refusal, true));
}

/** Creates a handler that replies with one string per user. */
function listing(textOf: (user: User) => string): Handler<Parts> {
  return inSlices((context) => arrayOf(context, context.server.access.users.all, (user) => fromLatin1(textOf(user))));
}

export const ACL_INSPECT_HANDLERS: Handlers<Parts> = {
  'acl|cat': cat,
  'acl|dryrun': inSlices(dryrun),
  'acl|genpass': genpass,
  'acl|getuser': getuser,
  'acl|list': listing(lineOf),
  'acl|users': listing(({ name }) => name),
  'acl|whoami': ({ client }) => client.user,
};

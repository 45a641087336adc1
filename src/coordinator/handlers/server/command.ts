/** COMMAND and its subcommands: introspection of the command table. */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { commandDocs } from '../../../config/commands/replies/command-docs.js';
import { commandCount, commandInfos, commandList } from '../../../config/commands/replies/command-info.js';
import { commandKeys } from '../../../config/commands/replies/command-keys.js';
import { commandByFullName } from '../../../config/commands/table.js';
import { Failure } from '../../../rings/messages/value.js';
import { knownNames } from '../../request/arguments.js';
import { inSlices } from '../../request/in-slices.js';
import { arrayOf, LongMap } from '../../request/long-reply.js';

type Parts = RequestParts & SchedulingParts;

function info(context: CommandContext<Parts>): Steps<Answer> {
  return arrayOf(context, commandInfos(context.words), (one) => one);
}

function* docs(context: CommandContext<Parts>): Steps<Answer> {
  const all = new LongMap(context);
  for (const [name, one] of commandDocs(yield* knownNames(context.words, commandByFullName))) {
    all.set(name, one);
    yield;
  }
  return all.end();
}

function* getKeys(context: CommandContext<RequestParts>, withFlags: boolean): Steps<Answer> {
  const keys = commandKeys(context.args, withFlags);
  return keys instanceof Failure ? keys : yield* arrayOf(context, keys, (key) => key);
}

export const COMMAND_HANDLERS: Handlers<Parts> = {
  command: inSlices(info),
  'command|count': () => commandCount(),
  'command|docs': inSlices(docs),
  'command|getkeys': inSlices((context) => getKeys(context, false)),
  'command|getkeysandflags': inSlices((context) => getKeys(context, true)),
  'command|info': inSlices(info),
  'command|list': ({ words }) => commandList(words),
};

/** COMMAND and its subcommands: introspection of the command table. */

import { commandDocs } from '../../../commands/replies/command-docs.js';
import { commandCount, commandInfos, commandList } from '../../../commands/replies/command-info.js';
import { commandKeys } from '../../../commands/replies/command-keys.js';
import type { Answer, CommandContext, Handlers } from '../../handler.js';
import type { RequestParts } from '../../internal/parts.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import type { Steps } from '../../scheduling/slices.js';
import { inSlices } from '../in-slices.js';
import { arrayOf, LongMap } from '../long-reply.js';

type Parts = RequestParts & SchedulingParts;

function info(context: CommandContext<Parts>): Steps<Answer> {
  return arrayOf(context, commandInfos(context.words), (one) => one);
}

function* docs(context: CommandContext<Parts>): Steps<Answer> {
  const all = new LongMap(context);
  for (const [name, one] of commandDocs(context.words)) {
    all.set(name, one);
    yield;
  }
  return all.end();
}

export const COMMAND_HANDLERS: Handlers<Parts> = {
  command: inSlices(info),
  'command|count': () => commandCount(),
  'command|docs': inSlices(docs),
  'command|getkeys': ({ args }) => commandKeys(args, false),
  'command|getkeysandflags': ({ args }) => commandKeys(args, true),
  'command|info': inSlices(info),
  'command|list': ({ words }) => commandList(words),
};

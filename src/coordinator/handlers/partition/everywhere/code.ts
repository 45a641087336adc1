/**
 * Makes the changes of scripts and function libraries reach all groups. Cluster clients send them to every master as
 * well, so a change that has been made already succeeds.
 */

import {
  type Answer,
  type CommandContext,
  type Handler,
  type Handlers,
  wrapHandlers,
} from '../../../../acceptor/clients/handler.js';
import type { SchedulingParts } from '../../../../acceptor/scheduling/parts.js';
import { Failure, OK } from '../../../../rings/messages/value.js';
import { changeOthers } from '../../../partition/everywhere/code.js';
import { hasAllBins } from '../../../partition/protocol/state.js';
import type { ClusterParts } from '../../../topology/parts.js';
import type { FunctionParts, Libraries } from '../../../transactions/functions/libraries.js';
import { waiting } from './helpers.js';

type Parts = ClusterParts & FunctionParts & Pick<SchedulingParts, 'gate'>;

/** The reply for a change that has failed only because it was made before. Otherwise the failure. */
async function forgive({ server, command, args }: CommandContext<Parts>, failure: Failure): Promise<Answer> {
  const { libraries } = server;
  if (failure.text === 'ERR Library not found') return OK;
  if (!/^ERR Library \S+ already exists$/.test(failure.text)) return failure;
  const input = args[0] as Uint8Array;
  if (command.name === 'function|load') return nameOf(libraries, Buffer.from(input).toString('latin1')) ?? failure;
  const found = await libraries.queue.run(() => libraries.inspect(input));
  return found instanceof Failure || found.some(({ code }) => !nameOf(libraries, code.source)) ? failure : OK;
}

function nameOf(libraries: Libraries, source: string): string | undefined {
  return libraries.all.find(({ code }) => code.source === source)?.name;
}

async function change<Own extends Parts>(handler: Handler<Own>, context: CommandContext<Own>): Promise<Answer> {
  const { server, client, command, args } = context;
  const own = await handler(context);
  const answer = own instanceof Failure ? await forgive(context, own) : own;
  if (answer instanceof Failure || client.isLink) return answer;
  await waiting(context, changeOthers(server.groups, server.everywhere, [...command.name.split('|'), ...args]));
  return answer;
}

export function onAllGroups<Own extends Parts>(handlers: Handlers<Own>): Handlers<Own> {
  const wrap =
    (handler: Handler<Own>): Handler<Own> =>
    (context) => {
      const { state } = context.server.groups;
      if (state === undefined) return handler(context);
      // A group without bins gets the code with its first ones.
      if (context.isQueued && hasAllBins(state)) return handler(context);
      if (context.isQueued) return new Failure('ERR this command concerns all groups, so a transaction cannot run it');
      return context.isLogged ? handler(context) : change(handler, context);
    };
  return wrapHandlers(handlers, wrap);
}

/** Runs a request's commands on an in-process client, one after the other or as a transaction. */

import type { Socket } from 'node:net';
import type { User } from '../acceptor/acl/user.js';
import { type InProcessClient, WORDS_AT_ONCE } from '../acceptor/clients/in-process/client.js';
import { type Reply, ReplyError } from '../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../acceptor/clients/in-process/request-writer.js';
import { transactionOutcome } from '../acceptor/clients/in-process/transaction.js';
import type { HttpContext, Purpose } from './context.js';

interface CallOptions {
  readonly purpose: Purpose;
  readonly database: number;
  readonly user: User;
  readonly isAtomic: boolean;
  readonly wantsBytes: boolean;
  readonly socket: Socket;
}

/** A search may take long, and ends with its request. */
const isSearch = ([name]: readonly Word[]): boolean => /^ft\.search$/i.test(String(name));

/** The commands must have passed `checkCommand`, because they may share a connection with other requests. */
export function callCommands(
  context: HttpContext,
  commands: readonly Word[][],
  { purpose, database, user, isAtomic, wantsBytes, socket }: CallOptions,
): Promise<readonly PromiseSettledResult<Reply>[]> {
  const call = (client: InProcessClient) =>
    (isAtomic ? callAtomically : callAll)(context, client, commands, wantsBytes);
  if (!isAtomic && !commands.some((words) => words.length > WORDS_AT_ONCE || isSearch(words)))
    return call(context.client(purpose, database, user));
  const callAlone: typeof call = (client) => {
    client.identity.origin = socket;
    return call(client);
  };
  return context.withDedicatedClient(database, user, callAlone, purpose);
}

async function callAll(
  { server }: HttpContext,
  client: InProcessClient,
  commands: readonly Word[][],
  wantsBytes: boolean,
): Promise<readonly PromiseSettledResult<Reply>[]> {
  return Promise.allSettled(await server.slices.run(client.callEach(commands, wantsBytes)));
}

/** Rejects with a ReplyError if a command is refused. None has run then. */
async function callAtomically(
  { server }: HttpContext,
  client: InProcessClient,
  commands: readonly Word[][],
  wantsBytes: boolean,
): Promise<readonly PromiseSettledResult<Reply>[]> {
  // Not pipelined: after a refused MULTI, the commands would run one by one.
  await client.call(['MULTI']);
  const sent = await server.slices.run(client.callEach([...commands, ['EXEC']], wantsBytes));
  return ((await transactionOutcome(sent)) as Reply[]).map((reply) =>
    reply instanceof ReplyError ? { status: 'rejected', reason: reply } : { status: 'fulfilled', value: reply },
  );
}

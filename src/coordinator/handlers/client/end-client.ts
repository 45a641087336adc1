/** Disconnects clients on behalf of a command. The calling client gets its reply first. */

import type { Client } from '../../../acceptor/clients/client.js';
import type { CommandContext } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';

type Parts = RequestParts & ClientParts;

/** Disconnects the matching clients and returns their count. Clients that connect meanwhile are not affected. */
export function* endClients(context: CommandContext<Parts>, matches: (client: Client) => boolean): Steps<number> {
  const { server, client: self } = context;
  let ended = 0;
  let endsSelf = false;
  for (const client of [...server.clients]) {
    yield;
    if (server.clients.find(client.connection) === undefined || !matches(client)) continue;
    ended++;
    if (client === self) endsSelf = true;
    else endClient(context, client);
  }
  // The caller comes last, because nothing is sent to it after its reply.
  if (endsSelf) endSelf(context);
  return ended;
}

function endClient({ server }: CommandContext<Parts>, client: Client): void {
  server.clients.close(client);
  server.acceptor.close(client.connection);
}

function endSelf({ client, isQueued }: CommandContext): void {
  client.isEnding = true;
  // EXEC does it after its last command.
  if (isQueued !== true) client.connection.endAfterReply();
}

/** Ends clients' connections: at once, or if it is the one that has asked, when it has been told. */

import type { Client } from '../../clients/client.js';
import type { ClientParts } from '../../clients/parts.js';
import type { CommandContext } from '../../handler.js';
import type { RequestParts } from '../../internal/parts.js';
import type { Steps } from '../../scheduling/slices.js';

type Parts = RequestParts & ClientParts;

/** Ends those of the clients that there are now which are meant; returns how many. Whoever comes meanwhile stays. */
export function* endClients(context: CommandContext<Parts>, isMeant: (client: Client) => boolean): Steps<number> {
  const { server, client: self } = context;
  let ended = 0;
  let endsSelf = false;
  for (const client of [...server.clients]) {
    yield;
    if (server.clients.find(client.connection) === undefined || !isMeant(client)) continue;
    ended++;
    if (client === self) endsSelf = true;
    else endClient(context, client);
  }
  // Nothing is sent to it later than its reply.
  if (endsSelf) endSelf(self);
  return ended;
}

function endClient({ server }: CommandContext<Parts>, client: Client): void {
  server.clients.close(client);
  server.acceptor.close(client.connection);
}

function endSelf(self: Client): void {
  self.isEnding = true;
  self.connection.endAfterReply();
}

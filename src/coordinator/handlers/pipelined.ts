/**
 * The requests of the acceptor that keep their order by going through the log, or to another group. They need not wait
 * for the replies to their connection's earlier writes, nor the later requests for theirs
 * (docs/internals/write-path.md#pipelines).
 */

import type { Client } from '../../acceptor/clients/client.js';
import { nameOf } from '../../acceptor/clients/tracking/tracking.js';
import type { Connection } from '../../acceptor/connection/connection.js';
import { PIPELINING } from '../../acceptor/connection/special-states.js';
import type { AcceptorRequest } from '../../acceptor/turn/acceptor-requests.js';
import { blocks, wakes } from '../../config/commands/blocking.js';
import { isWord } from '../../config/commands/find-keys.js';
import { runsScript } from '../../config/commands/queueing.js';
import { type Command, commandById } from '../../config/commands/table.js';
import { COMMAND_UNIT, COMMAND_WRITE } from '../../engine/layout/command.js';
import { LOCAL_COMMAND, LOCAL_SPREAD, LOCAL_UNROUTED } from '../../engine/layout/connection.js';
import { WRITING_ANYWHERE } from '../../engine/layout/routes.js';
import { TAG_BYTES_MAX } from '../../engine/layout/tags.js';
import { isInvalidation } from '../partition/routing/route-table.js';
import { awaitsForwarded } from '../partition/routing/send-window.js';
import { splitOf } from '../partition/routing/split.js';
import { mayPush } from '../transactions/eval/may-reach.js';
import { mayOverlap, staysHere } from '../transactions/multi/divert.js';
import type { TransactionParts } from '../transactions/multi/parts.js';

export const isPublish = ({ name }: Command): boolean => name === 'publish' || name === 'spublish';

const isPlain = (command: Command): boolean => command.place === 'shard' && !blocks(command);

function ordinaryClient({ clients, acceptor }: TransactionParts, connection: Connection): Client | undefined {
  return acceptor.states.allow(PIPELINING, connection) ? clients.find(connection) : undefined;
}

/** Whether the request may give a key a tag that its client is invalidating. It then waits for that. */
function mayRenewTag({ forwarded: { tags } }: Connection, command: Command, request: AcceptorRequest): boolean {
  if (tags === undefined) return false;
  if (command.name !== 'cache.set' && command.name !== 'cache.lease')
    return command.name === 'exec' || command.name === 'restore' || runsScript(command);
  return request.args.some((arg) => arg.length <= TAG_BYTES_MAX && tags.has(nameOf(arg)));
}

/** Whether the request must wait for all earlier replies, although it could follow those requests on their way. */
function mustFollow(
  server: TransactionParts,
  connection: Connection,
  command: Command,
  request: AcceptorRequest,
): boolean {
  const { pendingSlots, writing } = connection.forwarded;
  if (mayRenewTag(connection, command, request)) return true;
  // These learn only from their routes whether they can overlap with such requests, and else wait by themselves.
  const mayJoin = command.name === 'multi' || command.name === 'exec' || splitOf(command) !== undefined;
  if (pendingSlots !== undefined && !mayJoin) return true;
  // Whoever pops an element may look for what was written before it, in any group.
  if (writing !== WRITING_ANYWHERE || !server.routing.isDivided) return false;
  return runsScript(command) ? mayPush(server, command, request.args) : wakes(command);
}

/** The request's reason must be LOCAL_COMMAND, LOCAL_SPREAD or LOCAL_UNROUTED. */
export function isOrderedByLog(server: TransactionParts, connection: Connection, request: AcceptorRequest): boolean {
  const client = ordinaryClient(server, connection);
  const command = commandById(request.command) as Command;
  if (client === undefined || mustFollow(server, connection, command, request)) return false;
  const writes = command.flags.has('write');
  if (request.reason === LOCAL_UNROUTED)
    return runsScript(command)
      ? server.routing.crossSlot.mayOverlap(client)
      : connection.hops === 0 && writes && isPlain(command);
  if (request.reason === LOCAL_SPREAD) {
    // A write without keys concerns all groups.
    const isLocal = command.keys.length !== 0 || connection.forwarded.count === 0;
    return isInvalidation(command) || (isLocal && !blocks(command) && (writes || command.isCrossShard));
  }
  return command.name === 'exec' ? isOrderedExec(server, client) : isOrderedCommand(server, client, command, request);
}

function isOrderedExec(server: TransactionParts, client: Client): boolean {
  const { queue } = client.connection;
  if (queue?.has(COMMAND_WRITE | COMMAND_UNIT) !== true) return false;
  return staysHere(server, client, queue) || mayOverlap(server, client);
}

function isOrderedCommand(
  server: TransactionParts,
  client: Client,
  command: Command,
  request: AcceptorRequest,
): boolean {
  const { routing } = server;
  // While another group has all keys, it also gets the scripts that declare none.
  if (runsScript(command))
    return routing.table.hasSlotRules || routing.crossSlot.mayOverlap(client) || !routing.isDivided;
  if (command.name === 'group') return client.isLink && isWord(request.args[0], 'invalidate');
  return isPublish(command) || command.name === 'multi';
}

/** A request that cannot follow the earlier ones on their relays after all waits for them by itself (`afterEarlier`). */
export function overlapsForwarded(server: TransactionParts, connection: Connection, request: AcceptorRequest): boolean {
  if (!server.routing.isDivided || connection.hops !== 0 || awaitsForwarded(connection)) return false;
  const { reason } = request;
  if (reason !== LOCAL_COMMAND && reason !== LOCAL_SPREAD && reason !== LOCAL_UNROUTED) return false;
  const client = ordinaryClient(server, connection);
  const command = commandById(request.command) as Command;
  if (client === undefined || connection.isLeaderless || mustFollow(server, connection, command, request)) return false;
  if (connection.isMemcached) return reason === LOCAL_UNROUTED && command.name.endsWith('|store');
  if (runsScript(command)) return server.routing.crossSlot.mayOverlap(client);
  if (command.name === 'exec') return mayOverlap(server, client);
  return command.name === 'multi' || isInvalidation(command) || (isPlain(command) && command.keys.length !== 0);
}

/**
 * The requests of the acceptor that keep their order by going through the log, or to another group. They need not wait
 * for the replies to their connection's earlier writes, nor the later requests for theirs
 * (docs/internals/write-path.md#pipelines).
 */
import type { Connection } from '../../acceptor/connection/connection.js';
import type { AcceptorRequest } from '../../acceptor/turn/acceptor-requests.js';
import { blocks } from '../../config/commands/blocking.js';
import { runsScript } from '../../config/commands/queueing.js';
import { type Command, commandById } from '../../config/commands/table.js';
import { COMMAND_UNIT, COMMAND_WRITE } from '../../engine/layout/command.js';
import {
  CONN_MONITOR,
  CONN_SINGLE,
  CONN_SUBSCRIBED,
  CONN_TRACKED,
  LOCAL_SPREAD,
  LOCAL_UNROUTED,
} from '../../engine/layout/connection.js';
import { staysHere } from '../transactions/multi/divert.js';
import type { TransactionParts } from '../transactions/multi/parts.js';

/** These connections get pushes between their replies, or have state that each request changes. */
const UNUSUAL = CONN_MONITOR | CONN_SINGLE | CONN_SUBSCRIBED | CONN_TRACKED;

export const isPublish = ({ name }: Command): boolean => name === 'publish' || name === 'spublish';

/** The request's reason must be LOCAL_COMMAND, LOCAL_SPREAD or LOCAL_UNROUTED. */
export function isOrderedByLog(server: TransactionParts, connection: Connection, request: AcceptorRequest): boolean {
  const client = server.clients.find(connection);
  const command = commandById(request.command) as Command;
  if (client === undefined || client.isSubscribed || client.debugMode !== undefined) return false;
  if ((server.acceptor.records.flags(connection) & UNUSUAL) !== 0) return false;
  const mayForward = (): boolean => connection.hops === 0 && server.routing.singles.relays.mayOwn(connection);
  if (request.reason === LOCAL_UNROUTED) return runsScript(command) && mayForward();
  if (request.reason === LOCAL_SPREAD) {
    // A write without keys concerns all groups.
    const isLocal = command.keys.length !== 0 || connection.forwarded === 0;
    return isLocal && !blocks(command) && (command.flags.has('write') || command.isCrossShard);
  }
  const { queue } = connection;
  if (command.name === 'exec') {
    if (queue?.has(COMMAND_WRITE | COMMAND_UNIT) !== true) return false;
    return staysHere(server, client, queue) || (client.watcher === undefined && mayForward());
  }
  // While another group has all keys, it also gets the scripts that declare none.
  if (runsScript(command)) return server.routing.table.hasSlotRules || mayForward() || !server.routing.isDivided;
  return isPublish(command) || command.name === 'multi';
}

/**
 * Records the keys that a tracking client reads with a command that the acceptor splits. Shards cannot report these
 * reads, because internal requests have no client. Recording before the command runs is safe: invalidations are sent
 * after its reply.
 */

import type { CommandContext } from '../../acceptor/clients/handler.js';
import type { TrackingParts } from '../../acceptor/clients/tracking/parts.js';
import { nameOf } from '../../acceptor/clients/tracking/tracking.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import { eachKey } from '../../config/commands/find-keys.js';
import { CONN_TRACKED } from '../../engine/layout/connection.js';

/** Whether the command's keys must be recorded for this client. */
export function tracksReads(
  context: Pick<CommandContext<RequestParts>, 'server' | 'client' | 'connection' | 'command'>,
): boolean {
  const { server, client, connection, command } = context;
  if (client.tracking === undefined || !command.flags.has('readonly')) return false;
  return (server.acceptor.records.flags(connection) & CONN_TRACKED) !== 0;
}

/** For large requests, handlers/multi-shard/screen-keys.ts does this in slices. */
export function rememberKeys(context: CommandContext<RequestParts & TrackingParts>): void {
  if (!tracksReads(context)) return;
  const { server, client, command, args } = context;
  for (const { key } of eachKey(command, args)) server.tracking.remember(client, nameOf(key));
}

/**
 * Records the keys that a tracking client reads with a command that the acceptor splits. Shards cannot report these
 * reads, because internal requests have no client. Recording before the command runs is safe: invalidations are sent
 * after its reply.
 */

import { CONN_TRACKED } from '../../../engine/layout/connection.js';
import type { CommandContext } from '../../handler.js';
import type { RequestParts } from '../../internal/parts.js';
import type { TrackingParts } from '../../tracking/parts.js';
import { nameOf } from '../../tracking/tracking.js';
import { keysOf } from './keys-of.js';

export function rememberKeys(context: CommandContext<RequestParts & TrackingParts>): void {
  const { server, client, connection, command } = context;
  const { acceptor, tracking, internal } = server;
  if (client.tracking === undefined || !command.flags.has('readonly')) return;
  if ((acceptor.records.flags(connection) & CONN_TRACKED) === 0) return;
  for (const { key } of keysOf(internal, command, context.args)) tracking.remember(client, nameOf(key));
}

/** The router's part between MULTI and EXEC, for requests that the framer could not accept by itself. */

import type { Answer, CommandContext } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import { OOM } from '../../../acceptor/scheduling/gate.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import type { Command } from '../../../config/commands/table.js';
import { evictsAnywhere } from '../../../config/index.js';
import { Failure, Status } from '../../../rings/messages/value.js';
import { CROSS_SLOT } from '../../partition/routing/refusals.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { WatchParts } from '../watches.js';
import { discardTransaction, execAbort } from './state.js';

type Parts = Environment & RequestParts & ClientParts & StatsParts & WatchParts;

const QUEUED = new Status('QUEUED');
const NOT_ALLOWED = new Failure('ERR Command not allowed inside a transaction');

/** Counts a request that is refused before it runs, and fails its transaction. Returns its reply. */
export function reject(server: Parts, connection: Connection, command: Command | undefined, error: Failure): Failure {
  if (command !== undefined) server.stats.noteRejected(command);
  if (connection.queue !== undefined) connection.queue.hasFailed = true;
  if (command?.name !== 'exec') return error;
  discardTransaction(server, server.clients.of(connection));
  return error === CROSS_SLOT ? error : execAbort(error.text.replace(/^ERR /, ''));
}

/** Answers a queued request that has passed the ordinary checks. */
export function confirmQueued({ server, client, connection, command }: CommandContext<Parts & ClusterParts>): Answer {
  if (command.flags.has('no_multi')) return reject(server, connection, command, NOT_ALLOWED);
  if (command.isRefusedWhenFull && !server.routing.crossSlot.splits(client) && exceedsMemory(server)) {
    return reject(server, connection, command, new Failure(OOM));
  }
  connection.queue?.addFlagsOf(command);
  return QUEUED;
}

/** Whether memory seems full. Only the shards know exactly, so EXEC checks again. */
function exceedsMemory({ config, counters, acceptor }: Parts): boolean {
  const { current, memoryLimit } = config;
  const isFull = !evictsAnywhere(current) && current.maxmemory !== 0 && counters.liveBytes >= memoryLimit;
  acceptor.engine.exports.setMayBeFull(isFull);
  return isFull;
}

/** The subcommands of GROUP that serve other nodes' split requests (partition/locks, transactions/split). */
import { type CommandContext, type Handlers, NO_REPLY } from '../../../acceptor/clients/handler.js';
import { Failure } from '../../../rings/messages/value.js';
import type { NodeLocks } from '../../partition/locks/node-locks.js';
import { parseCount } from '../../partition/protocol/parse.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { TransactionParts } from '../../transactions/multi/parts.js';
import { awaitChange } from '../../transactions/multi/watched.js';

/** Anybody else could keep all clients from their keys. */
function locksOf({ server, connection, isQueued }: CommandContext<ClusterParts>): NodeLocks {
  const { locks } = server.routing;
  if (locks === undefined || connection.hops === 0 || isQueued) throw new Error('only another node may lock slots');
  return locks;
}

const NOT_QUIET = new Failure('TRYAGAIN these slots may have been written lately');
const AWAIT_MAX_MS = 10_000;

export const LOCK_HANDLERS: Handlers<TransactionParts> = {
  // The framer has taken those that it can answer (engine/wire/quiet.ts).
  'group|quiet': () => NOT_QUIET,
  'group|await': ({ server, client, words: [ms = ''], isQueued }) =>
    awaitChange(server, client, isQueued ? 0 : Math.min(parseCount(ms), AWAIT_MAX_MS)),
  'group|lock': (context) => locksOf(context).answer(context.client, context.args),
  'group|unlock': (context) => {
    locksOf(context).unlock(context.client);
    // No holder waits for this, and a reply would cost both nodes a system call.
    return NO_REPLY;
  },
};

/** Lets a lookup wait on a node that lacks its lease, which it may soon have again. */
import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { Connection } from '../../acceptor/connection/connection.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import type { Command } from '../../config/commands/table.js';
import type { ClusterParts } from '../topology/parts.js';

/**
 * Undefined if the request does not wait. Otherwise resolves to the error that it would have got, or to undefined if it can be
 * routed now. That error stays the same, because a later LOADING would not become a miss.
 */
export function awaitLease(
  { gate, misses, groups }: SchedulingParts & ClientParts & ClusterParts,
  connection: Connection,
  command: Command,
): Promise<string | undefined> | undefined {
  const error = gate.isFenced ? gate.refusal(command) : undefined;
  if (error === undefined || !misses.waits(connection, command, error)) return undefined;
  const service = groups.standing.awaitService();
  if (service === undefined) return undefined;
  connection.command.setDiverted(true);
  return service.then(() => {
    connection.command.setDiverted(false);
    return gate.isLoading ? error : undefined;
  });
}

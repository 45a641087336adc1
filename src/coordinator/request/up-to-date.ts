/** Read barriers for the commands that the acceptor answers from this node's copy of replicated state. */

import type { Handler } from '../../acceptor/clients/handler.js';
import type { Connection } from '../../acceptor/connection/connection.js';
import { Failure } from '../../rings/messages/value.js';
import type { ClusterParts } from '../topology/parts.js';

/** With a log, waits until this node has all acknowledged writes. Undefined if there is no need. */
export function readBarrier(
  server: ClusterParts,
  connection: Connection,
  obeysLocks = false,
): Promise<Failure | undefined> | undefined {
  const log = server.replication();
  if (log === undefined || log.mayRead(connection)) return undefined;
  if (server.cluster.isEnabled && log.lane.reads.acceptsStale(connection)) return undefined;
  return log.readable(obeysLocks ? connection : undefined).then(
    () => undefined,
    (error: Error) => new Failure(error.message),
  );
}

/** Wraps a handler that reads state other than keys. With a log, it waits until this node has all acknowledged changes. */
export function upToDate<Parts extends ClusterParts>(handler: Handler<Parts>): Handler<Parts> {
  return (context) => {
    const log = context.isLogged ? undefined : context.server.replication();
    if (log === undefined) return handler(context);
    return log.definitionsReadable().then(
      () => handler(context),
      (error: Error) => new Failure(error.message),
    );
  };
}

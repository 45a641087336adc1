/** Wraps a handler that reads replicated state other than keys. */

import type { Handler } from '../../acceptor/clients/handler.js';
import { Failure } from '../../rings/messages/value.js';
import type { ClusterParts } from '../topology/parts.js';

/** With a log, waits until this node has all acknowledged changes. */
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

/** Ends a search whose client has left. */
import { setMaxListeners } from 'node:events';
import type { CommandContext } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import { Failure } from '../../../rings/messages/value.js';
import { type Inquiry, TIMEOUT_MS } from '../../search/inquiry.js';

const CHECK_MS = 50;

export const LEFT: Failure = new Failure('ERR the search has ended, because its client has closed the connection');

/** Each shard and each group gets a listener, and Node.js would warn of more than ten. */
export function newController(): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  return controller;
}

/**
 * The signal's reason is LEFT. A client that has closed its socket looks the same as one that has closed only its
 * sending side, and waits. So the search goes on until its time limit. If it has none, the default one starts then.
 */
export async function untilClientLeaves<T>(
  { server, connection, client }: CommandContext<Environment>,
  { isUnlimited }: Inquiry,
  search: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const left = newController();
  let deadline: number | undefined;
  const hasLeft = (): boolean | undefined => {
    if (connection.closed) return true;
    // An aborted HTTP request looks like a half-closed one, which then gets LEFT as its response.
    if (connection.socket.inProcess) return client.origin?.destroyed || client.origin?.readableEnded;
    if (!connection.ended || !isUnlimited) return false;
    deadline ??= server.now() + TIMEOUT_MS;
    return server.now() >= deadline;
  };
  let isWatched = false;
  const timer = setInterval(() => {
    // The socket of a client that waits for a reply is not read otherwise.
    if (!isWatched) connection.watch(true);
    else if (hasLeft()) left.abort(LEFT);
    isWatched = true;
  }, CHECK_MS).unref();
  try {
    return await search(left.signal);
  } finally {
    clearInterval(timer);
    if (isWatched) connection.watch(false);
  }
}

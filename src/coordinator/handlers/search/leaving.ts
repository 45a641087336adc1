/** Ends a search whose client has left. */
import { setMaxListeners } from 'node:events';
import type { CommandContext } from '../../../acceptor/clients/handler.js';
import { Failure } from '../../../rings/messages/value.js';

const CHECK_MS = 50;

/** Only a client that has closed just its sending side reads this. It looks the same as one that has left. */
export const LEFT: Failure = new Failure('ERR the search has ended, because its client has closed the connection');

/** Each shard and each group gets a listener, and Node.js would warn of more than ten. */
export function newController(): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  return controller;
}

/** The signal's reason is LEFT. */
export async function untilClientLeaves<T>(
  { connection, client }: CommandContext,
  search: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const left = newController();
  const hasLeft = (): boolean | undefined =>
    connection.closed || (connection.socket.inProcess ? client.origin?.destroyed : connection.ended);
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

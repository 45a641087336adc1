/** Which clients are idle, for the option `timeout`: those to whom nothing goes and from whom nothing comes, and who wait for no answer. */
import type { Connection } from '../connection/connection.js';

/** What was seen at the last look. */
export interface IdleWatch {
  /** Bytes that the client has taken since it came. */
  taken: number;
  /** When it was last seen to wait for an answer, or to take one. Milliseconds. */
  servedAt: number;
}

/** Since when a client is idle, if it is at all. */
export function idleSince(watch: IdleWatch, connection: Connection, now: number): number {
  const taken = takenBy(connection);
  if (isAwaitingAnswer(connection) || taken !== watch.taken) watch.servedAt = now;
  watch.taken = taken;
  return Math.max(watch.servedAt, connection.lastActive);
}

/** Also one of a command of the acceptor (WAIT), and of a request that is kept while all clients are paused. */
function isAwaitingAnswer({ exchanges, isInCommand, isHeld, input }: Connection): boolean {
  return exchanges.length !== 0 || isInCommand || (isHeld && input !== undefined);
}

/** Bytes that a client has taken since it came. */
export function takenBy({ socket }: Connection): number {
  return socket.bytesWritten - socket.writableLength;
}

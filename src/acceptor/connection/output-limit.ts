/** Checks a client's unread output against client-output-buffer-limit. */
import type { ClientSocket } from '../../base/socket/client-socket.js';
import type { Config } from '../../config/index.js';

/** State kept between checks. Times are in milliseconds, and 0 while the condition does not hold. */
export interface UnreadWatch {
  /** Total bytes that the client has consumed. */
  taken: number;
  /** Since when pending output has made no progress. */
  stalledSince: number;
  /** Since when the soft limit has been exceeded. */
  aboveSince: number;
}

export interface Unread {
  /** Bytes that wait for the client to read. */
  readonly pending: number;
  /** Those of them that occupy buffer memory, and the pushes that wait for a reply. */
  readonly buffered: number;
  /** Total bytes that the client has consumed. */
  readonly taken: number;
}

/** Total bytes that have left the socket's write queue. */
export function takenBy({
  socket,
}: {
  readonly socket: Pick<ClientSocket, 'bytesWritten' | 'writableLength'>;
}): number {
  return socket.bytesWritten - socket.writableLength;
}

/** True if output is above the hard limit, or has been above the soft limit or stalled for `softSeconds`. */
export function exceedsOutputLimit(
  watch: UnreadWatch,
  { pending, buffered, taken }: Unread,
  { hardBytes, softBytes, softSeconds }: Config['clientOutputBufferLimit']['pubsub'],
  now: number,
): boolean {
  if (pending === 0 && buffered === 0) {
    watch.stalledSince = 0;
    watch.aboveSince = 0;
    return false;
  }
  if (hardBytes > 0 && buffered > hardBytes) return true;
  if (pending === 0) watch.stalledSince = 0;
  else if (taken !== watch.taken || watch.stalledSince === 0) {
    watch.taken = taken;
    watch.stalledSince = now;
  }
  if (softBytes === 0 || buffered <= softBytes) watch.aboveSince = 0;
  else if (watch.aboveSince === 0) watch.aboveSince = now;
  if (softSeconds === 0) return false;
  const tooLong = (since: number) => since !== 0 && now - since > softSeconds * 1000;
  return tooLong(watch.aboveSince) || tooLong(watch.stalledSince);
}

/** With up to this many clients, their memory is measured on demand. */
export const MEASURE_ON_DEMAND_MAX = 200;

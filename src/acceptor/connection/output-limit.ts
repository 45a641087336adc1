/** When somebody has left too much of what they were sent unread: a limit of client-output-buffer-limit, watched over time. */
import type { Config } from '../../config/index.js';

/** What was seen at the last look. Times in milliseconds; 0: it is not so. */
export interface UnreadWatch {
  /** Bytes taken since the beginning. */
  taken: number;
  /** Since when nothing was taken although something waits. */
  stalledSince: number;
  /** Since when more waits than the soft limit allows. */
  aboveSince: number;
}

export interface Unread {
  /** Bytes that have not been taken, and the part of them that takes memory. */
  readonly pending: number;
  readonly buffered: number;
  /** Bytes taken since the beginning. */
  readonly taken: number;
}

/**
 * Whether it is too much: more than the hard limit; more than the soft one for its time; or nothing at all of what waits
 * was taken for as long.
 */
export function leavesTooMuch(
  watch: UnreadWatch,
  { pending, buffered, taken }: Unread,
  { hardBytes, softBytes, softSeconds }: Config['clientOutputBufferLimit']['pubsub'],
  now: number,
): boolean {
  if (pending === 0) {
    watch.stalledSince = 0;
    watch.aboveSince = 0;
    return false;
  }
  if (hardBytes > 0 && buffered > hardBytes) return true;
  if (taken !== watch.taken || watch.stalledSince === 0) {
    watch.taken = taken;
    watch.stalledSince = now;
  }
  if (softBytes === 0 || buffered <= softBytes) watch.aboveSince = 0;
  else if (watch.aboveSince === 0) watch.aboveSince = now;
  if (softSeconds === 0) return false;
  const tooLong = (since: number) => since !== 0 && now - since > softSeconds * 1000;
  return tooLong(watch.aboveSince) || tooLong(watch.stalledSince);
}

/** Reads the outcome of a transaction that an in-process client has sent. */
import type { Reply } from './reply-parser.js';

/**
 * `replies` end with that of EXEC. Returns the commands' replies, or null if a watched key has changed. Rejects with
 * the first error, which says more than the EXECABORT after it.
 */
export async function transactionOutcome(replies: readonly Promise<Reply>[]): Promise<Reply[] | null> {
  return (await Promise.all(replies)).at(-1) as Reply[] | null;
}

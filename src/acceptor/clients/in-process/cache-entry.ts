/** A string with the attributes that its DUMP lacks, for the clients that copy keys. */
import { ReplyError } from './reply-parser.js';

/** The reply of CACHE.ENTRY. The value is null if the key exists only for a lease. */
export type CacheEntry = [
  value: Buffer | null,
  flags: number,
  staleMs: number | bigint,
  isMarked: number,
  tags: Buffer[],
];

/** Whether the server, its feature level or the selected database does not have the command that got this reply. */
export function lacksCommand(reply: unknown): boolean {
  return reply instanceof ReplyError && /^(ERR|FEATURELEVEL) /.test(reply.message);
}

/** A string with the attributes that its DUMP lacks, for the clients that copy keys. */
import { type Reply, ReplyError } from './reply-parser.js';

/** The reply of CACHE.ENTRY. The value is null if the key exists only for a lease. */
export type CacheEntry = [
  value: Buffer | null,
  flags: number,
  staleMs: number | bigint,
  isMarked: number,
  tags: Buffer[],
];

/** What the replies of CACHE.GET and CACHE.TAGS tell, at feature level 8. */
export function olderEntry(got: Reply, tags: Reply): CacheEntry | null {
  if (!Array.isArray(got) || String(got[0]) === 'miss') return null;
  return [got[1] as Buffer | null, 0, 0, Number(String(got[0]) !== 'fresh'), tags as Buffer[]];
}

/** Whether the server, its feature level or the selected database does not have the command that got this reply. */
export function lacksCommand(reply: unknown): boolean {
  return reply instanceof ReplyError && /^(ERR|FEATURELEVEL) /.test(reply.message);
}

/** A string with the attributes that its DUMP lacks, for the clients that copy keys. */
import { ReplyError } from './reply-parser.js';
import type { Word } from './request-writer.js';

/** The reply of CACHE.ENTRY. The value is null if the key exists only for a lease. */
export type CacheEntry = [
  value: Buffer | null,
  flags: number,
  staleMs: number | bigint,
  isMarked: number,
  tags: Buffer[],
];

/**
 * The requests that recreate a string. Undefined if it has no attributes. `expiry` is in milliseconds, and negative for
 * none.
 */
export function requestsOfEntry(
  key: Uint8Array,
  [value, flags, period, isMarked, tags]: CacheEntry,
  expiry: number | bigint,
  kind: 'relative' | 'absolute',
): Word[][] | undefined {
  if (flags === 0 && period === 0 && isMarked === 0 && tags.length === 0) return undefined;
  const at = kind === 'absolute' ? 'AT' : '';
  const request: Word[] = ['CACHE.SET', key, value as Buffer];
  if (expiry >= 0 && period !== 0) request.push(`PX${at}`, expiry, 'STALE', period);
  if (flags !== 0) request.push('MCFLAGS', flags);
  if (isMarked !== 0) request.push('OUTDATED');
  if (tags.length !== 0) request.push('TAGS', ...tags);
  // PX alone cannot say that the stale period has begun.
  return expiry < 0 ? [request] : [request, [`PEXPIRE${at}`, key, expiry]];
}

/** Whether the server, its feature level or the selected database does not have the command that got this reply. */
export function lacksCommand(reply: unknown): boolean {
  return reply instanceof ReplyError && /^(ERR|FEATURELEVEL) /.test(reply.message);
}

/** Parses the time to live given in a request. */
import { DURATION_EXPECTED, parseDuration } from '../../base/duration.js';
import { Problem } from '../problem.js';

const SECOND = 1000;

/** Returns milliseconds. A number without a unit means seconds. Throws 400 if invalid. */
export function ttlMs(ttl: string | number): number {
  const ms = typeof ttl === 'number' ? Math.round(ttl * SECOND) : parseDuration(ttl, SECOND);
  if (ms === undefined || !Number.isSafeInteger(ms) || ms <= 0) {
    throw new Problem(400, `'${ttl}' is no time to live: expected seconds, or ${DURATION_EXPECTED}`);
  }
  return ms;
}

/** The SET options for `?ttl=`; `keep` preserves the current expiry. */
export function ttlWords(ttl: string | null | undefined): (string | number)[] {
  if (ttl === null || ttl === undefined) return [];
  return ttl === 'keep' ? ['KEEPTTL'] : ['PX', ttlMs(ttl)];
}

/** The core's periods, in milliseconds. Only the lease matters for safety. */

/** How long an acceptor keeps a leased register unchanged. Its writers wait this long if the holder dies. */
export const LEASE_MS = 20;
/** How long the holder relies on it. The rest allows for clocks whose rates differ by up to 20 %. */
export const HOLD_MS = 16;
/** No lease is granted for this long on a key whose writer had to wait for one. */
export const CONTESTED_MS = 500;

/** A proposer lets another one's round finish for this long after the promise is on its own disk, and at most YIELD_MAX_MS. */
export const YIELD_MS = 10;
export const YIELD_MAX_MS = 100;
/** The random pause after a lost round is at most 2 ms at first, and doubles up to this. */
export const BACKOFF_MAX_MS = 64;
/** A round without a quorum's answers is repeated after this, then after twice as long each time. */
export const RETRY_MS = 200;

/** A tombstone is at least this old when it goes. */
export const TOMBSTONE_MS = 1000;

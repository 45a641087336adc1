/** The flags of scripts and functions. The bits are stored in logs. */

export const NO_WRITES = 1;
export const ALLOW_OOM = 2;
export const NO_CLUSTER = 8;
export const ALLOW_CROSS_SLOT = 16;
/** A script without a shebang line declares nothing, so its commands are checked only as it calls them. */
export const UNDECLARED = 32;
/** For SCRIPT LOAD: the run ends after compiling. */
export const COMPILE_ONLY = 64;
/** In a partitioned cluster: the run is aborted at a call that reaches beyond one slot (reach.ts). */
export const CONFINED = 128;
/** Its client takes the node for the whole cluster, so the run is aborted at a call that would cover only this group. */
export const EXPECTS_ALL = 256;
/** It was routed while its group had all keys, so the run is aborted at a call that misses any (reach.ts). */
export const UNDIVIDED = 512;
/** The flags that say how far a run may reach. */
export const REACH_FLAGS = CONFINED | EXPECTS_ALL | UNDIVIDED;

/** In the order in which FUNCTION LIST shows them. */
export const FLAGS_BY_NAME: ReadonlyMap<string, number> = new Map([
  ['no-writes', NO_WRITES],
  ['allow-oom', ALLOW_OOM],
  ['allow-stale', 4],
  ['no-cluster', NO_CLUSTER],
  ['allow-cross-slot-keys', ALLOW_CROSS_SLOT],
  // Upstash's hint to lock only the declared keys. It changes no result, so it has no bit.
  ['allow-key-locking', 0],
]);

/** A client's CLIENT TRACKING settings and pending invalidations. tracking/tracking.ts acts on them. */

import type { Answering } from '../connection/connection.js';
import type { Name } from '../pubsub/delivery.js';

/** How a client wants to be told. */
export interface TrackingMode {
  /** Number of the client that is told instead; 0: itself. */
  readonly redirect: number;
  readonly broadcast: boolean;
  /** Only what is read right behind CLIENT CACHING YES; or all but what is read behind CLIENT CACHING NO. */
  readonly optIn: boolean;
  readonly optOut: boolean;
  /** Not of what it has changed itself. */
  readonly noLoop: boolean;
}

export interface TrackingState extends TrackingMode {
  /** Of a client that is told of all keys that begin so. */
  readonly prefixes: Set<Name>;
  /** CLIENT CACHING was called, and the command that it is about has not come yet. */
  caching: boolean;
  /** There was something to tell a client that has gone. */
  isBroken: boolean;
  /** What it is told when something has been answered, in order. */
  readonly waiting: { readonly keys: Keys; readonly behind: Answering }[];
}

/** Keys that have changed; null: all keys. */
export type Keys = readonly Name[] | null;

/** A client's CLIENT TRACKING settings and pending invalidations. tracking/tracking.ts acts on them. */

import type { Answering } from '../connection/connection.js';
import type { Name } from '../pubsub/delivery.js';

/** The options of CLIENT TRACKING. */
export interface TrackingMode {
  /** Id of the client that receives the invalidations; 0 for no redirect. */
  readonly redirect: number;
  readonly broadcast: boolean;
  /** OPTIN tracks only reads directly after CLIENT CACHING YES. OPTOUT tracks all except those after CACHING NO. */
  readonly optIn: boolean;
  readonly optOut: boolean;
  /** Suppresses invalidations for the client's own writes. */
  readonly noLoop: boolean;
}

export interface TrackingState extends TrackingMode {
  /** The key prefixes watched in broadcast mode. */
  readonly prefixes: Set<Name>;
  /** CLIENT CACHING is in effect for the next command. */
  caching: boolean;
  /** An invalidation could not be delivered, because the redirect target had disconnected. */
  isBroken: boolean;
  /** Queued invalidations, in order. Each is sent after the replies identified by `behind`. */
  readonly waiting: { readonly keys: Keys; readonly behind: Answering }[];
}

/** Invalidated keys; null means all keys. */
export type Keys = readonly Name[] | null;

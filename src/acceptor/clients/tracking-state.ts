/** A client's CLIENT TRACKING settings. tracking/tracking.ts acts on them. */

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
}

/** A server's view of the guests in its process (docs/internals/partitioning.md). lifecycle/guests provides it. */

import type { Connection } from '../../acceptor/connection/connection.js';
import type { MissCurve } from '../../acceptor/stats/miss-curve.js';
import type { PeerStatus } from '../../rings/messages/consensus.js';
import type { GroupId } from './protocol/map.js';

export interface GuestSummary {
  readonly group: GroupId;
  readonly role: string;
  readonly peers: readonly PeerStatus[];
  readonly usedBytes: number;
  readonly missCurve: MissCurve;
}

export interface Guests {
  /** The guests that are running. */
  list(): readonly GuestSummary[];
  /** Whether all guests have been up to date at some time since the node started. */
  readonly haveCaughtUp: boolean;
  /** Whether some guest can't write its log. */
  readonly hasFailedLog: boolean;
  /** Hands an idle connection over to a guest, which then sends OK. Returns false if there is no such guest. */
  admit(group: GroupId, connection: Connection): boolean;
}

export const NO_GUESTS: Guests = { list: () => [], haveCaughtUp: true, hasFailedLog: false, admit: () => false };

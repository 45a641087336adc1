/** The calls that framing makes in a partitioned cluster. partition/routing/forwarder.ts implements them. */
import type { Connection } from '../connection/connection.js';

export interface Forwarding {
  /** Call before the framer gets the connection's input. */
  prepare(connection: Connection): void;
  /** Sends what the framer has just set aside for other groups. Returns how many groups will answer. */
  take(connection: Connection): number;
  /** Whether a client may have more request bytes in flight than others, because it waits for other groups. */
  maySendMore(connection: Connection): boolean;
  /** Whether another node may have this group's slot locks, so that a read of this node's data could see half of a unit. */
  missesLocks(connection?: Connection): boolean;
}

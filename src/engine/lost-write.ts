/**
 * A shard that has found no memory for a write of the log differs from its replicas. From then on it refuses all
 * commands on data (command/dispatch.ts), and its node stops serving (src/lifecycle/durability/too-small.ts).
 */
import { state } from "./state";

/** A thread that runs several shards then calls `refuseData` on each, since a write may have spanned them. */
@external("env", "lostWrite")
declare function tellHost(): void;

export function noteLostWrite(): void {
  state().logFailures++;
  refuseData();
  tellHost();
}

/** May be called without the shard lock. */
export function refuseData(): void {
  state().refusesData = true;
}

/** Call before other shards may read this one, which may have lost a write on its own thread. */
@inline
export function shareLostWrite(): void {
  if (state().refusesData) tellHost();
}

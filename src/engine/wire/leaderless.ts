/**
 * The framer's part for the leaderless database, whose keys are not in the shards (src/consensus/leaderless/values).
 */
import { COPY, FLUSHALL, MOVE, SWAPDB } from "../generated/commands";
import { Framer, framer } from "./staging";

export function setLeaderless(): void {
  framer().hasLeaderless = true;
}

/** Whether the command could reach that database from another one, so that the acceptor must see it. */
@inline
export function mayReachLeaderless(f: Framer, id: u32): bool {
  return f.hasLeaderless && (id == MOVE || id == COPY || id == SWAPDB || id == FLUSHALL);
}

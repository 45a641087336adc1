/**
 * In a partitioned cluster, checks which group owns a request's keys (docs/reference/clusters.md). A request for
 * another group is forwarded (forward.ts). The acceptor gets all that is not that simple (partition/routing).
 */
import { CACHE_LEASE, CACHE_SET, COPY, MOVE, RESTORE } from "../generated/commands";
import { FRAME_ARGC, FRAME_COMMAND } from "../layout/batch";
import { ROUTE_ELSEWHERE, ROUTE_HERE, SLOT_BINS } from "../layout/bins";
import {
  COMMAND_BLOCKING, COMMAND_DENY_OOM, COMMAND_FEEDS, COMMAND_FLAGS, COMMAND_LOCAL, COMMAND_NOT_LOADING,
  COMMAND_PAUSABLE, COMMAND_QUEUEING, COMMAND_SPLIT_ARRAY, COMMAND_SPLIT_OK, COMMAND_SPLIT_SUM, COMMAND_UNIT,
  COMMAND_WRITE,
} from "../layout/command";
import { CONN_CLUSTERED, CONN_DATABASE, CONN_FLAGS, CONN_SCREENED } from "../layout/connection";
import { BIN_SLOTS } from "../layout/placement";
import { QUEUEING_NEVER } from "../layout/queue";
import {
  DATABASE_LOCKS, LOCK_FREE, LOCK_SHARED, PLACE_AWAY, PLACE_CROSS, PLACE_KEYED, PLACE_REACHING, PLACE_ROUTE_SHIFT,
  PLACE_SCATTERED, ROUTES_BINS, ROUTES_CHECKS_LOCKS, ROUTES_CHECKS_PENDING, ROUTES_CHECKS_TAGS, ROUTES_DIVIDED,
  ROUTES_LOCKS, ROUTES_NEAR, ROUTES_PENDING, ROUTES_WRITING, SCRIPT_PUSHES, SCRIPT_WRITES, WRITING_ANYWHERE,
} from "../layout/routes";
import { commandEntry } from "./commands";
import { forward } from "./forward";
import { hasPatterns } from "./key-patterns";
import { firstKey, keyArgument, nextKey } from "./keys";
import { traitsOfScript } from "./known-scripts";
import { fitsBatch, frameAt, moveWrite, sealFrame, writeAt } from "./request";
import { slotOfArgument } from "./sharding";
import { framer } from "./staging";

/** Results of `checkOwner`. */
export const OWNED: u32 = 0;
export const FORWARDED: u32 = 1;
export const UNDECIDED: u32 = 2;

export const SPLITTABLE: u32 = COMMAND_SPLIT_SUM | COMMAND_SPLIT_OK | COMMAND_SPLIT_ARRAY;

/** A command with both flags can add what another client waits for. */
const PUSHES: u32 = COMMAND_FEEDS | COMMAND_DENY_OOM;

/** `routes` is a block as in layout/routes.ts, or 0 unless the cluster is partitioned. */
export function setRoutes(routes: u32): void {
  framer().routes = routes;
}

/** Where a frame's keys are: PLACE_... Always 0 while all keys are in this group, and stay there. */
export function locateFrame(frame: usize, database: u32): u32 {
  const routes: usize = framer().routes;
  let key = routes == 0 || load<u8>(routes, ROUTES_DIVIDED) == 0 ? <u64>0 : firstKey(frame);
  if (key == 0) return 0;
  const slot: u32 = database == 0 ? slotOfArgument(keyArgument(key)) : 0;
  const route: u32 = load<u8>(routes + (database == 0 ? slot / BIN_SLOTS : SLOT_BINS - 1 + database), ROUTES_BINS);
  let place = slot | PLACE_KEYED | (route << PLACE_ROUTE_SHIFT) | (route == ROUTE_HERE ? 0 : PLACE_AWAY);
  if (mayReach(frame)) place |= PLACE_REACHING;
  if (database != 0) return place;
  for (key = nextKey(frame, key); key != 0; key = nextKey(frame, key)) {
    const other = slotOfArgument(keyArgument(key));
    if (other != slot) place |= PLACE_CROSS;
    if (<u32>load<u8>(routes + other / BIN_SLOTS, ROUTES_BINS) != route) return place | PLACE_SCATTERED | PLACE_AWAY;
  }
  return place;
}

/** Whether a slot lock is in the way of the frame's keys. The cluster must be partitioned. */
export function meetsLock(frame: usize, database: u32): bool {
  const flags: u32 = load<u16>(commandEntry(load<u16>(frame, FRAME_COMMAND)), COMMAND_FLAGS);
  const allowed = (flags & (COMMAND_WRITE | COMMAND_UNIT)) == 0 ? LOCK_SHARED : LOCK_FREE;
  for (let key = firstKey(frame); key != 0; key = nextKey(frame, key)) {
    const lock: u32 = database == 0 ? slotOfArgument(keyArgument(key)) : DATABASE_LOCKS + database - 1;
    if (<u32>load<u8>(framer().routes + lock, ROUTES_LOCKS) > allowed) return true;
  }
  return false;
}

@inline
function mayReach(frame: usize): bool {
  const id: u32 = load<u16>(frame, FRAME_COMMAND);
  return id == MOVE || (id == COPY && load<u32>(frame, FRAME_ARGC) > 3) || hasPatterns(frame);
}

@inline
function isNear(route: u32): bool {
  return ((<u32>load<u8>(framer().routes + (route >> 3), ROUTES_NEAR) >> (route & 7)) & 1) != 0;
}

/** Scripts and EXEC are among the acceptor's commands, and must not take their fast paths. */
@inline
function mayGiveTags(id: u32, flags: u32): bool {
  return id == CACHE_SET || id == CACHE_LEASE || id == RESTORE || (flags & COMMAND_LOCAL) != 0;
}

/** Notes where a request goes that may write. Returns whether the connection now has writes for several groups. */
@inline
function noteWrite(flags: u32, place: u32): bool {
  if ((flags & (COMMAND_WRITE | COMMAND_LOCAL)) == 0) return false;
  const routes: usize = framer().routes;
  const earlier: u32 = load<u8>(routes, ROUTES_WRITING);
  const own = (place & (PLACE_KEYED | PLACE_SCATTERED)) == PLACE_KEYED ? (place >> PLACE_ROUTE_SHIFT) + 1 : WRITING_ANYWHERE;
  const all = earlier == 0 || earlier == own ? own : WRITING_ANYWHERE;
  store<u8>(routes, all, ROUTES_WRITING);
  return all == WRITING_ANYWHERE;
}

/**
 * Returns false if the request may have to wait for the connection's earlier ones (handlers/pipelined.ts): a push or a
 * script for writes in other groups, and anything for a pending slot. An import's RESTOREs do not wait.
 */
@inline
function keepsOrder(id: u32, flags: u32, place: u32): bool {
  const routes: usize = framer().routes;
  // MULTI and EXEC count for nothing: a transaction's writes are noted as they are queued.
  if ((<u32>load<u8>(commandEntry(id), COMMAND_QUEUEING) & QUEUEING_NEVER) == 0 && noteWrite(flags, place)) {
    if ((flags & COMMAND_UNIT) != 0 || ((flags & PUSHES) == PUSHES && id != RESTORE)) return false;
  }
  return load<u8>(routes, ROUTES_CHECKS_PENDING) == 0 || ((flags & COMMAND_LOCAL) == 0 && !meetsPending(routes));
}

function meetsPending(routes: usize): bool {
  for (let key = firstKey(frameAt); key != 0; key = nextKey(frameAt, key)) {
    const slot = slotOfArgument(keyArgument(key));
    if (((<u32>load<u8>(routes + (slot >> 3), ROUTES_PENDING) >> (slot & 7)) & 1) != 0) return true;
  }
  return false;
}

/** Checks the current request, and forwards it if it can. `isOrdinary`: its connection needs no further checks. */
export function checkOwner(connection: usize, id: u32, flags: u32, args: u32, isOrdinary: bool = false): u32 {
  if (load<u8>(framer().routes, ROUTES_CHECKS_TAGS) != 0 && mayGiveTags(id, flags)) return UNDECIDED;
  const end = writeAt;
  const size = sealFrame(id, args);
  // Padding would be taken for an argument if the request is parked and its connection closes.
  moveWrite(end);
  const database: u32 = load<u8>(connection, CONN_DATABASE);
  if (load<u8>(framer().routes, ROUTES_CHECKS_LOCKS) != 0 && meetsLock(frameAt, database)) return UNDECIDED;
  const place = locateFrame(frameAt, database);
  const isScript = (flags & COMMAND_UNIT) != 0 && (place & (PLACE_KEYED | PLACE_CROSS)) == PLACE_KEYED;
  const mayBeKnown = isScript && isOrdinary && framer().paused == 0;
  const traits = mayBeKnown ? traitsOfScript(connection, id, place >> PLACE_ROUTE_SHIFT) : 0;
  if (traits != 0 && (traits & SCRIPT_PUSHES) == 0) flags &= ~COMMAND_UNIT;
  if (load<u8>(framer().routes, ROUTES_DIVIDED) != 0 && !keepsOrder(id, flags, place)) return UNDECIDED;
  if (traits != 0) flags = (flags & ~COMMAND_LOCAL) | ((traits & SCRIPT_WRITES) != 0 ? COMMAND_WRITE : 0);
  if ((place & (PLACE_CROSS | PLACE_AWAY | PLACE_REACHING)) == 0) return OWNED;
  const state: u32 = load<u16>(connection, CONN_FLAGS);
  if ((place & (PLACE_SCATTERED | PLACE_REACHING)) != 0) return UNDECIDED;
  if ((place & PLACE_CROSS) != 0 && ((flags & SPLITTABLE) == 0 || (state & CONN_CLUSTERED) != 0)) return UNDECIDED;
  if ((place & PLACE_AWAY) == 0) return OWNED;
  const route = place >> PLACE_ROUTE_SHIFT;
  if (route < ROUTE_ELSEWHERE || (state & CONN_SCREENED) != 0) return UNDECIDED;
  if ((state & CONN_CLUSTERED) != 0 && !isNear(route)) return UNDECIDED;
  // These would keep a shared link waiting, or must wait here.
  const unusual = COMMAND_LOCAL | COMMAND_BLOCKING | (framer().paused & (COMMAND_PAUSABLE | COMMAND_NOT_LOADING));
  if ((flags & unusual) != 0 || !fitsBatch(connection, size)) return UNDECIDED;
  forward(connection, commandEntry(id), route, flags);
  return FORWARDED;
}

/** Whether the sealed request may join a transaction unchecked. EXEC finds the transaction's group. */
export function mayQueue(connection: usize, flags: u32): bool {
  const place = locateFrame(frameAt, load<u8>(connection, CONN_DATABASE));
  noteWrite(flags, place);
  const isClustered = (<u32>load<u16>(connection, CONN_FLAGS) & CONN_CLUSTERED) != 0;
  return (place & (PLACE_CROSS | PLACE_REACHING | (isClustered ? PLACE_AWAY : 0))) == 0;
}

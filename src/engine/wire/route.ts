/**
 * Routes a complete request. Most are staged for the shard that owns the key (staging.ts), or split over several
 * (split.ts). The rest return to acceptor/turn/acceptor-requests.ts. So does a PUBLISH, unless it repeats the
 * connection's last channel and can be batched (publish.ts). After MULTI, requests are queued (queue.ts). In a
 * partitioned cluster, the keys' owner comes first (owners.ts). handlers/router.ts lists all ways to run a command.
 */
import { parsedInteger, readCursor } from "../base/decimal";
import { argData, argLength, isExternal, nextArg } from "../command/context";
import { FRAME_HASH, FRAME_HEADER, FRAME_INDEX } from "../layout/batch";
import {
  COMMAND_ANYWHERE, COMMAND_BLOCKING, COMMAND_CURSOR, COMMAND_DENY_OOM, COMMAND_FEEDS, COMMAND_FLAGS,
  COMMAND_LOCAL, COMMAND_NO_AUTH, COMMAND_QUEUEING, COMMAND_SLOW, COMMAND_WRITE,
} from "../layout/command";
import {
  BROKEN_TOO_LARGE, CONN_ARGC, CONN_AUTHENTICATED, CONN_COMMAND, CONN_FLAGS, CONN_LEADERLESS, CONN_MONITOR, CONN_QUEUE,
  CONN_QUEUEING, CONN_READS_HERE, CONN_REDIRECTED, CONN_RESTRICTED, CONN_SUBSCRIBED, FRAMED_ALL, FRAMED_BROKEN,
  FRAMED_LOCAL, FRAMED_REMOTE, LOCAL_ARITY, LOCAL_BUSY, LOCAL_COMMAND, LOCAL_LEADERLESS, LOCAL_NO_AUTH, LOCAL_PAUSED,
  LOCAL_QUEUED, LOCAL_REDIRECTED, LOCAL_REFUSED, LOCAL_SPREAD, LOCAL_SUBSCRIBED, LOCAL_UNKNOWN, LOCAL_UNROUTED,
} from "../layout/connection";
import { SCAN_COUNT_MAX } from "../layout/cursor";
import { QUEUE_UNANSWERED, QUEUEING_CHECKED, QUEUEING_NEVER } from "../layout/queue";
import { ROUTES_QUIET_COMMAND } from "../layout/routes";
import { concernsWaiters } from "../wait/route";
import { commandEntry, fitsArity } from "./commands";
import { isForAcceptor, pausedFor } from "./gate";
import { admitGrowth } from "./charge";
import { hasPatterns } from "./key-patterns";
import { hasCompleteGroups } from "./key-run";
import { firstKeyBy, keyArgument, KeyCursor, keysLeft, nextKey, takesKeys } from "./keys";
import { mayReachLeaderless } from "./leaderless";
import { showToMonitors } from "./monitor";
import { checkOwner, FORWARDED, mayQueue, OWNED, SPLITTABLE } from "./owners";
import { gatherMessage } from "./publish";
import { addToQueue, shardsOfRequest } from "./queue";
import { enterQuietRead } from "./quiet";
import {
  fitsBatch, forgetKept, frameAt, isInHeap, isWhole, markExternals, moveToHeap, sealFrame, takeOutOfHeap,
} from "./request";
import { checkLongLocks } from "./long-locks";
import { stageLongWrite } from "./long-write";
import { mayRun, mayRunOnAnyKeys } from "./rights";
import { hashOfArgument, shardOfArgument } from "./sharding";
import { splitRequest } from "./split";
import { FRAME_MAX, Framer, framer, stage } from "./staging";
import { enterSubcommand } from "./subcommands";

/** Connection flags that call for extra checks. Most connections have only CONN_AUTHENTICATED. */
const UNUSUAL: u32 =
  CONN_AUTHENTICATED | CONN_SUBSCRIBED | CONN_RESTRICTED | CONN_REDIRECTED | CONN_MONITOR | CONN_QUEUEING
  | CONN_LEADERLESS;
/** The acceptor matches more keys than this against ACL patterns, in slices. Their frame is always in the heap. */
const MATCHED_MAX: u32 = FRAME_MAX / 4;
/** Cursors carry the shard in their low bits (command/scan.ts). */
export const CURSOR_SHARD_BITS: u32 = 6;

/** Returns FRAMED_ALL when the request has been staged. */
export function routeRequest(connection: usize): u32 {
  const f = framer();
  const id: u32 = load<u16>(connection, CONN_COMMAND);
  const argc = load<u32>(connection, CONN_ARGC);
  if (id == 0) return local(connection, 0, argc, LOCAL_UNKNOWN);
  const entry = commandEntry(id);
  const flags: u32 = load<u16>(entry, COMMAND_FLAGS);
  if (!fitsArity(entry, argc) || !hasCompleteGroups(entry, argc)) return local(connection, id, argc - 1, LOCAL_ARITY);
  const isOrdinary = (load<u16>(connection, CONN_FLAGS) & UNUSUAL) == CONN_AUTHENTICATED;
  if (!isOrdinary) {
    if (isToBeQueued(connection, entry)) return queueRequest(connection, id, entry, flags, argc);
    const reason = refusal(connection, id, entry, flags, argc);
    if (reason != LOCAL_COMMAND) return local(connection, id, argc - 1, reason);
  }
  if (mayReachLeaderless(f, id)) return local(connection, id, argc - 1, LOCAL_LEADERLESS);
  if (f.routes != 0) {
    if (id == <u32>load<u16>(f.routes, ROUTES_QUIET_COMMAND) && isOrdinary && enterQuietRead(f.routes, connection)) {
      return routeRequest(connection);
    }
    const owner = checkOwner(connection, id, flags, argc - 1, isOrdinary);
    if (owner != OWNED) return owner == FORWARDED ? FRAMED_ALL : local(connection, id, argc - 1, LOCAL_UNROUTED);
  }
  if (isForAcceptor(f, connection, id, flags)) {
    if (gatherMessage(connection, id)) return FRAMED_ALL;
    if (isOrdinary && enterSubcommand(f, connection, entry)) return routeRequest(connection);
    return local(connection, id, argc - 1, (flags & COMMAND_LOCAL) != 0 ? LOCAL_COMMAND : LOCAL_PAUSED);
  }
  if (f.checksLongLocks) {
    const result = checkLongLocks(connection, id, argc - 1);
    if (result != FRAMED_ALL) return result == FRAMED_LOCAL ? local(connection, id, argc - 1, LOCAL_BUSY) : result;
  }

  const size = sealFrame(id, argc - 1);
  if (!admitGrowth(connection, entry)) return localSealed(connection, LOCAL_PAUSED);
  const fits = fitsBatch(connection, size);
  if (fits && isInHeap()) takeOutOfHeap(connection, size);
  const keys = firstKeyBy(entry, frameAt);
  let shard: u32 = 0;
  if (keys != 0) {
    const key = keyArgument(keys);
    store<u64>(frameAt, hashOfArgument(key), FRAME_HASH);
    if ((flags & (COMMAND_BLOCKING | COMMAND_FEEDS)) != 0 && concernsWaiters(frameAt, flags, f.connectionId)) {
      return localSealed(connection, LOCAL_SPREAD);
    }
    if (f.shards > 1) {
      // The acceptor divides this many keys in slices (divide.ts).
      if (size > FRAME_MAX && (flags & SPLITTABLE) != 0) return localSealed(connection, LOCAL_SPREAD);
      if (hasPatterns(frameAt)) return localSealed(connection, LOCAL_SPREAD);
      shard = shardOfArgument(f, key);
      if (keysLeft(keys) > 1 && isSpread(f, keys, shard)) {
        // A request too large for a batch may have so many keys that splitting it here would stall other clients.
        if (!fits || (flags & SPLITTABLE) == 0) return localSealed(connection, LOCAL_SPREAD);
        showToMonitors(f);
        splitRequest(f, id, entry, flags, key, keysLeft(keys));
        return FRAMED_ALL;
      }
    }
  } else if ((flags & COMMAND_SLOW) != 0) {
    // The command is slow or replies in parts, so the acceptor drives it, even with one shard.
    return localSealed(connection, LOCAL_SPREAD);
  } else if (f.routes != 0 && (flags & COMMAND_ANYWHERE) == 0 && !takesKeys(entry)) {
    // A command without keys may concern all groups.
    return localSealed(connection, LOCAL_SPREAD);
  } else if ((flags & COMMAND_CURSOR) != 0) {
    const cursor = cursorOf(frameAt + FRAME_HEADER);
    // A first page may have to cover all shards, or take several calls of one.
    if (cursor == 0 && (f.shards > 1 || hasLargeNumber(argc - 1))) return localSealed(connection, LOCAL_SPREAD);
    shard = <u32>cursor & ((1 << CURSOR_SHARD_BITS) - 1);
    if (shard >= f.shards) shard = 0;
  } else if (f.shards > 1) {
    if ((flags & COMMAND_ANYWHERE) == 0 && !takesKeys(entry)) return localSealed(connection, LOCAL_SPREAD);
    shard = f.lastShard;
  }
  showToMonitors(f);
  if (!fits) return routeLarge(connection, shard, flags);
  store<u16>(frameAt, f.index++, FRAME_INDEX);
  stage(shard, frameAt, size, flags);
  return FRAMED_ALL;
}

/**
 * Checks a request of an unauthenticated, subscribed, redirected or restricted client. Returns why it cannot run
 * (LOCAL_...), or LOCAL_COMMAND if it can. The acceptor checks permissions for its own commands.
 */
function refusal(connection: usize, id: u32, entry: usize, flags: u32, argc: u32): u32 {
  const state: u32 = load<u16>(connection, CONN_FLAGS);
  if ((state & CONN_AUTHENTICATED) == 0 && (flags & COMMAND_NO_AUTH) == 0) return LOCAL_NO_AUTH;
  if ((flags & COMMAND_LOCAL) != 0) return LOCAL_COMMAND;
  if ((state & CONN_SUBSCRIBED) != 0) return LOCAL_SUBSCRIBED;
  // The acceptor sends a reply in one piece, so that no line of MONITOR can land inside it.
  if ((state & CONN_MONITOR) != 0) return LOCAL_REFUSED;
  if ((state & CONN_LEADERLESS) != 0) return LOCAL_LEADERLESS;
  sealFrame(id, argc - 1);
  const keys = firstKeyBy(entry, frameAt);
  if ((state & CONN_RESTRICTED) != 0) {
    const isTooLong = keysLeft(keys) > MATCHED_MAX;
    if (!(isTooLong ? mayRunOnAnyKeys(connection, id) : mayRun(connection, id, frameAt, keys))) return LOCAL_REFUSED;
  }
  if ((state & CONN_REDIRECTED) == 0 || keys == 0) return LOCAL_COMMAND;
  return (flags & COMMAND_WRITE) != 0 || (state & CONN_READS_HERE) == 0 ? LOCAL_REDIRECTED : LOCAL_COMMAND;
}

function isToBeQueued(connection: usize, entry: usize): bool {
  if ((<u32>load<u16>(connection, CONN_FLAGS) & CONN_QUEUEING) == 0) return false;
  return (<u32>load<u8>(entry, COMMAND_QUEUEING) & QUEUEING_NEVER) == 0;
}

/** A doubtful request is queued too: if the acceptor refuses it, the whole transaction fails. */
function queueRequest(connection: usize, id: u32, entry: usize, flags: u32, argc: u32): u32 {
  const f = framer();
  const isOrdinary = (<u32>load<u16>(connection, CONN_FLAGS) & UNUSUAL) == (CONN_AUTHENTICATED | CONN_QUEUEING);
  const isAccepted = (flags & COMMAND_LOCAL) != 0
    ? isOrdinary && pausedFor(f, connection) == 0 && (<u32>load<u8>(entry, COMMAND_QUEUEING) & QUEUEING_CHECKED) == 0
    : (isOrdinary || refusal(connection, id, entry, flags, argc) == LOCAL_COMMAND)
      && !isForAcceptor(f, connection, id, flags);
  const size = sealFrame(id, argc - 1);
  if (f.hasBusy && (shardsOfRequest(entry, (flags & COMMAND_LOCAL) != 0) & f.busy) != 0) {
    return localSealed(connection, LOCAL_BUSY);
  }
  // SELECT is among the acceptor's commands.
  const mayReach = mayReachLeaderless(f, id) || (f.hasLeaderless && (flags & COMMAND_LOCAL) != 0);
  const isPlaced = !mayReach && (f.routes == 0 || mayQueue(connection, flags));
  const frame = addToQueue(connection, entry, size);
  if (frame == 0) {
    f.brokenReason = BROKEN_TOO_LARGE;
    return FRAMED_BROKEN;
  }
  if (isAccepted && isPlaced && !(f.mayBeFull && (flags & COMMAND_DENY_OOM) != 0)) {
    const queue: usize = load<u32>(connection, CONN_QUEUE);
    store<u32>(queue, load<u32>(queue, QUEUE_UNANSWERED) + 1, QUEUE_UNANSWERED);
    return FRAMED_ALL;
  }
  f.stoppedFrame = <u32>frame;
  f.stoppedReason = LOCAL_QUEUED;
  f.stoppedInHeap = 0;
  return FRAMED_LOCAL;
}

/** Whether one of the keys after `first` belongs to another shard. */
function isSpread(f: Framer, first: KeyCursor, shard: u32): bool {
  for (let key = nextKey(frameAt, first); key != 0; key = nextKey(frameAt, key)) {
    if (shardOfArgument(f, keyArgument(key)) != shard) return true;
  }
  return false;
}

/** Whether one of the frame's arguments could be a COUNT beyond one call of a shard. */
function hasLargeNumber(args: u32): bool {
  for (let arg = frameAt + FRAME_HEADER; args != 0; args--, arg = nextArg(arg)) {
    if (cursorOf(arg) > <i64>SCAN_COUNT_MAX) return true;
  }
  return false;
}

/** An invalid cursor gives -1. Any shard can refuse it. */
function cursorOf(arg: usize): i64 {
  return isExternal(arg) || !readCursor(argData(arg), argLength(arg)) ? -1 : parsedInteger();
}

/** A request for the acceptor: it reads the frame at `stoppedFrame` and then calls `releaseRequest`. */
export function local(connection: usize, id: u32, args: u32, reason: u32): u32 {
  sealFrame(id, args);
  return localSealed(connection, reason);
}

function localSealed(connection: usize, reason: u32): u32 {
  const f = framer();
  // External arguments are freed only together with a frame in the heap.
  if (!isWhole(connection)) moveToHeap(connection, 0);
  markExternals(connection);
  f.stoppedFrame = <u32>frameAt;
  f.stoppedReason = reason;
  f.stoppedInHeap = <u32>isInHeap();
  forgetKept(connection);
  return FRAMED_LOCAL;
}

/** Unless it can be staged, a large request goes by reference: its frame stays in this memory until the reply is there. */
export function routeLarge(connection: usize, shard: u32, flags: u32): u32 {
  const f = framer();
  if (!isInHeap() && !moveToHeap(connection, 0)) return localSealed(connection, LOCAL_UNKNOWN);
  markExternals(connection);
  forgetKept(connection);
  if (stageLongWrite(shard, frameAt, flags)) return FRAMED_ALL;
  f.stoppedFrame = <u32>frameAt;
  f.stoppedReason = shard;
  f.stoppedInHeap = 1;
  return FRAMED_REMOTE;
}

/** Builds and routes frames for the memcached protocols (layout/memcached.ts). */
import { argLength } from "../../command/context";
import { MC_AUTH, MC_BINARY_LOCAL, MC_BINARY_REFUSED, MC_LOCAL, MC_REFUSED, MC_TEXT } from "../../generated/commands";
import { hashOf } from "../../index/hash";
import { shardAmong } from "../../index/placement";
import { FRAME_HASH, FRAME_HEADER, FRAME_INDEX } from "../../layout/batch";
import { COMMAND_FLAGS, COMMAND_LOCAL } from "../../layout/command";
import {
  CONN_ARGC, CONN_COMMAND, CONN_FLAGS, CONN_RESTRICTED, FRAMED_ALL, FRAMED_LOCAL, LOCAL_BUSY, LOCAL_COMMAND,
  LOCAL_PAUSED, LOCAL_REFUSED, LOCAL_UNROUTED,
} from "../../layout/connection";
import { MC_MODE, MC_TEXT_OPTIONS } from "../../layout/memcached";
import { commandEntry } from "../commands";
import { pausedFor } from "../gate";
import { firstKeyBy, takesKeys } from "../keys";
import { showToMonitors } from "../monitor";
import { checkOwner, FORWARDED, OWNED } from "../owners";
import {
  beginRequest, fitsBatch, frameAt, isInHeap, moveWrite, sealFrame, takeOutOfHeap, writeArgument, writeAt,
} from "../request";
import { checkLongLocks } from "../long-locks";
import { mayRun } from "../rights";
import { local, routeLarge } from "../route";
import { framer, stage } from "../staging";

/** Begins a frame whose first argument is its key. */
@inline
export function beginKeyed(connection: usize, command: u32, key: usize, keyBytes: u32): void {
  beginRequest();
  store<u16>(connection, command, CONN_COMMAND);
  store<u32>(connection, 1, CONN_ARGC);
  writeArgument(key, keyBytes);
}

/** Appends a zeroed options argument of `bytes` bytes, and returns its address. */
@inline
export function addOptions(connection: usize, bytes: u32): usize {
  const at = writeAt + 4;
  store<u32>(writeAt, bytes);
  for (let i: u32 = 0; i < bytes; i += 4) store<u32>(at + i, 0);
  moveWrite(at + bytes);
  countArgument(connection);
  return at;
}

@inline
export function countArgument(connection: usize): void {
  store<u32>(connection, load<u32>(connection, CONN_ARGC) + 1, CONN_ARGC);
}

/** Stages the finished frame, or hands it to the acceptor. Returns FRAMED_... */
export function routeMemcached(connection: usize): u32 {
  const f = framer();
  const id: u32 = load<u16>(connection, CONN_COMMAND);
  const argc = load<u32>(connection, CONN_ARGC);
  if (id == MC_AUTH || id == MC_LOCAL || id == MC_BINARY_LOCAL) return local(connection, id, argc, LOCAL_COMMAND);
  const entry = commandEntry(id);
  if ((load<u8>(connection, CONN_FLAGS) & CONN_RESTRICTED) != 0 && !maySend(connection, id, entry)) {
    return local(connection, id, argc, LOCAL_REFUSED);
  }
  const flags: u32 = load<u16>(entry, COMMAND_FLAGS);
  if (f.routes != 0) {
    // A refused value is gone, so its request can't be sent on as it came.
    const owner = checkOwner(connection, id, id == MC_REFUSED || id == MC_BINARY_REFUSED ? COMMAND_LOCAL : flags, argc);
    if (owner != OWNED) return owner == FORWARDED ? FRAMED_ALL : local(connection, id, argc, LOCAL_UNROUTED);
  }
  if ((flags & pausedFor(f, connection)) != 0) return local(connection, id, argc, LOCAL_PAUSED);
  if (f.checksLongLocks) {
    const result = checkLongLocks(connection, id, argc);
    if (result != FRAMED_ALL) return result == FRAMED_LOCAL ? local(connection, id, argc, LOCAL_BUSY) : result;
  }
  const size = sealFrame(id, argc);
  const fits = fitsBatch(connection, size);
  if (fits && isInHeap()) takeOutOfHeap(connection, size);
  let shard: u32 = 0;
  if (takesKeys(entry)) {
    const key = frameAt + FRAME_HEADER;
    const hash = hashOf(key + 4, argLength(key));
    store<u64>(frameAt, hash, FRAME_HASH);
    shard = shardAmong(key + 4, argLength(key), f.shards);
  } else if (f.shards > 1) {
    shard = f.lastShard;
  }
  showToMonitors(f);
  if (!fits) return routeLarge(connection, shard, flags);
  store<u16>(frameAt, f.index++, FRAME_INDEX);
  stage(shard, frameAt, size, flags);
  return FRAMED_ALL;
}

/** Whether a restricted user may send the frame that has been built. The key is its first argument. */
export function maySend(connection: usize, id: u32, entry: usize): bool {
  return mayRun(connection, id, frameAt, firstKeyBy(entry, frameAt));
}

/** Answers with a constant text. */
export function answer(connection: usize, text: u32): u32 {
  beginRequest();
  store<u16>(connection, MC_TEXT, CONN_COMMAND);
  store<u32>(connection, 0, CONN_ARGC);
  store<u32>(addOptions(connection, MC_TEXT_OPTIONS), text, MC_MODE);
  return routeMemcached(connection);
}

/** Hands a line to the acceptor to answer. */
export function leaveToAcceptor(connection: usize, line: usize, length: u32): u32 {
  beginKeyed(connection, MC_LOCAL, line, length);
  return routeMemcached(connection);
}

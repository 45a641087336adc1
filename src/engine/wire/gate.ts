/** The framer's side of the gate (acceptor/scheduling/gate.ts). */
import { argLength, isExternal, nextArg } from "../command/context";
import * as C from "../generated/commands";
import { FRAME_HEADER } from "../layout/batch";
import { CHUNK_HEADER } from "../layout/chunk";
import { COMMAND_DENY_OOM, COMMAND_LOCAL, COMMAND_NEWER } from "../layout/command";
import { CONN_DATABASE } from "../layout/connection";
import { hasLevel, levelOfRdbType } from "../level";
import { frameAt } from "./request";
import { Framer } from "./staging";

/** The flags (COMMAND_...) that the gate holds back in the connection's database. */
@inline
export function pausedFor(f: Framer, connection: usize): u32 {
  return f.paused | (<u32>(f.fullDatabases >> <u64>load<u8>(connection, CONN_DATABASE)) & 1) * COMMAND_DENY_OOM;
}

/** Whether the current request goes to the acceptor: it is one of its commands, or the gate holds it back. */
@inline
export function isForAcceptor(f: Framer, connection: usize, id: u32, flags: u32): bool {
  const matched = flags & (COMMAND_LOCAL | pausedFor(f, connection));
  return matched != 0 && (matched != COMMAND_NEWER || isTooNew(f, id));
}

function isTooNew(f: Framer, id: u32): bool {
  if (id != C.RESTORE) return id > f.lastAllowed;
  const payload = nextArg(nextArg(frameAt + FRAME_HEADER));
  if (argLength(payload) == 0) return false;
  const first = isExternal(payload) ? <usize>load<u32>(payload, 4) + CHUNK_HEADER : payload + 4;
  return !hasLevel(levelOfRdbType(load<u8>(first)));
}

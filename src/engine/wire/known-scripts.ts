/**
 * The scripts that the framer may forward like plain commands. The acceptor enters one when it has just run at another
 * group, and its source shows that it keeps to its declared keys (partition/routing/single-forwarder.ts).
 */
import { argLength, isExternal } from "../command/context";
import { hashOf } from "../index/hash";
import { FRAME_HEADER } from "../layout/batch";
import { CONN_DIALECT } from "../layout/connection";
import { KNOWN_SCRIPTS, ROUTES_BUNDLE, ROUTES_KNOWS_SCRIPTS, ROUTES_SCRIPTS, SCRIPT_TRAITS } from "../layout/routes";
import { frameAt } from "./request";
import { framer } from "./staging";

/**
 * An entry without its traits. `name` is the command's first argument: a digest or a source. Each route and dialect
 * (CONN_DIALECT) has a relay of its own, and those of one group may lead to different nodes.
 */
function identityOf(id: u32, route: u32, dialect: u32, name: usize, length: u32): u64 {
  const way = (<u64>dialect << 32) | ((id << 8) | route);
  return (hashOf(name, length) + way * 0x9e3779b97f4a7c15) & ~<u64>SCRIPT_TRAITS;
}

function entryOf(identity: u64): usize {
  return framer().routes + ROUTES_SCRIPTS + 8 * (<u32>(identity >> 32) % KNOWN_SCRIPTS);
}

/** The first argument's `length` bytes are at ROUTES_BUNDLE. `traits` are SCRIPT_... */
export function enterScript(id: u32, route: u32, dialect: u32, length: u32, traits: u32): void {
  const identity = identityOf(id, route, dialect, framer().routes + ROUTES_BUNDLE, length);
  store<u64>(entryOf(identity), identity | traits);
}

/** SCRIPT_... for the current request, which runs a script. 0 if that is not known for this route. */
export function traitsOfScript(connection: usize, id: u32, route: u32): u32 {
  const name = frameAt + FRAME_HEADER;
  if (load<u8>(framer().routes, ROUTES_KNOWS_SCRIPTS) == 0 || isExternal(name)) return 0;
  const identity = identityOf(id, route, load<u16>(connection, CONN_DIALECT), name + 4, argLength(name));
  const difference = load<u64>(entryOf(identity)) ^ identity;
  return difference <= SCRIPT_TRAITS ? <u32>difference : 0;
}

/**
 * Layout of the framer's routes in a partitioned cluster (wire/owners.ts, wire/forward.ts): one block in the acceptor's
 * memory, which partition/routing/route-table.ts fills.
 *
 * Compiled by `tsc` and by `asc`.
 */
/** u8 by bin: ROUTE_HERE, ROUTE_WAIT, or ROUTE_ELSEWHERE plus a number for the owner. */
export const ROUTES_BINS: u32 = 0;
/** u8: 0 while all keys are in this group, and stay there. No key needs a check then. */
export const ROUTES_DIVIDED: u32 = 192;
/** u8: 1 if the next call of the framer must leave to the acceptor whatever may give a key tags. */
export const ROUTES_CHECKS_TAGS: u32 = 193;
/** u8: 1 if the next call of the framer must look at ROUTES_LOCKS. */
export const ROUTES_CHECKS_LOCKS: u32 = 194;
/** u8: 1 if the next call of the framer must look at ROUTES_PENDING. */
export const ROUTES_CHECKS_PENDING: u32 = 195;
/** u32: the most requests that the next call of the framer may forward. */
export const ROUTES_FORWARD_LIMIT: u32 = 196;
/** u32: the bytes used at ROUTES_RECORDS. */
export const ROUTES_USED: u32 = 200;
/** u32: the time for ROUTES_WRITTEN_AT. */
export const ROUTES_NOW: u32 = 204;
/** u16: the id of GROUP if the next call of the framer may take GROUP QUIET (wire/quiet.ts), and else 0. */
export const ROUTES_QUIET_COMMAND: u32 = 208;
/** u8: where the connection's unanswered writes have gone: 0 if it has none, the route plus 1, or WRITING_ANYWHERE. */
export const ROUTES_WRITING: u32 = 210;
export const WRITING_ANYWHERE: u32 = 255;
/** u8: 1 if the next call of the framer may look at ROUTES_SCRIPTS. */
export const ROUTES_KNOWS_SCRIPTS: u32 = 211;
/** A bit by route: a guest of this node leads that group, so cluster clients are not redirected for it. */
export const ROUTES_NEAR: u32 = 224;
/** The requests that the last call has forwarded: u8 route, 0 once taken | u8 spare | u16 mark | u32 bytes | bytes */
export const ROUTES_RECORDS: u32 = 256;
export const RECORDS_SIZE: u32 = 256 * 1024;
/** The result of `takeForwarded`: one route's requests. */
export const ROUTES_BUNDLE: u32 = ROUTES_RECORDS + RECORDS_SIZE;
/** u8 by slot lock (partition/locks): LOCK_... The slots of database 0 are first, and then the other databases. */
export const ROUTES_LOCKS: u32 = ROUTES_BUNDLE + RECORDS_SIZE + 64;
export const DATABASE_LOCKS: u32 = 16384;
export const LOCKS: u32 = DATABASE_LOCKS + 64;
/** u32 by slot: when its last exclusive lock ended, in monotonic milliseconds that wrap around. */
export const ROUTES_WRITTEN_AT: u32 = ROUTES_LOCKS + LOCKS;
/** A bit by slot: an earlier request of the connection has yet to use it, or may read it again. */
export const ROUTES_PENDING: u32 = ROUTES_WRITTEN_AT + 4 * DATABASE_LOCKS;
export const PENDING_SIZE: u32 = DATABASE_LOCKS / 8;
/** u64 by hash: the scripts that the framer may forward (wire/known-scripts.ts). The low bits are SCRIPT_... */
export const ROUTES_SCRIPTS: u32 = ROUTES_PENDING + PENDING_SIZE;
export const KNOWN_SCRIPTS: u32 = 1024;
export const ROUTES_SIZE: u32 = ROUTES_SCRIPTS + 8 * KNOWN_SCRIPTS;

export const SCRIPT_KNOWN: u32 = 1;
export const SCRIPT_WRITES: u32 = 2;
/** It may add what another client waits for, or publish. */
export const SCRIPT_PUSHES: u32 = 4;
export const SCRIPT_TRAITS: u32 = 7;

export const LOCK_FREE: u32 = 0;
export const LOCK_SHARED: u32 = 1;
export const LOCK_EXCLUSIVE: u32 = 2;

/** A bundle: u32 route | u32 requests | for each: u32 mark, u32 where it ends in the bundle | the requests */
export const BUNDLE_ROUTE: u32 = 0;
export const BUNDLE_COUNT: u32 = 4;
export const BUNDLE_ENTRIES: u32 = 8;
export const BUNDLE_ENTRY: u32 = 8;

/** A request's mark is the index of its reply, with this bit if it changes data. */
export const MARK_WRITES: u32 = 0x8000;

/** The result of `locateFrame` is 0 without keys. Else it has PLACE_KEYED, and the first key's slot in database 0. */
export const PLACE_SLOT: u32 = 0x3fff;
export const PLACE_KEYED: u32 = 0x4000;
/** The keys are in several slots. */
export const PLACE_CROSS: u32 = 0x8000;
/** Some key's route is not ROUTE_HERE. */
export const PLACE_AWAY: u32 = 0x10000;
/** The keys have several routes. */
export const PLACE_SCATTERED: u32 = 0x20000;
/** The command may use more than its keys: a pattern, or another database. */
export const PLACE_REACHING: u32 = 0x40000;
/** The first key's route starts at this bit. */
export const PLACE_ROUTE_SHIFT: u32 = 20;

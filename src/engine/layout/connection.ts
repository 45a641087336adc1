/**
 * Layout of a connection record: the framer's state between reads, in the acceptor's memory.
 *
 * Compiled by `tsc` and by `asc`.
 */
/** u32: arguments of the current request that are still to come; 0 between requests. */
export const CONN_ARGS_LEFT: u32 = 0;
/** u32: arguments of the current request in all. */
export const CONN_ARGC: u32 = 4;
/** u32: bytes of the current argument still to come, or CONN_NO_ARGUMENT before its length is known. */
export const CONN_BYTES_LEFT: u32 = 8;
/** u32: block with the part of the request's frame that has arrived, 0 if none; its used bytes and its capacity. */
export const CONN_FRAME: u32 = 12;
export const CONN_FRAME_USED: u32 = 16;
export const CONN_FRAME_CAPACITY: u32 = 20;
/** u32: block with an unfinished line, and its length. */
export const CONN_CARRY: u32 = 24;
export const CONN_CARRY_LENGTH: u32 = 28;
/** u32: number of the next exchange. */
export const CONN_EXCHANGE: u32 = 32;
/** u32: last chunk of the long argument that is arriving, 0 if none is. */
export const CONN_CHUNK: u32 = 36;
/** u32: bytes that the current request holds in the acceptor's memory. */
export const CONN_HELD: u32 = 40;
export const CONN_DATABASE: u32 = 44;
export const CONN_PROTOCOL: u32 = 45;
/** u16: the database and the protocol together. */
export const CONN_DIALECT: u32 = CONN_DATABASE;
/** u16: CONN_AUTHENTICATED and so on. */
export const CONN_FLAGS: u32 = 46;
/** u16: the current request's command. */
export const CONN_COMMAND: u32 = 48;
/** u16: the letter case of its name (FRAME_SPELLING_SHIFT). */
export const CONN_SPELLING: u32 = 50;
/** u32 and i32: option bits and expiry of a partly read memcached request (layout/memcached.ts). */
export const CONN_BITS: u32 = 52;
export const CONN_TIME: u32 = 56;
/** u32, in place of CONN_BITS while a RESP connection has CONN_QUEUEING: its queue (queue.ts). */
export const CONN_QUEUE: u32 = 52;
/** u32: the user's permission block (layout/rights.ts). If 0, the acceptor checks every request. */
export const CONN_RIGHTS: u32 = 60;
export const CONN_SIZE: u32 = 64;

export const CONN_NO_ARGUMENT: u32 = 0xffffffff;

export const CONN_AUTHENTICATED: u32 = 1;
export const CONN_NO_TOUCH_FLAG: u32 = 2;
/** Frame one request a call (CLIENT REPLY SKIP and other states that change with every command). */
export const CONN_SINGLE: u32 = 4;
/** A memcached connection. It is undecided until its first byte selects text or binary. */
export const CONN_MEMCACHED: u32 = 8;
export const CONN_UNDECIDED: u32 = 16;
/** Subscribed, in RESP2: only a few commands are allowed. */
export const CONN_SUBSCRIBED: u32 = 32;
/** Reads emit notes (CLIENT TRACKING). */
export const CONN_TRACKED: u32 = 64;
/** The user is restricted; see CONN_RIGHTS. */
export const CONN_RESTRICTED: u32 = 128;
/** In the second byte. Requests with keys are redirected to the leader (topology/redirects.ts). */
export const CONN_REDIRECTED: u32 = 256;
/** Reads are not redirected (READONLY). */
export const CONN_READS_HERE: u32 = 512;
/** The client runs MONITOR. */
export const CONN_MONITOR: u32 = 1024;
/** The client is between MULTI and EXEC. */
export const CONN_QUEUEING: u32 = 2048;
/** In a partitioned cluster, the client gets MOVED and CROSSSLOT as from Redis Cluster. */
export const CONN_CLUSTERED: u32 = 4096;
/** The acceptor sees each of its requests for other groups: the framer forwards none. */
export const CONN_SCREENED: u32 = 8192;
/** The connection has selected the leaderless database, so the framer stages none of its requests. */
export const CONN_LEADERLESS: u32 = 16384;
/** The current request has external arguments. */
export const CONN_EXTERNALS: u32 = 32768;

/** Results of `frameResp` and `frameMemcached`. FRAMED_ALL: all input was consumed. */
export const FRAMED_ALL: u32 = 0;
/** A staging area is full: end the turn, then resume. */
export const FRAMED_FULL: u32 = 1;
/** A request for the acceptor: its own command, an error, or one with keys on several shards. */
export const FRAMED_LOCAL: u32 = 2;
/** A request whose frame is too large for the ring. */
export const FRAMED_REMOTE: u32 = 3;
/** A protocol error; the connection is closed. */
export const FRAMED_BROKEN: u32 = 4;
/** The request waits for the long-locked shard in `stoppedReason`. Call `routeParked` before framing more. */
export const FRAMED_PARKED: u32 = 7;

/** Why a request came back with FRAMED_LOCAL. */
export const LOCAL_COMMAND: u32 = 0;
export const LOCAL_UNKNOWN: u32 = 1;
export const LOCAL_ARITY: u32 = 2;
export const LOCAL_NO_AUTH: u32 = 3;
export const LOCAL_SPREAD: u32 = 4;
/** The command is currently delayed or refused (`setPaused`). */
export const LOCAL_PAUSED: u32 = 5;
/** An engine command from a subscribed client. */
export const LOCAL_SUBSCRIBED: u32 = 6;
/** An engine command that the engine's ACL check could not allow, or one from a monitor. */
export const LOCAL_REFUSED: u32 = 7;
/** A command with keys from a redirected client. */
export const LOCAL_REDIRECTED: u32 = 8;
/** In a partitioned cluster, a request that the framer can neither stage nor forward. */
export const LOCAL_UNROUTED: u32 = 9;
/** A command that is in its transaction's queue, but that the acceptor must still check and answer. */
export const LOCAL_QUEUED: u32 = 10;
/** An engine command in the leaderless database, or one that could reach it. */
export const LOCAL_LEADERLESS: u32 = 11;

export const BROKEN_MULTIBULK_LENGTH: u32 = 1;
export const BROKEN_BULK_LENGTH: u32 = 2;
export const BROKEN_EXPECTED_DOLLAR: u32 = 3;
export const BROKEN_BIG_INLINE: u32 = 4;
export const BROKEN_BIG_COUNT: u32 = 5;
export const BROKEN_BIG_BULK_COUNT: u32 = 6;
export const BROKEN_QUOTES: u32 = 7;
export const BROKEN_UNAUTHENTICATED_MULTIBULK: u32 = 8;
export const BROKEN_UNAUTHENTICATED_BULK: u32 = 9;
export const BROKEN_TOO_LARGE: u32 = 10;
/** It needs a shard of an overdue script. */
export const LOCAL_BUSY: u32 = 12;

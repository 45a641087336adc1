/**
 * Control words shared between threads, in separate cache lines: byte offsets from CONTROL.
 *
 * Compiled by `tsc` and by `asc`, though the engine reads only CLOCK_AHEAD, SAFE_TIME and NOTE_CLASSES, and otherwise
 * never sees another thread.
 */
/** Who may run the engine on a shard's memory: OWNER_... */
export const OWNER: u32 = 0;
/** 1 while the shard's thread waits for the lock. */
export const OWNER_WANTED: u32 = 64;
/** Request ring: published by the acceptor, released by the shard. Positions grow for ever, modulo 2^32. */
export const REQUESTS_HEAD: u32 = 128;
export const REQUESTS_TAIL: u32 = 192;
/** Reply ring: published by the shard, released by the acceptor. */
export const REPLIES_HEAD: u32 = 256;
export const REPLIES_TAIL: u32 = 320;
/** Commit ring: published by the consensus thread, released by the shard. */
export const COMMITS_HEAD: u32 = 832;
export const COMMITS_TAIL: u32 = 896;
/** Commit ring position up to which all batches have finished, including suspended ones. */
export const COMMITS_DONE: u32 = 960;
/** 1 while the thread whose memory this is sleeps, or is about to. */
export const SLEEPING: u32 = 384;
/** 1 while the shard waits for space in its reply ring. */
export const SPACE_WANTED: u32 = 448;
/** An instruction to the shard's thread: ORDER_... */
export const ORDER: u32 = 512;
/** f64 Unix milliseconds before which active expiry has nothing to do, as of the shard's last housekeeping. */
export const NEXT_EXPIRY: u32 = 576;
/** Slow log threshold in microseconds, signed; negative disables it. */
export const SLOW_THRESHOLD: u32 = 768;
/**
 * The expiry clock (rings/shared-clock.ts), as f64 milliseconds: its offset from the monotonic clock, and how far it is
 * ahead of the wall clock.
 */
export const CLOCK_OFFSET: u32 = 640;
export const CLOCK_AHEAD: u32 = 648;
/** Four more f64 words, by which an embedding program controls the clock. */
export const CLOCK_CONTROLS: u32 = 656;
/** How often the shard's thread has woken the acceptor. */
export const RINGS: u32 = 704;
/**
 * Snapshot handover (rings/snapshot-queue.ts). The shard's thread writes the snapshot's number, the address of its
 * first chunk, the chunk count and the outcome. The reader writes how many chunks it has read.
 */
export const SNAPSHOT_NUMBER: u32 = 1024;
export const SNAPSHOT_FIRST: u32 = 1088;
export const SNAPSHOT_CHUNKS: u32 = 1152;
export const SNAPSHOT_ENDED: u32 = 1216;
export const SNAPSHOT_READ: u32 = 1280;
/** Microseconds spent on applying the log, modulo 2^32. A replay takes about as long. */
export const APPLY_MICROS: u32 = 1344;
/** With a log: f64 Unix milliseconds, written by the acceptor (acceptor/replication/reads/safe-time.ts). */
export const SAFE_TIME: u32 = 1408;
/**
 * The event classes that the acceptor wants notes for (note.ts). A request could not set them in time for a batch from
 * the log, or for the rest of a transaction. They may change amid a command.
 */
export const NOTE_CLASSES: u32 = 1536;
/** From here to the end, in the acceptor's memory only: the ledger of the memory budget (rings/budget.ts). */
export const LEDGER: u32 = 2048;

export const OWNER_NONE: u32 = 0;
export const OWNER_SHARD: u32 = 1;
export const OWNER_ACCEPTOR: u32 = 2;
/** The acceptor's, for longer than a turn. The shard's thread sleeps meanwhile, instead of waiting for this word. */
export const OWNER_ROUND: u32 = 3;
/** Like OWNER_ROUND, for a long unit. The shard's thread is woken at its end. */
export const OWNER_LONG: u32 = 4;

export const ORDER_NONE: u32 = 0;
/** Finish what is in the ring and return. */
export const ORDER_STOP: u32 = 1;
/** For tests of recovery: throw an error, between two commands or within one. */
export const ORDER_THROW: u32 = 2;
export const ORDER_TRAP: u32 = 3;

/** The argument of `setReplicated` for a log that is on no disk. 1 is for any other log. */
export const REPLICATED_IN_MEMORY: u32 = 2;

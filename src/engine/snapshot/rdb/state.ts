/**
 * What the codec remembers between two calls, in a memory of its own: one instance works on it, on one file at a time.
 */
import { RDB_STATE, RDB_STATE_SIZE } from "../../layout/memory";

@unmanaged
export class Codec {
  /** Checksum of the file so far. */
  crc: u64;
  /** Digest of the keys so far (digest.ts), and the hash of the one that is under way. */
  digest: u64;
  hash: u64;
  keys: u64;
  /** The file's current database, NO_DATABASE before the first. */
  database: u32;
  /** Where the last call came to in what it was given. */
  consumed: u32;
  /** Taken off times to expire when they are written, in milliseconds. */
  ahead: i64;

  /** What the next key of the file has, besides a value: its time to expire, CAS id, client's flags and marks. */
  expiry: i64;
  cas: u64;
  clientFlags: u32;
  marks: u32;
  isExtended: u32;

  /** The value that is being passed over: letters of its layout, the loops that are open, bytes at once (skip.ts). */
  step: u32;
  lastStep: u32;
  loops: u32;
  bytesToSkip: u64;
  /** How often the next counted loop of it is gone through. */
  count: u64;
  /** Valkey has written the file, 9.0 or later: some numbers mean something else. */
  isValkey: u32;

  /** What the file is read for: shards, databases, the time at which a key has expired (0: none has). */
  shards: u32;
  databases: u32;
  now: i64;
  /** Keys that have expired. */
  expired: u64;
  /** The shard whose records are to be taken. */
  shard: u32;
  /** What was found: two strings, or a record and its value. */
  first: u32;
  firstBytes: u32;
  second: u32;
  secondBytes: u32;

  /** request.ts: the database that was selected last and one, 0 at the beginning; requests that the last call wrote, and keys. */
  selected: u32;
  requests: u32;
  keysSet: u32;
}

export const NO_DATABASE: u32 = u32.MAX_VALUE;

/** Keys that each logical database will have, and how many of them expire: two words each. */
export const SIZES: u32 = RDB_STATE + 256;
export const SIZES_BYTES: u32 = 256 * 8;

/** The open loops of a layout. */
export const LOOPS: u32 = SIZES + SIZES_BYTES;
/** Where the next record of each shard goes, and where there is no more room: two words each. */
export const ROOMS: u32 = LOOPS + 256;
export const ROOMS_BYTES: u32 = 256 * 8;
/** How many values of each type there were that have been passed over. */
export const PASSED: u32 = ROOMS + ROOMS_BYTES;
export const PASSED_BYTES: u32 = 256 * 4;
/** How many fields each hash template has, by its number; writers take the lowest free one. */
export const TEMPLATES: u32 = PASSED + PASSED_BYTES;
export const TEMPLATES_MAX: u32 = 2048;

@inline
export function codec(): Codec {
  return changetype<Codec>(RDB_STATE);
}

/** So many milliseconds are taken off times to expire that are written to the file. */
export function setCodecAhead(ms: f64): void {
  codec().ahead = <i64>ms;
}

/** Begins a file. */
export function initCodec(): void {
  memory.fill(RDB_STATE, 0, RDB_STATE_SIZE);
  codec().database = NO_DATABASE;
}

export function codecCrc(): u64 {
  return codec().crc;
}

export function codecDigest(): u64 {
  return codec().digest;
}

export function codecKeys(): f64 {
  return <f64>codec().keys;
}

export function codecConsumed(): u32 {
  return codec().consumed;
}

/**
 * The format of a log entry's data. It is opaque to the Raft core.
 *
 *   entry     u8 kind (LOG_...) | u8 length of the origin's id
 *             u16 format: ENTRY_FORMAT, or less in entries from releases without feature levels
 *             f32 milliseconds by which the time is ahead of the wall clock; 0 in entries from earlier versions
 *             f64 time in Unix milliseconds, from the leader's clock; never decreases along the log
 *             f64 sequence: counts the origin's proposals since its boot, from 1. For fractions see leader-run.ts
 *             u48 boot: increases each time the origin starts
 *             u8 shards | u8 databases of the origin; 0 from releases that placed keys by ranges of the keyed hash
 *             40 bytes id of the origin (the proposing node), padded with 0
 *             payload
 *
 *   LOG_BATCHES   sections: u32 shard | u32 bytes | batches (engine/layout/batch.ts) with BATCH_LOGGED and a place
 *   LOG_LOCAL     a change that needs several shards: see local-change.ts
 *   LOG_TICK      no payload: only advances the time. With an origin, it takes the place of a withdrawn proposal
 *   LOG_GENESIS   a cluster's first entry: see genesis.ts
 *   LOG_COMPARE   u8 0: prepare for a digest of the state; 1: compute the digest as of this entry
 *   LOG_LEVEL     u8 the feature level from this entry on (commands/levels.ts); never lowers it
 *   LOG_UNITS     transactions and scripts: see unit-records.ts
 *   LOG_ACCEPTORS who keeps the leaderless database: see acceptors.ts
 *   LOG_WRITES    the write commands of scripts and transactions: see writes-entry.ts
 *   LOG_SCRIPTS   only a proposal, like LOG_UNITS. The leader runs its scripts, and logs it as LOG_UNITS with their results
 *
 * Entries of writes also record a limit of their origin: see string-max.ts.
 *
 * Batches refer to the origin's connections and exchanges; other nodes run them without replies. An origin's entries
 * take effect exactly once and in sequence order. A duplicate or out-of-order entry is skipped, and the origin
 * retries every entry that it has not seen applied (Raft dissertation, section 6.3). From feature level 8 on,
 * LOG_BATCHES may have no origin: a single node has written it at once (consensus/tail.ts), and never retries it.
 */
import {
  readFloat32,
  readFloat64,
  readUint16,
  readUint32,
  writeBigUint64,
  writeFloat32,
  writeFloat64,
  writeUint16,
  writeZeroBytes,
} from './numbers.js';

export const LOG_BATCHES = 1;
export const LOG_LOCAL = 2;
export const LOG_TICK = 3;
export const LOG_GENESIS = 4;
export const LOG_COMPARE = 5;
export const LOG_LEVEL = 6;
export const LOG_UNITS = 7;
export const LOG_ACCEPTORS = 8;
export const LOG_WRITES = 9;
export const LOG_SCRIPTS = 10;
/** First payload byte of a LOG_COMPARE entry: compute the digest now. */
export const COMPARE_MAKE = 1;

/**
 * Releases without feature levels stored their number of commands in this field. They refuse an entry with a higher
 * number, and so never misread ours. Do not raise it: a new kind of entry needs a feature level instead.
 */
export const ENTRY_FORMAT = 256;

export const ENTRY_KIND = 0;
const ENTRY_ORIGIN_LENGTH = 1;
const ENTRY_FORMAT_AT = 2;
const ENTRY_AHEAD = 4;
const ENTRY_TIME = 8;
const ENTRY_SEQUENCE = 16;
const ENTRY_BOOT = 24;
const ENTRY_SHARDS = 30;
const ENTRY_DATABASES = 31;
const ENTRY_ORIGIN = 32;
const ORIGIN_MAX = 40;
export const ENTRY_HEADER = ENTRY_ORIGIN + ORIGIN_MAX;

/** Errors for the clients of a proposal. */
export const UNCONFIRMED = 'UNKNOWNOUTCOME the write was not confirmed in time: it may be done, or still be done later';
export const NO_DISK_ROOM = 'OOM the disk has no room for a write of this size: the write was not done';

/** What such an error becomes for a read that was logged only to keep its place. Its outcome is never in doubt. */
export function errorForRead(error: string): string {
  const ending = 'this read was queued with a write, and has no result';
  if (error.startsWith('UNKNOWNOUTCOME ')) return `TRYAGAIN the log has not answered: ${ending}`;
  return error.replace(/the write was not done$/, ending);
}

export const SECTION_SHARD = 0;
export const SECTION_BYTES = 4;
export const SECTION_HEADER = 8;

/** The options of an entry's origin that its batches depend on. Those of the node that applies it may differ. */
export interface Placement {
  readonly shards: number;
  readonly databases: number;
}

export interface EntryHead extends Placement {
  readonly kind: number;
  readonly format: number;
  readonly timeMs: number;
  /** How far `timeMs` is ahead of the leader's wall clock. */
  readonly aheadMs: number;
  readonly sequence: number;
  readonly boot: bigint;
  readonly origin: string;
}

/** An entry without an origin needs no placement. */
type NewHead = Omit<EntryHead, 'aheadMs' | 'format' | keyof Placement> & Partial<Placement>;

/** Writes the header at the start of `data`. The leader sets the time later, with stampEntry(). */
export function writeEntryHead(data: Uint8Array, head: NewHead): void {
  writeZeroBytes(data, 0, ENTRY_HEADER);
  data[ENTRY_KIND] = head.kind;
  data[ENTRY_ORIGIN_LENGTH] = head.origin.length;
  writeUint16(data, ENTRY_FORMAT_AT, ENTRY_FORMAT);
  writeFloat64(data, ENTRY_TIME, head.timeMs);
  writeFloat64(data, ENTRY_SEQUENCE, head.sequence);
  writeBigUint64(data, ENTRY_BOOT, head.boot);
  data[ENTRY_SHARDS] = head.shards ?? 0;
  data[ENTRY_DATABASES] = head.databases ?? 0;
  for (let i = 0; i < head.origin.length; i++) data[ENTRY_ORIGIN + i] = head.origin.charCodeAt(i);
}

/** The last ones read. Consecutive entries mostly share them, which saves a BigInt, a string and its hash. */
let lastBoot = { number: 0, boot: 0n };
let lastOrigin = '';

function readBoot(data: Uint8Array): bigint {
  const number = readUint32(data, ENTRY_BOOT) + readUint16(data, ENTRY_BOOT + 4) * 2 ** 32;
  if (number !== lastBoot.number) lastBoot = { number, boot: BigInt(number) };
  return lastBoot.boot;
}

function readOrigin(data: Uint8Array): string {
  const length = data[ENTRY_ORIGIN_LENGTH] as number;
  let isSame = length === lastOrigin.length;
  for (let i = 0; isSame && i < length; i++) isSame = data[ENTRY_ORIGIN + i] === lastOrigin.charCodeAt(i);
  if (!isSame) lastOrigin = String.fromCharCode(...data.subarray(ENTRY_ORIGIN, ENTRY_ORIGIN + length));
  return lastOrigin;
}

export function readEntryHead(data: Uint8Array): EntryHead {
  if (data.length < ENTRY_ORIGIN) throw new RangeError(`an entry of ${data.length} bytes has no header`);
  return {
    kind: data[ENTRY_KIND] as number,
    format: readUint16(data, ENTRY_FORMAT_AT),
    timeMs: readFloat64(data, ENTRY_TIME),
    aheadMs: readFloat32(data, ENTRY_AHEAD),
    sequence: readFloat64(data, ENTRY_SEQUENCE),
    boot: readBoot(data),
    shards: data[ENTRY_SHARDS] as number,
    databases: data[ENTRY_DATABASES] as number,
    origin: readOrigin(data),
  };
}

/** Whether an entry is a node's write, rather than the leader's housekeeping. */
export function mayWrite({ kind, origin }: EntryHead): boolean {
  return origin !== '' || kind === LOG_BATCHES || kind === LOG_WRITES;
}

/** Sets the leader's time of appending, and how far that time is ahead of its wall clock. */
export function stampEntry(data: Uint8Array, timeMs: number, aheadMs: number): void {
  writeFloat32(data, ENTRY_AHEAD, aheadMs);
  writeFloat64(data, ENTRY_TIME, timeMs);
}

/** One shard's part of a LOG_BATCHES entry. */
export interface Section {
  readonly shard: number;
  /** Byte offsets in the entry's data. */
  readonly start: number;
  readonly end: number;
}

export function readSections(data: Uint8Array): Section[] {
  const sections: Section[] = [];
  for (let at = ENTRY_HEADER; at < data.byteLength;) {
    const start = at + SECTION_HEADER;
    const end = start + readUint32(data, at + SECTION_BYTES);
    sections.push({ shard: readUint32(data, at + SECTION_SHARD), start, end });
    at = end;
  }
  return sections;
}

/**
 * Per-connection state: a circular queue of in-flight requests, and the parser's position in the current reply.
 *
 *   head      the oldest request without a reply
 *   sent      the first one that has not been written
 *   tail      one past the last one
 *
 * These counters only increase; a request's index in the queue is its number & mask.
 */
import { allocateZeroed } from "./base";

/** Entry flag: the request was due within the measured period. */
export const MEASURED: u8 = 1;
/** The write of a read-modify-write, or of a lookup that missed. */
export const SECOND: u8 = 2;
/** A write of the preload phase. */
export const PRELOAD: u8 = 4;
/** A handshake request (AUTH, HELLO, SELECT), written by the host. */
export const SETUP: u8 = 8;
/** Already counted as sent, so a retry does not count it again. */
export const COUNTED: u8 = 16;
/** A replay has added it to learn whether a key exists. An error reply to it fails no request. */
export const PROBE: u8 = 32;

@unmanaged
export class Entry {
  /** Scheduled and actual send time, in microseconds. */
  intended: f64;
  sent: f64;
  key: u32;
  version: u32;
  /** The key's floor (for a read) or clean version (for a write) at send time. See verify.ts. */
  baseVersion: u32;
  scan: u16;
  operation: u8;
  flags: u8;
}
export const ENTRY_SIZE: usize = 32;

@unmanaged
export class Connection {
  number: u32;
  /** Index of the cluster node that it connects to. */
  node: u32;
  /** In a replay: the recorded database that it has selected. */
  database: u32;
  isOpen: bool;
  /** Backpressure: the socket has unsent data. */
  isBlocked: bool;
  /** It is on the list of connections with requests to write. */
  isDirty: bool;
  entries: usize;
  mask: u32;
  head: u32;
  sent: u32;
  tail: u32;
  events: u32;

  // Parser state (wire/): what is expected next, how much of it is left, and what is known of the reply so far.
  mode: u32;
  left: u64;
  elements: i64;
  first: u32;
  status: u32;
  found: u32;
  /** Size of the value in the current reply. */
  foundBytes: u32;
  flags: u32;
  line: usize;
  lineLength: u32;
  /** Bytes of the current reply in earlier reads, and its start address in this read. */
  bytes: u32;
  replyStart: usize;

  // Value verification (wire/value.ts): state, progress, and the four words of the value's header.
  isChecked: bool;
  isIntact: bool;
  valueBytes: u32;
  valueLength: u32;
  valueKey: u32;
  valueVersion: u32;
  valueHeaderLength: u32;
  valueTag: u32;

  // Datagrams (datagram.ts).
  slots: usize;
  nextId: u32;
  oldestId: u32;
  datagramsInFlight: u32;
}

/** Buffer size for a line that spans reads. A longer line is truncated. */
export const LINE_BUFFER_SIZE: u32 = 1024;

let connections: usize = 0;
export let connectionCount: u32 = 0;

export function initConnections(count: u32, pipeline: u32): void {
  connectionCount = count;
  connections = allocateZeroed(count * offsetof<Connection>());
  let capacity: u32 = 16;
  while (capacity < pipeline + 8) capacity <<= 1;
  for (let i: u32 = 0; i < count; i++) {
    const c = connectionAt(i);
    c.number = i;
    c.entries = allocateZeroed(capacity * ENTRY_SIZE);
    c.mask = capacity - 1;
    c.line = allocateZeroed(LINE_BUFFER_SIZE);
  }
}

@inline
export function connectionAt(number: u32): Connection {
  return changetype<Connection>(connections + <usize>number * offsetof<Connection>());
}

@inline
export function entryAt(c: Connection, number: u32): Entry {
  return changetype<Entry>(c.entries + <usize>(number & c.mask) * ENTRY_SIZE);
}

/** Number of unanswered requests, including those not yet written. */
@inline
export function inFlight(c: Connection): u32 {
  return c.tail - c.head + c.datagramsInFlight;
}

/** Appends an entry. The caller ensures that the queue has space. */
@inline
export function push(c: Connection): Entry {
  return entryAt(c, c.tail++);
}

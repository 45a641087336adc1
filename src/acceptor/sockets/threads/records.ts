/**
 * What the acceptor and an I/O thread send each other: records in one ring for each direction. A record has four words
 * (size, kind, socket id, value), and then `value` bytes if its kind has a payload.
 *
 * Flow control is by credit, as in TCP: the receiver confirms the bytes that it has passed on, and the sender stops at
 * a send window of unconfirmed bytes. So a ring is always emptied promptly, and a slow client delays no other.
 */
import type { Socket } from 'node:net';
import { Countdown } from '../../../rings/countdown.js';
import { Doorbell } from '../../../rings/doorbell.js';
import { RingConsumer, type RingMemory, RingProducer, recordSize } from '../../../rings/ring.js';
import type { MemoryViews } from '../../../shards/wasm/copy.js';
import type { TlsSettings } from '../../tls/settings.js';

// Both directions.

/** Payload: bytes from or for the client. */
export const DATA = 1;
/** The value is a number of DATA bytes that have been passed on: to the kernel, or to the framer. */
export const CONFIRM = 2;
/** The sender of DATA has closed its side. */
export const END = 3;
/** The socket is closed at once. */
export const CLOSE = 4;

// To the thread.

/** A `Handover` is waiting in the message port. */
export const OPEN = 5;
/** Closes the socket once all DATA is written. The value limits that time in milliseconds, unless it is 0. */
export const CLOSE_SOON = 6;
/** The thread exits once its sockets are closed, or after `value` milliseconds. */
export const STOP = 7;

// To the acceptor.

/** The socket is ready, after its handshake if it has one. The value is its file descriptor. */
export const OPENED = 8;
/** Precedes OPENED if the handshake has resumed a session. */
export const RESUMED = 9;
/** Payload: a `HandshakeFailure` as JSON. The socket is closed. */
export const FAILED = 10;

/** The thread confirms output whenever this much is unconfirmed. */
export const CONFIRM_OUTPUT_BYTES = 32 * 1024;
/** The longest payload, and the longest read. */
export const PAYLOAD_MAX = 64 * 1024;

export interface Handover {
  readonly socket: Socket;
  /** The size of one read. The acceptor confirms input in such steps, and the send window is two of them. */
  readonly readBytes: number;
  /** `settings` is left out if they are those of the last handshake. */
  readonly tls?: { readonly settings: TlsSettings | undefined; readonly limitMs: number };
}

const HEADER_BYTES = 16;
const RING_BYTES = 512 * 1024;
/** Each control word has a cache line of its own. */
const LINE = 64;
const CONTROL_BYTES = 4 * LINE;

export function ringsMemory(): SharedArrayBuffer {
  return new SharedArrayBuffer(2 * (CONTROL_BYTES + RING_BYTES));
}

/** How all I/O threads wake the acceptor: by the doorbell from its event loop, by the countdown from pace.ts. */
export class AcceptorBells {
  readonly memory: SharedArrayBuffer;
  readonly doorbell: Doorbell;
  readonly countdown: Countdown;

  constructor(memory = new SharedArrayBuffer(2 * LINE)) {
    this.memory = memory;
    this.doorbell = new Doorbell(new Int32Array(memory), 0);
    this.countdown = new Countdown(new Int32Array(memory), LINE);
  }

  /** Announces published records, which are worth so many short requests. */
  ring(requests: number): void {
    if (!this.doorbell.ring()) this.countdown.subtract(requests);
  }
}

/** One side's ends of the two rings. */
export class Records implements MemoryViews {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  readonly words: BigInt64Array;
  readonly #header: Int32Array;
  readonly #producer: RingProducer;
  readonly #consumer: RingConsumer;
  readonly threadBell: Doorbell;
  /** The fields of the record that `next` has found. `payload` is an offset in `bytes`, and a multiple of 8. */
  kind = 0;
  id = 0;
  value = 0;
  payload = 0;
  /** The position up to which this round reads. */
  #until = 0;

  constructor(memory: SharedArrayBuffer, side: 'acceptor' | 'thread') {
    this.bytes = new Uint8Array(memory);
    this.view = new DataView(memory);
    this.words = new BigInt64Array(memory);
    const words = new Int32Array(memory);
    this.#header = words;
    const own = side === 'acceptor' ? 0 : CONTROL_BYTES + RING_BYTES;
    const other = CONTROL_BYTES + RING_BYTES - own;
    const ringAt = (at: number): RingMemory => ({
      words,
      head: at + LINE,
      tail: at + 2 * LINE,
      data: at + CONTROL_BYTES,
      capacity: RING_BYTES,
    });
    this.#consumer = new RingConsumer(ringAt(own));
    this.#producer = new RingProducer(ringAt(other));
    this.threadBell = new Doorbell(words, 0);
  }

  /** Adds a record. Returns the offset at which to put its payload before `publish`, or -1 if the ring is full. */
  add(kind: number, id: number, value: number, payloadBytes: number): number {
    const size = recordSize(HEADER_BYTES + payloadBytes);
    const at = this.#producer.claim(size);
    if (at < 0) return -1;
    const header = this.#header;
    header[at >> 2] = size;
    header[(at >> 2) + 1] = kind;
    header[(at >> 2) + 2] = id;
    header[(at >> 2) + 3] = value;
    this.#producer.commit(size);
    return at + HEADER_BYTES;
  }

  /** Shows the added records to the other side. If there were any, it returns true, and the caller must ring. */
  publish(): boolean {
    return this.#producer.publish();
  }

  /** Moves to the next record. Returns false at the end of this round. Payloads stay valid until then. */
  next(): boolean {
    const at = this.#consumer.isPast(this.#until) ? -1 : this.#consumer.next();
    if (at < 0) return false;
    const header = this.#header;
    this.kind = header[(at >> 2) + 1] as number;
    this.id = header[(at >> 2) + 2] as number;
    this.value = header[(at >> 2) + 3] as number;
    this.payload = at + HEADER_BYTES;
    this.#consumer.advance(header[at >> 2] as number);
    return true;
  }

  /** One round: `read` gets the records that have been published so far from `next`. */
  poll(read: () => void): void {
    this.#until = this.#consumer.head;
    read();
    this.#consumer.release();
  }

  hasMore(): boolean {
    return this.#consumer.hasMore();
  }
}

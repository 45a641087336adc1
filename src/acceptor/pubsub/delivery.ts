/**
 * A message being delivered. It is encoded lazily, once per protocol version, into a slab (connection/slab.ts).
 * All subscribers share those bytes.
 *
 *   RESP2   *3 message channel payload      *4 pmessage pattern channel payload
 *   RESP3   >3 ...                          >4 ...
 */

import type { Slab, Text } from '../connection/slab.js';
import type { MessageRun } from './message-run.js';
import type { Posts } from './posts.js';

type MessageKind = 'message' | 'pmessage' | 'smessage';

/** A channel or pattern name as latin1: one character per byte. */
export type Name = string;

/** The RESP text between a message's type byte and its channel or pattern name. */
const MESSAGE = Buffer.from('3\r\n$7\r\nmessage\r\n');
const PMESSAGE = Buffer.from('4\r\n$8\r\npmessage\r\n');
const SMESSAGE = Buffer.from('3\r\n$8\r\nsmessage\r\n');
const ARRAY = 0x2a;
const PUSH = 0x3e;

/** A custom message encoder, such as for Server-Sent Events. */
export type MessageEncoder = (delivery: Delivery) => Buffer;

/** The slab range of an encoded message. Saved because the slab's own range changes with each allocation. */
interface EncodedRange {
  bytes: Buffer;
  start: number;
  end: number;
}

const NOTHING = Buffer.alloc(0);

export class Delivery {
  readonly #posts: Posts;
  kind: MessageKind = 'message';
  channel: Name = '';
  /** Set for a pmessage only. */
  pattern: Name | undefined;
  /** Undefined if the message is for all subscribers. */
  isForClusterClients: boolean | undefined;
  #run: MessageRun | undefined;
  #from: Uint8Array = NOTHING;
  #start = 0;
  #end = 0;
  readonly #encoded2: EncodedRange = { bytes: NOTHING, start: 0, end: 0 };
  readonly #encoded3: EncodedRange = { bytes: NOTHING, start: 0, end: 0 };
  readonly #customEncoded = new Map<MessageEncoder, Buffer>();

  constructor(posts: Posts) {
    this.#posts = posts;
  }

  /** Sets the payload. The bytes must not change until all subscribers have been called. */
  setPayload(from: Uint8Array, start: number, end: number): void {
    this.#from = from;
    this.#start = start;
    this.#end = end;
  }

  /** Starts a new message with the current payload. */
  as(kind: MessageKind, channel: Name, pattern?: Name): this {
    this.kind = kind;
    this.channel = channel;
    this.pattern = pattern;
    this.#run = undefined;
    this.#encoded2.end = 0;
    this.#encoded3.end = 0;
    if (this.#customEncoded.size !== 0) this.#customEncoded.clear();
    return this;
  }

  /** Starts a run of already encoded messages. Subscribers may call only `text` on it. */
  ofRun(run: MessageRun): this {
    this.#run = run;
    this.#encoded2.end = 0;
    this.#encoded3.end = 0;
    return this;
  }

  /** Encodes the message once per encoder. Callers may keep the result but must not change it. */
  encodeWith(form: MessageEncoder): Buffer {
    let bytes = this.#customEncoded.get(form);
    if (bytes === undefined) {
      bytes = form(this);
      this.#customEncoded.set(form, bytes);
    }
    return bytes;
  }

  /** Returns a copy of the payload. */
  payload(): Buffer {
    return Buffer.from(this.#from.subarray(this.#start, this.#end));
  }

  /** The message in RESP. Valid until the turn ends. */
  text(isResp3: boolean): Text {
    const encoded = isResp3 ? this.#encoded3 : this.#encoded2;
    if (encoded.end !== 0) return encoded;
    if (this.#run !== undefined) return this.#copy(this.#run, isResp3, encoded);
    return isResp3 ? this.#write(PUSH, this.#posts.resp3, encoded) : this.#write(ARRAY, this.#posts.resp2, encoded);
  }

  #copy(run: MessageRun, isResp3: boolean, encoded: EncodedRange): Text {
    const slab = isResp3 ? this.#posts.resp3 : this.#posts.resp2;
    const { bytes, start, end } = slab.begin(run.end - run.start);
    run.copyTo(bytes, start, isResp3);
    encoded.bytes = bytes;
    encoded.start = start;
    encoded.end = end;
    return encoded;
  }

  #write(mark: number, slab: Slab, encoded: EncodedRange): Text {
    const { kind, channel, pattern } = this;
    const head = kind === 'message' ? MESSAGE : kind === 'pmessage' ? PMESSAGE : SMESSAGE;
    const length = this.#end - this.#start;
    const names = bulkBytes(channel.length) + (pattern === undefined ? 0 : bulkBytes(pattern.length));
    const { bytes, start, end } = slab.begin(1 + head.length + names + bulkBytes(length));
    bytes[start] = mark;
    bytes.set(head, start + 1);
    let at = start + 1 + head.length;
    if (pattern !== undefined) at = writeBulk(pattern, bytes, at);
    at = writeBulk(channel, bytes, at);
    at = writeLength(length, bytes, at);
    copy(this.#from, this.#start, this.#end, bytes, at);
    bytes[end - 2] = 0x0d;
    bytes[end - 1] = 0x0a;
    encoded.bytes = bytes;
    encoded.start = start;
    encoded.end = end;
    return encoded;
  }
}

/** Up to this length, a byte loop is faster than a call. */
const LOOP_MAX = 96;

function copy(from: Uint8Array, start: number, end: number, to: Buffer, at: number): void {
  if (end - start > LOOP_MAX) to.set(from.subarray(start, end), at);
  else for (let i = start, j = at; i < end; i++, j++) to[j] = from[i] as number;
}

export function digitsOf(length: number): number {
  let digits = 1;
  for (let limit = 10; length >= limit; limit *= 10) digits++;
  return digits;
}

export function bulkBytes(length: number): number {
  return digitsOf(length) + length + 5;
}

/** Writes a bulk string's first line, or with another `mark` any line with a number. Returns the end offset in `to`. */
export function writeLength(length: number, to: Buffer, start: number, mark = 0x24): number {
  const last = start + digitsOf(length);
  to[start] = mark;
  for (let at = last, rest = length; at > start; at--, rest = (rest / 10) | 0) to[at] = 0x30 + (rest % 10);
  to[last + 1] = 0x0d;
  to[last + 2] = 0x0a;
  return last + 3;
}

/** Returns the end offset in `to`. */
export function writeBulk(name: Name, to: Buffer, start: number): number {
  const { length } = name;
  const at = writeLength(length, to, start);
  if (length > LOOP_MAX) to.write(name, at, 'latin1');
  else for (let i = 0; i < length; i++) to[at + i] = name.charCodeAt(i);
  to[at + length] = 0x0d;
  to[at + length + 1] = 0x0a;
  return at + length + 2;
}

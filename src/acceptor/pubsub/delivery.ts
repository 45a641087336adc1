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

export type MessageKind = 'message' | 'pmessage' | 'smessage';

/** A channel or pattern name as latin1: one character per byte. */
export type Name = string;

/** The encoded prefix before the payload, per protocol. */
export interface Heads {
  readonly resp2: Buffer;
  readonly resp3: Buffer;
}

export function headsOf(kind: MessageKind, ...names: readonly Name[]): Heads {
  const words = [kind, ...names].map((word) => `$${word.length}\r\n${word}\r\n`).join('');
  const count = names.length + 2;
  return {
    resp2: Buffer.from(`*${count}\r\n${words}`, 'latin1'),
    resp3: Buffer.from(`>${count}\r\n${words}`, 'latin1'),
  };
}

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
  #heads: Heads | undefined;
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
  as(kind: MessageKind, channel: Name, pattern: Name | undefined, heads: Heads): this {
    this.kind = kind;
    this.channel = channel;
    this.pattern = pattern;
    this.#heads = heads;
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
    const { resp2, resp3 } = this.#heads as Heads;
    return isResp3 ? this.#write(resp3, this.#posts.resp3, encoded) : this.#write(resp2, this.#posts.resp2, encoded);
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

  #write(head: Buffer, slab: Slab, encoded: EncodedRange): Text {
    const length = this.#end - this.#start;
    const line = lengthLine(length);
    const { bytes, start, end } = slab.begin(head.length + line.length + length + 2);
    const lineAt = copy(head, 0, head.length, bytes, start);
    const at = copy(line, 0, line.length, bytes, lineAt);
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

/** Returns the end offset in `to`. */
function copy(from: Uint8Array, start: number, end: number, to: Buffer, at: number): number {
  if (end - start > LOOP_MAX) to.set(from.subarray(start, end), at);
  else for (let i = start, j = at; i < end; i++, j++) to[j] = from[i] as number;
  return at + end - start;
}

const LENGTH_LINES: readonly Buffer[] = Array.from({ length: 1024 }, (_, n) => Buffer.from(`$${n}\r\n`));

function lengthLine(length: number): Buffer {
  return LENGTH_LINES[length] ?? Buffer.from(`$${length}\r\n`);
}

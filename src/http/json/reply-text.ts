/** Serializes command replies to JSON in slices. Unsafe integers become strings, and maps become objects. */

import { isUtf8 } from 'node:buffer';
import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { withEscapes } from './escapes.js';

export type Encoding = 'utf8' | 'base64';
/** `escapes` is for people to read: it cannot always be turned back into the bytes. */
export type ReplyEncoding = Encoding | 'escapes';

/** Output chunk size, and bytes of a long value encoded between yields. A multiple of three, for base64. */
const CHUNK = 12 * 1024;

export class JsonText {
  /** The HTTP status of the response that has this text as its body. */
  status = 200;
  readonly #parts: Buffer[] = [];
  #text = '';
  /** Total length of the flushed chunks. */
  bytes = 0;

  add(text: string): void {
    this.#text += text;
    if (this.#text.length >= CHUNK) this.#flush();
  }

  /** Adds bytes as they are, for output that is not JSON. */
  addBytes(bytes: Buffer): void {
    if (bytes.length <= CHUNK && isUtf8(bytes)) {
      this.add(bytes.toString());
      return;
    }
    this.#flush();
    this.bytes += bytes.length;
    this.#parts.push(bytes);
  }

  #flush(): void {
    const part = Buffer.from(this.#text);
    this.#text = '';
    this.bytes += part.length;
    this.#parts.push(part);
  }

  end(): readonly Buffer[] {
    this.#flush();
    return this.#parts;
  }

  *reply(reply: Reply, encoding: ReplyEncoding): Steps<void> {
    if (Buffer.isBuffer(reply)) yield* this.#string(reply, encoding);
    else if (Array.isArray(reply)) yield* this.list(reply, (item) => this.reply(item, encoding));
    else if (reply instanceof Set) yield* this.list(reply, (item) => this.reply(item, encoding));
    else if (reply instanceof Map) yield* this.#map(reply, encoding);
    else if (reply instanceof ReplyError) this.error(reply);
    else if (typeof reply === 'bigint') this.add(`"${reply}"`);
    else if (typeof reply === 'number' && !Number.isFinite(reply)) this.add(`"${reply}"`);
    else if (typeof reply === 'string' && reply.length > CHUNK) yield* this.long(Buffer.from(reply), 'utf8');
    else this.add(JSON.stringify(reply));
  }

  *list<T>(items: Iterable<T>, write: (item: T) => Steps<void>): Steps<void> {
    let before = '[';
    for (const item of items) {
      this.add(before);
      before = ',';
      yield* write(item);
      yield;
    }
    this.add(before === '[' ? '[]' : ']');
  }

  *#map(map: ReadonlyMap<Reply, Reply>, encoding: ReplyEncoding): Steps<void> {
    let before = '{';
    for (const [name, value] of map) {
      const text = Buffer.isBuffer(name) ? decode(name, encoding) : String(name);
      this.add(`${before}${JSON.stringify(text)}:`);
      before = ',';
      yield* this.reply(value, encoding);
      yield;
    }
    this.add(before === '{' ? '{}' : '}');
  }

  *#string(bytes: Buffer, encoding: ReplyEncoding): Steps<void> {
    if (bytes.length <= CHUNK) this.add(JSON.stringify(decode(bytes, encoding)));
    else yield* this.long(bytes, encoding);
  }

  /** Writes a long string in chunks. */
  *long(bytes: Buffer, encoding: ReplyEncoding): Steps<void> {
    this.add('"');
    for (let at = 0; at < bytes.length;) {
      let end = Math.min(at + CHUNK, bytes.length);
      // Do not split a UTF-8 sequence.
      if (encoding !== 'base64') for (let i = 0; i < 3 && ((bytes[end] ?? 0) & 0xc0) === 0x80; i++) end--;
      this.add(JSON.stringify(decode(bytes.subarray(at, end), encoding)).slice(1, -1));
      at = end;
      yield;
    }
    this.add('"');
  }

  error({ code, message }: ReplyError): void {
    this.add(JSON.stringify({ error: { code, message } }));
  }
}

function decode(bytes: Buffer, encoding: ReplyEncoding): string {
  return encoding === 'escapes' ? withEscapes(bytes) : bytes.toString(encoding);
}

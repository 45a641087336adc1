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
/** Each piece of text counts as this many characters more. */
const WORK_OF_CALL = 64;

export class JsonText {
  /** The HTTP status of the response that has this text as its body. */
  status = 200;
  readonly #parts: Buffer[] = [];
  #text = '';
  /** Since the last step's end, in characters. */
  #work = 0;
  /** Total length of the flushed chunks. */
  bytes = 0;

  add(text: string): void {
    this.#text += text;
    this.#work += text.length + WORK_OF_CALL;
    if (this.#text.length >= CHUNK) this.#flush();
  }

  /** Adds bytes as they are, for output that is not JSON. */
  addBytes(bytes: Buffer): void {
    if (bytes.length <= CHUNK && isUtf8(bytes)) {
      this.add(bytes.toString());
      return;
    }
    this.#flush();
    this.#work += WORK_OF_CALL;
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

  /** Whether a step's worth of text has been added since this last returned true. A loop then yields. */
  endsStep(): boolean {
    const isDue = this.#work >= CHUNK;
    if (isDue) this.#work = 0;
    return isDue;
  }

  /** Adds a string or scalar, which a generator would cost several times as much. Returns false for one that needs steps. */
  tryAdd(reply: Reply, encoding: ReplyEncoding): boolean {
    if (Buffer.isBuffer(reply)) {
      if (reply.length > CHUNK) return false;
      this.add(quote(reply, encoding));
    } else if (reply instanceof ReplyError) this.error(reply);
    else if (typeof reply === 'object' ? reply !== null : typeof reply === 'string' && reply.length > CHUNK)
      return false;
    else if (typeof reply === 'bigint' || (typeof reply === 'number' && !Number.isFinite(reply)))
      this.add(`"${reply}"`);
    else this.add(JSON.stringify(reply));
    return true;
  }

  *reply(reply: Reply, encoding: ReplyEncoding): Steps<void> {
    if (this.tryAdd(reply, encoding)) return;
    if (Buffer.isBuffer(reply)) yield* this.long(reply, encoding);
    else if (typeof reply === 'string') yield* this.long(Buffer.from(reply), 'utf8');
    else if (reply instanceof Map) yield* this.#map(reply, encoding);
    else
      yield* this.list(reply as Iterable<Reply>, (item) => this.tryAdd(item, encoding) || this.reply(item, encoding));
  }

  /** `write` returns true if it needs no steps. */
  *list<T>(items: Iterable<T>, write: (item: T) => Steps<void> | true): Steps<void> {
    let before = '[';
    for (const item of items) {
      this.add(before);
      before = ',';
      const steps = write(item);
      if (steps !== true) yield* steps;
      if (this.endsStep()) yield;
    }
    this.add(before === '[' ? '[]' : ']');
  }

  *#map(map: ReadonlyMap<Reply, Reply>, encoding: ReplyEncoding): Steps<void> {
    let before = '{';
    for (const [name, value] of map) {
      this.add(`${before}${Buffer.isBuffer(name) ? quote(name, encoding) : JSON.stringify(String(name))}:`);
      before = ',';
      if (!this.tryAdd(value, encoding)) yield* this.reply(value, encoding);
      if (this.endsStep()) yield;
    }
    this.add(before === '{' ? '{}' : '}');
  }

  /** Writes a long string in chunks. */
  *long(bytes: Buffer, encoding: ReplyEncoding): Steps<void> {
    this.add('"');
    for (let at = 0; at < bytes.length;) {
      let end = Math.min(at + CHUNK, bytes.length);
      // Do not split a UTF-8 sequence.
      if (encoding !== 'base64') for (let i = 0; i < 3 && ((bytes[end] ?? 0) & 0xc0) === 0x80; i++) end--;
      this.add(quote(bytes.subarray(at, end), encoding).slice(1, -1));
      at = end;
      yield;
    }
    this.add('"');
  }

  error({ code, message }: ReplyError): void {
    this.add(JSON.stringify({ error: { code, message } }));
  }
}

function quote(bytes: Buffer, encoding: ReplyEncoding): string {
  if (encoding === 'base64') return `"${bytes.toString(encoding)}"`;
  return JSON.stringify(encoding === 'escapes' ? withEscapes(bytes) : bytes.toString());
}

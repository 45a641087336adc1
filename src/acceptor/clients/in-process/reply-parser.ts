/** A streaming parser that turns RESP2 and RESP3 replies into JavaScript values. */
import { copyOf } from '../../../shards/wasm/copy.js';

/** An error reply: `code` is its first word, such as ERR or WRONGTYPE. */
export class ReplyError extends Error {
  override readonly name = 'ReplyError';
  readonly code: string;

  constructor(text: string) {
    super(text);
    this.code = /^\S*/.exec(text)?.[0] ?? 'ERR';
  }
}

/** Integers outside the safe range are bigints. Bulk strings are `Buffer`s if `wantsBytes` returns true. */
export type Reply =
  null | boolean | number | bigint | string | Buffer | ReplyError | Reply[] | Map<Reply, Reply> | Set<Reply>;

export interface ReplyEvents {
  /** Whether to return the next reply's bulk strings as bytes. */
  readonly wantsBytes: () => boolean;
  readonly reply: (reply: Reply) => void;
  /** Receives out-of-band push messages. */
  readonly push: (message: Reply[]) => void;
}

/** An aggregate with elements still to come. */
interface Open {
  readonly kind: number;
  readonly items: Reply[];
  left: number;
}

/** A partly received bulk string. `bytes` includes the final CRLF. */
interface Blob {
  readonly kind: number;
  readonly bytes: Buffer;
  filled: number;
}

const CR = 0x0d;
const LINE_END = 2;
/** Length of the format's name and its colon in a verbatim string. */
const FORMAT = 4;

const [PLUS, MINUS, COLON, DOLLAR, STAR] = [0x2b, 0x2d, 0x3a, 0x24, 0x2a];
const [NULL, BOOLEAN, DOUBLE, BIG, BLOB_ERROR, VERBATIM] = [0x5f, 0x23, 0x2c, 0x28, 0x21, 0x3d];
const [MAP, SET, PUSH, ATTRIBUTE] = [0x25, 0x7e, 0x3e, 0x7c];
const KINDS = Buffer.from('+-:$*_#,(!=%~>|');

export class ReplyParser {
  readonly #events: ReplyEvents;
  /** A partly received line. */
  #line: Buffer | undefined;
  #blob: Blob | undefined;
  readonly #open: Open[] = [];

  constructor(events: ReplyEvents) {
    this.#events = events;
  }

  /** Parses a chunk, without retaining it. */
  feed(piece: Buffer): void {
    let bytes = piece;
    if (this.#line !== undefined) {
      bytes = Buffer.concat([this.#line, piece]);
      this.#line = undefined;
    }
    let at = this.#blob === undefined ? 0 : this.#fillBlob(this.#blob, bytes, 0);
    while (at < bytes.length) {
      // Lines are short, so a loop is faster than `indexOf`.
      let end = at;
      while (end < bytes.length && bytes[end] !== CR) end++;
      if (end + 1 >= bytes.length) {
        // Another protocol may never end the line.
        if (!KINDS.includes(bytes[at] as number)) throw new Error(`no reply begins with byte ${bytes[at]}`);
        this.#line = Buffer.from(bytes.subarray(at));
        return;
      }
      at = this.#take(bytes, at, end);
    }
  }

  /** Parses the line from `at` to `end` and its bulk string, if any. Returns the next offset. */
  #take(bytes: Buffer, at: number, end: number): number {
    const kind = bytes[at] as number;
    const next = end + LINE_END;
    if (kind === DOLLAR || kind === VERBATIM || kind === BLOB_ERROR) {
      const length = numberOf(bytes, at + 1, end);
      if (length < 0) this.#put(null);
      else return this.#takeBlob(kind, bytes, next, length);
    } else if (kind === STAR || kind === MAP || kind === SET || kind === PUSH || kind === ATTRIBUTE) {
      this.#openList(kind, numberOf(bytes, at + 1, end));
    } else {
      this.#put(scalarOf(kind, bytes, at + 1, end));
    }
    return next;
  }

  #takeBlob(kind: number, bytes: Buffer, start: number, length: number): number {
    const end = start + length;
    if (end + LINE_END <= bytes.length) {
      this.#put(this.#stringOf(kind, bytes, start, end, true));
      return end + LINE_END;
    }
    const blob = { kind, bytes: Buffer.allocUnsafeSlow(length + LINE_END), filled: 0 };
    this.#blob = blob;
    return this.#fillBlob(blob, bytes, start);
  }

  #fillBlob(blob: Blob, bytes: Buffer, start: number): number {
    const taken = bytes.copy(blob.bytes, blob.filled, start);
    blob.filled += taken;
    if (blob.filled === blob.bytes.length) {
      this.#blob = undefined;
      this.#put(this.#stringOf(blob.kind, blob.bytes, 0, blob.filled - LINE_END, false));
    }
    return start + taken;
  }

  #stringOf(kind: number, bytes: Buffer, start: number, end: number, copies: boolean): Reply {
    if (kind === BLOB_ERROR) return new ReplyError(bytes.toString('utf8', start, end));
    const from = kind === VERBATIM ? start + FORMAT : start;
    if (!this.#events.wantsBytes()) return bytes.toString('utf8', from, end);
    return copies ? copyOf(bytes, from, end) : bytes.subarray(from, end);
  }

  #openList(kind: number, length: number): void {
    if (length < 0) this.#put(null);
    else if (length === 0) this.#put(finished({ kind, items: [], left: 0 }), kind);
    else this.#open.push({ kind, items: [], left: kind === MAP || kind === ATTRIBUTE ? 2 * length : length });
  }

  /** Adds a value to the open aggregate, or emits it. `kind` is set if the value is itself an aggregate. */
  #put(value: Reply, kind = 0): void {
    for (;;) {
      // Attributes only annotate the next value, and are ignored.
      if (kind === ATTRIBUTE) return;
      const open = this.#open.at(-1);
      if (open === undefined) {
        if (kind === PUSH) this.#events.push(value as Reply[]);
        else this.#events.reply(value);
        return;
      }
      open.items.push(value);
      if (--open.left !== 0) return;
      this.#open.pop();
      value = finished(open);
      kind = open.kind;
    }
  }
}

function finished({ kind, items }: Open): Reply {
  if (kind === SET) return new Set(items);
  if (kind !== MAP) return items;
  const map = new Map<Reply, Reply>();
  for (let i = 0; i < items.length; i += 2) map.set(items[i] as Reply, items[i + 1] as Reply);
  return map;
}

function scalarOf(kind: number, bytes: Buffer, start: number, end: number): Reply {
  if (kind === COLON) return integerOf(bytes, start, end);
  if (kind === NULL) return null;
  const text = bytes.toString('utf8', start, end);
  switch (kind) {
    case PLUS:
      return text;
    case MINUS:
      return new ReplyError(text);
    case BOOLEAN:
      return text === 't';
    case DOUBLE:
      return doubleOf(text);
    case BIG:
      return BigInt(text);
    default:
      throw new Error(`no reply begins with byte ${kind}`);
  }
}

function doubleOf(text: string): number {
  if (text === 'inf') return Number.POSITIVE_INFINITY;
  return text === '-inf' ? Number.NEGATIVE_INFINITY : Number(text);
}

/** An integer with up to this many digits is always exact as a number. */
const SAFE_DIGITS = 15;

function integerOf(bytes: Buffer, start: number, end: number): number | bigint {
  if (end - start <= SAFE_DIGITS) return numberOf(bytes, start, end);
  const text = bytes.toString('latin1', start, end);
  const number = Number(text);
  return Number.isSafeInteger(number) ? number : BigInt(text);
}

function numberOf(bytes: Buffer, start: number, end: number): number {
  const negative = bytes[start] === MINUS;
  let value = 0;
  for (let i = negative ? start + 1 : start; i < end; i++) {
    const digit = (bytes[i] as number) - 0x30;
    if (digit >>> 0 > 9) throw new Error(`no number has byte ${bytes[i]}`);
    value = value * 10 + digit;
  }
  return negative ? -value : value;
}

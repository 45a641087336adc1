/** Collects edits in the format of engine/layout/edits.ts. */
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { type Command, commandByName } from '../../../config/commands/table.js';
import { EDIT_HEADER, EDIT_NAME_BYTES, EDIT_REMOVES, EDIT_VALUE_BYTES } from '../../../engine/layout/edits.js';
import type { Encoding } from '../reply-text.js';
import { wordOf } from '../values.js';
import type { Shape } from './shape.js';

export type Element = string | Buffer;
/** A number is written as f64, a bigint as an integer. */
type Operand = number | bigint;

/** Bytes copied between yields. */
const CHUNK = 64 * 1024;
/** The most bytes of edits per byte of JSON: `1,` as the ID of an entry to remove becomes 25. */
const GROWTH_MAX = 13;

class EditList {
  readonly #buffer: Buffer;
  #length = 0;

  constructor(bodyBytes: number) {
    // Only the pages that are written become resident.
    this.#buffer = Buffer.allocUnsafe(bodyBytes * GROWTH_MAX + 64);
  }

  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.#length);
  }

  /** For a hash or set. A null value removes the element. */
  put(name: Element, value: Element | null): void {
    const at = this.#length;
    this.#length += EDIT_HEADER;
    this.#buffer.writeUInt32LE(this.#write(name), at + EDIT_NAME_BYTES);
    this.#buffer.writeUInt32LE(value === null ? EDIT_REMOVES : this.#write(value), at + EDIT_VALUE_BYTES);
  }

  /** For the other types. Returns the edit's offset. */
  add(operation: number, value: Element, ...operands: readonly Operand[]): number {
    const at = this.#length;
    const nameBytes = 1 + 8 * operands.length;
    this.#length += EDIT_HEADER + nameBytes;
    this.#buffer[at + EDIT_HEADER] = operation;
    this.setOperands(at, operands);
    this.#buffer.writeUInt32LE(nameBytes, at + EDIT_NAME_BYTES);
    this.#buffer.writeUInt32LE(this.#write(value), at + EDIT_VALUE_BYTES);
    return at;
  }

  setOperands(edit: number, operands: readonly Operand[]): void {
    let at = edit + EDIT_HEADER + 1;
    for (const operand of operands) {
      if (typeof operand === 'number') at = this.#buffer.writeDoubleLE(operand, at);
      else at = this.#buffer.writeBigUInt64LE(BigInt.asUintN(64, operand), at);
    }
  }

  *append({ bytes }: EditList): Steps<void> {
    for (let at = 0; at < bytes.length; at += CHUNK) {
      this.#write(bytes.subarray(at, at + CHUNK));
      yield;
    }
  }

  #write(word: Element): number {
    const at = this.#length;
    this.#length += typeof word === 'string' ? this.#buffer.write(word, at) : word.copy(this.#buffer, at);
    return this.#length - at;
  }
}

/** The commands that edits stand for, in the order in which they apply, wherever they are in the body. */
const ORDER = [
  ...(['hdel', 'hset', 'srem', 'sadd', 'zrem', 'zadd'] as const),
  ...(['lset', 'lrem', 'lpush', 'rpush', 'ltrim', 'xdel', 'xadd', 'xtrim'] as const),
];

export class EditWriter {
  readonly #lists = new Map<string, EditList>();
  readonly #bodyBytes: number;
  readonly #encoding: Encoding;

  constructor(bodyBytes: number, encoding: Encoding) {
    this.#bodyBytes = bodyBytes;
    this.#encoding = encoding;
  }

  /** The edits that stand for a command. From now on the write needs its permission. */
  of(command: (typeof ORDER)[number]): EditList {
    if (!this.#lists.has(command)) this.#lists.set(command, new EditList(this.#bodyBytes));
    return this.#lists.get(command) as EditList;
  }

  decode(text: string): Element {
    return wordOf(text, this.#encoding);
  }

  /** A string in the body's encoding, or a number. */
  element(take: (element: Element) => void): Shape {
    return { word: (text, isNumber) => take(isNumber ? text : this.decode(text)) };
  }

  *finish(): Steps<{ readonly list: Buffer; readonly commands: readonly Command[] }> {
    const used = ORDER.filter((name) => this.#lists.has(name));
    const [all = new EditList(0), ...rest] = used.map((name) => this.of(name));
    for (const list of rest) yield* all.append(list);
    return { list: all.bytes, commands: used.map((name) => commandByName(name) as Command) };
  }
}

/** A hash table of object members by name. Compares source bytes, since a string per name would burden the GC. */
import { randomInt } from 'node:crypto';
import { IntList } from './int-list.js';

const BACKSLASH = 0x5c;
const MIN_MEMBER_BYTES = 5;
/** Prefix for names with a lone surrogate. It never occurs in UTF-8, so they cannot equal a valid name. */
const SURROGATE_PREFIX = Buffer.from([0xff]);

export class Names {
  readonly #text: Buffer;
  /** Open addressing by (object, name). Holds the member index plus one; 0 is empty. */
  readonly #slots: Int32Array;
  /** Random, against hash flooding. */
  readonly #seed = randomInt(-(2 ** 31), 2 ** 31);
  readonly #objects = new IntList();
  readonly #starts = new IntList();
  readonly #ends = new IntList();
  /** Decoded names of the members whose names contain escapes. */
  readonly #decoded = new Map<number, Buffer>();

  constructor(text: Buffer) {
    this.#text = text;
    const maxMembers = Math.ceil(text.length / MIN_MEMBER_BYTES) + 1;
    this.#slots = new Int32Array(2 ** Math.ceil(Math.log2(maxMembers * 1.5)));
  }

  /** Adds a member; the range includes the quotes. Returns the object's previous member of that name, or -1. */
  add(object: number, start: number, end: number): number {
    const member = this.#objects.length;
    this.#objects.push(object);
    this.#starts.push(start + 1);
    this.#ends.push(end - 1);
    const decoded = decodeName(this.#text, start + 1, end - 1);
    if (decoded !== undefined) this.#decoded.set(member, decoded);
    const slot = this.#lookUp(object, this.#text, start, end, decoded);
    const before = (this.#slots[slot] as number) - 1;
    this.#slots[slot] = member + 1;
    return before;
  }

  /** Looks up a quoted name from another buffer. Returns the member index, or -1. */
  find(object: number, text: Buffer, start: number, end: number): number {
    const slot = this.#lookUp(object, text, start, end, decodeName(text, start + 1, end - 1));
    return (this.#slots[slot] as number) - 1;
  }

  #lookUp(object: number, text: Buffer, start: number, end: number, decoded: Buffer | undefined): number {
    return decoded === undefined
      ? this.#slotOf(object, text, start + 1, end - 1)
      : this.#slotOf(object, decoded, 0, decoded.length);
  }

  /** The member's slot, or the empty slot where it belongs. */
  #slotOf(object: number, text: Buffer, start: number, end: number): number {
    let hash = this.#seed ^ Math.imul(object, 0x9e3779b1);
    for (let at = start; at < end; at++) hash = Math.imul(hash ^ (text[at] as number), 0x01000193);
    hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
    const mask = this.#slots.length - 1;
    for (let slot = (hash ^ (hash >>> 13)) & mask; ; slot = (slot + 1) & mask) {
      const member = (this.#slots[slot] as number) - 1;
      if (member < 0 || (this.#objects.get(member) === object && this.#hasName(member, text, start, end))) return slot;
    }
  }

  #hasName(member: number, text: Buffer, start: number, end: number): boolean {
    const decoded = this.#decoded.size === 0 ? undefined : this.#decoded.get(member);
    const name = decoded ?? this.#text;
    const from = decoded === undefined ? this.#starts.get(member) : 0;
    const to = decoded === undefined ? this.#ends.get(member) : decoded.length;
    if (to - from !== end - start) return false;
    for (let [i, j] = [from, start]; i < to; i++, j++) if (name[i] !== text[j]) return false;
    return true;
  }
}

/** Decodes a name's escapes; undefined if it has none. */
function decodeName(text: Buffer, start: number, end: number): Buffer | undefined {
  let at = start;
  while (at < end && text[at] !== BACKSLASH) at++;
  if (at === end) return undefined;
  const decoded = JSON.parse(`"${text.toString('utf8', start, end)}"`) as string;
  return /\p{Surrogate}/u.test(decoded)
    ? Buffer.concat([SURROGATE_PREFIX, Buffer.from(decoded, 'utf16le')])
    : Buffer.from(decoded);
}

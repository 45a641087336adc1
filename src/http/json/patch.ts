/** A merge patch (RFC 7396), read once and then applied. */
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { digHole, withoutHoles } from './holes.js';
import { Names } from './names.js';
import { Nesting } from './nesting.js';
import { Numbers } from './numbers.js';
import { type Visitor, walkJson } from './walk.js';
import { JsonWriter } from './writer.js';

const [OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT, N] = [0x5b, 0x5d, 0x7b, 0x7d, 0x6e];

export const NOBODY = -1;

/** What a value does to the document's: it takes its place, is merged with it if both are objects, or takes it away. */
const TAKES_PLACE = 0;
export const MERGES = 1;
export const TAKES_AWAY = 2;

/** All its values but those in lists, by their numbers: the patch itself is the first, the others are members of objects. */
export interface Patch {
  /** Without spaces, and without the members that are null. */
  readonly text: Buffer;
  readonly names: Names;
  /** TAKES_PLACE, MERGES or TAKES_AWAY. */
  readonly kinds: Numbers;
  /** Where a member begins in the text: its name, its value, and where it ends. */
  readonly starts: Numbers;
  readonly values: Numbers;
  readonly ends: Numbers;
  /** An object's first member, and who comes after a member; NOBODY. */
  readonly firsts: Numbers;
  readonly nexts: Numbers;
}

/** Takes the memory of the text. */
export function* readPatch(bytes: Buffer): Steps<Patch> {
  const reader = new PatchReader(bytes);
  yield* walkJson(bytes, reader);
  // Of members with the same name the last one counts.
  return reader.hasTwice ? yield* readPatch(yield* withoutHoles(bytes)) : reader;
}

class PatchReader implements Patch, Visitor {
  readonly names: Names;
  readonly kinds = new Numbers();
  readonly starts = new Numbers();
  readonly values = new Numbers();
  readonly ends = new Numbers();
  readonly firsts = new Numbers();
  readonly nexts = new Numbers();
  hasTwice = false;
  readonly #bytes: Buffer;
  readonly #writer: JsonWriter;
  /** Where the names stand in the text as it came. */
  readonly #origins = new Numbers();
  /** Objects that have begun, and the members that came last in them. What is in a list is taken as a whole. */
  readonly #open = new Numbers();
  readonly #last = new Numbers();
  /** Lists that have begun, and what is in them. */
  readonly #lists = new Nesting();
  /** The value that comes next, and where the text was before its name. */
  #next = 0;
  #mark: number | undefined;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.#writer = new JsonWriter(bytes.length);
    this.names = new Names(bytes);
    // Whatever has no name is found by nobody: no object has this number.
    this.#add(NOBODY, 0, 2);
  }

  get text(): Buffer {
    return this.#writer.bytes;
  }

  /** Adds a value; the one that had the same name. */
  #add(object: number, start: number, end: number): number {
    this.#next = this.kinds.length;
    this.kinds.push(TAKES_PLACE);
    this.starts.push(this.#writer.length);
    this.values.push(0);
    this.ends.push(0);
    this.firsts.push(NOBODY);
    this.nexts.push(NOBODY);
    this.#origins.push(start);
    return this.names.add(object, start, end);
  }

  open(_at: number, isObject: boolean): void {
    this.#writer.open(isObject ? OPEN_OBJECT : OPEN_LIST);
    if (this.#lists.depth === 0) this.values.set(this.#next, this.#writer.length - 1);
    if (this.#lists.depth !== 0 || !isObject) {
      this.#lists.push(isObject);
      return;
    }
    this.kinds.set(this.#next, MERGES);
    this.#open.push(this.#next);
    this.#last.push(NOBODY);
  }

  close(): void {
    if (this.#lists.depth === 0) {
      this.#writer.close(CLOSE_OBJECT);
      this.#last.pop();
      this.ends.set(this.#open.pop(), this.#writer.length);
      return;
    }
    this.#writer.close(this.#lists.pop() ? CLOSE_OBJECT : CLOSE_LIST);
    if (this.#lists.depth === 0) this.ends.set(this.#next, this.#writer.length);
  }

  name(start: number, end: number): void {
    if (this.#lists.depth !== 0) {
      this.#writer.name(this.#bytes, start, end);
      return;
    }
    this.#mark = this.#writer.mark;
    const object = this.#open.last;
    const before = this.#add(object, start, end);
    this.#writer.name(this.#bytes, start, end);
    // Not where the comma is that may stand before it.
    this.starts.set(this.#next, this.#writer.length - 1 - (end - start));
    if (this.#last.last === NOBODY) this.firsts.set(object, this.#next);
    else this.nexts.set(this.#last.last, this.#next);
    this.#last.last = this.#next;
    if (before === NOBODY) return;
    this.hasTwice = true;
    digHole(this.#bytes, this.#origins.get(before), this.#origins.get(this.nexts.get(before)));
  }

  string(start: number, end: number): void {
    this.#writer.value(this.#bytes, start, end);
    if (this.#lists.depth !== 0) return;
    this.values.set(this.#next, this.#writer.length - (end - start));
    this.ends.set(this.#next, this.#writer.length);
  }

  scalar(start: number, end: number): void {
    this.string(start, end);
    if (this.#lists.depth !== 0 || this.#mark === undefined || this.#bytes[start] !== N) return;
    this.kinds.set(this.#next, TAKES_AWAY);
    this.#writer.goBack(this.#mark);
  }
}

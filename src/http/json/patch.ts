/** Parses a merge patch (RFC 7396) into the index that merge-patch.ts applies. */
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { markHole, withoutHoles } from './holes.js';
import { IntList } from './int-list.js';
import { Names } from './names.js';
import { Nesting } from './nesting.js';
import { type Visitor, walkJson } from './walk.js';
import { JsonWriter } from './writer.js';

const [OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT, N] = [0x5b, 0x5d, 0x7b, 0x7d, 0x6e];

export const NONE = -1;

/** Effect of a patch value on the target's value. MERGES acts as REPLACES unless the target's is an object too. */
const REPLACES = 0;
export const MERGES = 1;
export const DELETES = 2;

/** Parallel arrays over all values outside JSON arrays. Index 0 is the root; the others are object members. */
export interface Patch {
  /** The patch as it was sent, without the earlier ones of duplicate members. */
  readonly source: Buffer;
  /** The patch without whitespace and null members. */
  readonly text: Buffer;
  readonly names: Names;
  /** REPLACES, MERGES or DELETES. */
  readonly kinds: IntList;
  /** Offsets in `text` of each member's name, value and end. */
  readonly starts: IntList;
  readonly values: IntList;
  readonly ends: IntList;
  /** Linked lists: an object's first member and a member's next sibling, or NONE. */
  readonly firsts: IntList;
  readonly nexts: IntList;
}

/** May overwrite `bytes`. */
export function* readPatch(bytes: Buffer): Steps<Patch> {
  const reader = new PatchReader(bytes);
  yield* walkJson(bytes, reader);
  // The last duplicate wins: remove the earlier ones and parse again.
  return reader.hasDuplicates ? yield* readPatch(yield* withoutHoles(bytes)) : reader;
}

class PatchReader implements Patch, Visitor {
  readonly names: Names;
  readonly kinds = new IntList();
  readonly starts = new IntList();
  readonly values = new IntList();
  readonly ends = new IntList();
  readonly firsts = new IntList();
  readonly nexts = new IntList();
  hasDuplicates = false;
  readonly source: Buffer;
  readonly #writer: JsonWriter;
  /** Offsets of the names in the input. */
  readonly #inputOffsets = new IntList();
  /** Stack of open objects, and the latest member of each. Objects inside arrays are not indexed. */
  readonly #open = new IntList();
  readonly #last = new IntList();
  /** Open arrays, and the containers open inside them. */
  readonly #lists = new Nesting();
  /** Index of the upcoming value, and the writer's checkpoint before its name. */
  #next = 0;
  #checkpoint: number | undefined;

  constructor(bytes: Buffer) {
    this.source = bytes;
    this.#writer = new JsonWriter(bytes.length);
    this.names = new Names(bytes);
    // The root has no name. With NONE as its parent, no lookup finds it.
    this.#add(NONE, 0, 2);
  }

  get text(): Buffer {
    return this.#writer.bytes;
  }

  /** Adds a value. Returns the earlier member of the same name, or NONE. */
  #add(object: number, start: number, end: number): number {
    this.#next = this.kinds.length;
    this.kinds.push(REPLACES);
    this.starts.push(this.#writer.length);
    this.values.push(0);
    this.ends.push(0);
    this.firsts.push(NONE);
    this.nexts.push(NONE);
    this.#inputOffsets.push(start);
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
    this.#last.push(NONE);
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
      this.#writer.name(this.source, start, end);
      return;
    }
    this.#checkpoint = this.#writer.checkpoint;
    const object = this.#open.last;
    const before = this.#add(object, start, end);
    this.#writer.name(this.source, start, end);
    // Skip the comma that may precede the name.
    this.starts.set(this.#next, this.#writer.length - 1 - (end - start));
    if (this.#last.last === NONE) this.firsts.set(object, this.#next);
    else this.nexts.set(this.#last.last, this.#next);
    this.#last.last = this.#next;
    if (before === NONE) return;
    this.hasDuplicates = true;
    markHole(this.source, this.#inputOffsets.get(before), this.#inputOffsets.get(this.nexts.get(before)));
  }

  string(start: number, end: number): void {
    this.#writer.value(this.source, start, end);
    if (this.#lists.depth !== 0) return;
    this.values.set(this.#next, this.#writer.length - (end - start));
    this.ends.set(this.#next, this.#writer.length);
  }

  scalar(start: number, end: number): void {
    this.string(start, end);
    if (this.#lists.depth !== 0 || this.#checkpoint === undefined || this.source[start] !== N) return;
    this.kinds.set(this.#next, DELETES);
    this.#writer.rewind(this.#checkpoint);
  }
}

/**
 * JSON Merge Patch (RFC 7396): objects merge recursively, null deletes a member, and any other value replaces. Works on
 * source text and copies tokens verbatim, because parsing and reserializing would alter numbers.
 */
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { markHole, withoutHoles } from './holes.js';
import { IntList } from './int-list.js';
import { Nesting } from './nesting.js';
import { DELETES, MERGES, NONE, type Patch } from './patch.js';
import { type Visitor, walkJson } from './walk.js';
import { JsonWriter } from './writer.js';

const [OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];

/** Actions for the target's next value. A non-negative action is the index of the patch value to apply. */
const [KEEP, DROP] = [-1, -2];

/** Returns the patched document without whitespace. Throws a Problem if `target` is not JSON. */
export function* mergePatch(target: Buffer, patch: Patch): Steps<Buffer> {
  const merger = new Merger(target, patch);
  yield* walkJson(target, merger);
  return merger.hasHoles ? yield* withoutHoles(merger.text) : merger.text;
}

/** Duplicate members are each written before being removed, so leave space for some. */
const MIN_CAPACITY = 16 * 1024;

class Merger implements Visitor {
  /** A patched member was duplicated. The last occurrence wins; earlier ones become holes. */
  hasHoles = false;
  readonly #target: Buffer;
  readonly #patch: Patch;
  readonly #writer: JsonWriter;
  #action = 0;
  /** Open containers inside a value that is being kept or dropped. */
  readonly #inner = new Nesting();
  /** Stack of the patch objects being merged. */
  readonly #open = new IntList();
  /** A visit number for each of them. Duplicate names in the target visit a patch object more than once. */
  readonly #visits = new IntList();
  #visit = 0;
  /** For each of them, the patch member being written, whose end is not yet recorded; or NONE. */
  readonly #last = new IntList();
  /** Per patch member: the visit in which it was last written, and its range in the output. */
  readonly #writtenIn: Int32Array;
  readonly #starts: Int32Array;
  readonly #ends: Int32Array;

  constructor(target: Buffer, patch: Patch) {
    this.#target = target;
    this.#patch = patch;
    this.#writer = new JsonWriter(Math.max(MIN_CAPACITY, 2 * (target.length + patch.text.length)));
    const { length } = patch.kinds;
    this.#writtenIn = new Int32Array(length);
    this.#starts = new Int32Array(length);
    this.#ends = new Int32Array(length);
  }

  get text(): Buffer {
    return this.#writer.bytes.subarray(0, this.#writer.length);
  }

  open(_at: number, isObject: boolean): void {
    if (this.#inner.depth === 0 && this.#action >= 0) {
      if (isObject && this.#patch.kinds.get(this.#action) === MERGES) {
        this.#writer.open(OPEN_OBJECT);
        this.#open.push(this.#action);
        this.#visits.push(++this.#visit);
        this.#last.push(NONE);
        return;
      }
      this.#replace();
    }
    this.#inner.push(isObject);
    if (this.#action === KEEP) this.#writer.open(isObject ? OPEN_OBJECT : OPEN_LIST);
  }

  /** Writes the patch value instead of the target's. */
  #replace(): void {
    const { text, values, ends } = this.#patch;
    this.#writer.value(text, values.get(this.#action), ends.get(this.#action));
    this.#action = DROP;
  }

  close(): void {
    if (this.#inner.depth === 0) {
      this.#last.pop();
      this.#addRest(this.#open.pop(), this.#visits.pop());
      this.#writer.close(CLOSE_OBJECT);
      return;
    }
    const isObject = this.#inner.pop();
    if (this.#action === KEEP) this.#writer.close(isObject ? CLOSE_OBJECT : CLOSE_LIST);
  }

  /** Appends the members that only the patch has. Adjacent members are copied as one run. */
  #addRest(object: number, visit: number): void {
    const { text, kinds, starts, ends, firsts, nexts } = this.#patch;
    let [start, end] = [0, 0];
    const add = () => {
      if (end !== start) this.#writer.value(text, start, end);
      end = start;
    };
    for (let member = firsts.get(object); member !== NONE; member = nexts.get(member)) {
      if (kinds.get(member) === DELETES) continue;
      if (this.#writtenIn[member] === visit) {
        add();
        continue;
      }
      if (end === start) start = starts.get(member);
      end = ends.get(member);
    }
    add();
  }

  name(start: number, end: number): void {
    if (this.#inner.depth !== 0) {
      if (this.#action === KEEP) this.#writer.name(this.#target, start, end);
      return;
    }
    const last = this.#last.last;
    if (last !== NONE) this.#ends[last] = this.#writer.length;
    this.#last.last = NONE;
    const member = this.#patch.names.find(this.#open.last, this.#target, start, end);
    this.#action = member === NONE ? KEEP : this.#patch.kinds.get(member) === DELETES ? DROP : member;
    if (this.#action === DROP) return;
    if (member !== NONE && this.#writtenIn[member] === this.#visits.last) {
      this.hasHoles = true;
      // Include the trailing comma.
      markHole(this.#writer.bytes, this.#starts[member] as number, (this.#ends[member] as number) + 1);
    }
    this.#writer.name(this.#target, start, end);
    if (member === NONE) return;
    this.#writtenIn[member] = this.#visits.last;
    this.#starts[member] = this.#writer.length - 1 - (end - start);
    this.#last.last = member;
  }

  string(start: number, end: number): void {
    if (this.#inner.depth === 0 && this.#action >= 0) this.#replace();
    if (this.#action === KEEP) this.#writer.value(this.#target, start, end);
  }

  scalar(start: number, end: number): void {
    this.string(start, end);
  }
}

/**
 * RFC 7396: members of the patch replace those of the document, null takes them away, all else is replaced whole. It works on the
 * texts: whatever is not changed stays as it was written, and so does what the patch brings. Numbers would be others if they
 * were read.
 */
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { digHole, withoutHoles } from './holes.js';
import { Nesting } from './nesting.js';
import { Numbers } from './numbers.js';
import { MERGES, NOBODY, type Patch, TAKES_AWAY } from './patch.js';
import { type Visitor, walkJson } from './walk.js';
import { JsonWriter } from './writer.js';

const [OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];

/** What becomes of the document's next value, if it is not to be merged with one of the patch, whose number is told then. */
const [STAYS, GOES] = [-1, -2];

/** The changed document, without spaces between its parts. Throws a Problem if `target` is no JSON text. */
export function* mergePatch(target: Buffer, patch: Patch): Steps<Buffer> {
  const merger = new Merger(target, patch);
  yield* walkJson(target, merger);
  return merger.hasHoles ? yield* withoutHoles(merger.text) : merger.text;
}

/** Members that come again and again are written each time: there is room for some. */
const ROOM_LEAST = 16 * 1024;

class Merger implements Visitor {
  /** A member came again later: of those with the same name the last one counts. */
  hasHoles = false;
  readonly #target: Buffer;
  readonly #patch: Patch;
  readonly #writer: JsonWriter;
  #fate = 0;
  /** What has begun in a value that stays, or goes. */
  readonly #inner = new Nesting();
  /** Objects of the patch that the document's are merged with. */
  readonly #open = new Numbers();
  /** Their turns: each may come again if the document has the same name twice. */
  readonly #turns = new Numbers();
  #turn = 0;
  /** The patch's members that were written last in each of them, and have not ended; or NOBODY. */
  readonly #last = new Numbers();
  /** Of each of the patch's members: the turn in which it was written, and from where to where. */
  readonly #writtenIn: Int32Array;
  readonly #starts: Int32Array;
  readonly #ends: Int32Array;

  constructor(target: Buffer, patch: Patch) {
    this.#target = target;
    this.#patch = patch;
    this.#writer = new JsonWriter(Math.max(ROOM_LEAST, 2 * (target.length + patch.text.length)));
    const { length } = patch.kinds;
    this.#writtenIn = new Int32Array(length);
    this.#starts = new Int32Array(length);
    this.#ends = new Int32Array(length);
  }

  get text(): Buffer {
    return this.#writer.bytes.subarray(0, this.#writer.length);
  }

  open(_at: number, isObject: boolean): void {
    if (this.#inner.depth === 0 && this.#fate >= 0) {
      if (isObject && this.#patch.kinds.get(this.#fate) === MERGES) {
        this.#writer.open(OPEN_OBJECT);
        this.#open.push(this.#fate);
        this.#turns.push(++this.#turn);
        this.#last.push(NOBODY);
        return;
      }
      this.#replace();
    }
    this.#inner.push(isObject);
    if (this.#fate === STAYS) this.#writer.open(isObject ? OPEN_OBJECT : OPEN_LIST);
  }

  /** The patch's value takes the place of the document's. */
  #replace(): void {
    const { text, values, ends } = this.#patch;
    this.#writer.value(text, values.get(this.#fate), ends.get(this.#fate));
    this.#fate = GOES;
  }

  close(): void {
    if (this.#inner.depth === 0) {
      this.#last.pop();
      this.#addRest(this.#open.pop(), this.#turns.pop());
      this.#writer.close(CLOSE_OBJECT);
      return;
    }
    const isObject = this.#inner.pop();
    if (this.#fate === STAYS) this.#writer.close(isObject ? CLOSE_OBJECT : CLOSE_LIST);
  }

  /** Adds what only the patch has: members that stand side by side are copied together. */
  #addRest(object: number, turn: number): void {
    const { text, kinds, starts, ends, firsts, nexts } = this.#patch;
    let [start, end] = [0, 0];
    const add = () => {
      if (end !== start) this.#writer.value(text, start, end);
      end = start;
    };
    for (let member = firsts.get(object); member !== NOBODY; member = nexts.get(member)) {
      if (kinds.get(member) === TAKES_AWAY) continue;
      if (this.#writtenIn[member] === turn) {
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
      if (this.#fate === STAYS) this.#writer.name(this.#target, start, end);
      return;
    }
    const last = this.#last.last;
    if (last !== NOBODY) this.#ends[last] = this.#writer.length;
    this.#last.last = NOBODY;
    const member = this.#patch.names.find(this.#open.last, this.#target, start, end);
    this.#fate = member === NOBODY ? STAYS : this.#patch.kinds.get(member) === TAKES_AWAY ? GOES : member;
    if (this.#fate === GOES) return;
    if (member !== NOBODY && this.#writtenIn[member] === this.#turns.last) {
      this.hasHoles = true;
      // With the comma behind it.
      digHole(this.#writer.bytes, this.#starts[member] as number, (this.#ends[member] as number) + 1);
    }
    this.#writer.name(this.#target, start, end);
    if (member === NOBODY) return;
    this.#writtenIn[member] = this.#turns.last;
    this.#starts[member] = this.#writer.length - 1 - (end - start);
    this.#last.last = member;
  }

  string(start: number, end: number): void {
    if (this.#inner.depth === 0 && this.#fate >= 0) this.#replace();
    if (this.#fate === STAYS) this.#writer.value(this.#target, start, end);
  }

  scalar(start: number, end: number): void {
    this.string(start, end);
  }
}

/**
 * Parts of a UTF-8 text that are to be left out when it is finished. Each is marked where it lies, by a byte that no such text has and
 * by its length: it may have others in it, and nobody has to remember or sort them.
 */
import type { Steps } from '../../acceptor/scheduling/slices.js';

const MARK = 0xff;
/** Holes between two pauses. */
const AT_ONCE = 256;

/** There must be five bytes at least, as any member of an object has with its comma. */
export function digHole(text: Buffer, start: number, end: number): void {
  text[start] = MARK;
  text.writeUInt32LE(end - start, start + 1);
}

/** The text without its holes, in the same memory. */
export function* withoutHoles(text: Buffer): Steps<Buffer> {
  let length = 0;
  for (let [at, holes] = [0, 1]; ; holes++) {
    const hole = text.indexOf(MARK, at);
    const end = hole < 0 ? text.length : hole;
    if (length !== at) text.copyWithin(length, at, end);
    length += end - at;
    if (hole < 0) return text.subarray(0, length);
    at = hole + text.readUInt32LE(hole + 1);
    if (holes % AT_ONCE === 0) yield;
  }
}

/**
 * Holes are ranges of a UTF-8 buffer marked for later removal. The marker is written in place: 0xff, which never occurs
 * in UTF-8, then a u32 length. So holes may nest and need no sorted list.
 */
import type { Steps } from '../../acceptor/scheduling/slices.js';

const MARK = 0xff;
/** Holes removed between yields. */
const AT_ONCE = 256;

/** Needs at least five bytes, which any object member plus its comma has. */
export function markHole(text: Buffer, start: number, end: number): void {
  text[start] = MARK;
  text.writeUInt32LE(end - start, start + 1);
}

/** Removes the holes, compacting in place. */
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

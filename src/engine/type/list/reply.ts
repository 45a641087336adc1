/** Replies with consecutive elements of a list. `direction` is 1 or -1. */
import { nodeAt } from "../../memory/node";
import { placeOfRank } from "../../tree/cursor";
import { Tree } from "../../tree/header";
import { recordOffset, recordsIn, usedInLeaf } from "../../tree/leaf";
import { indexOfPlace, leafOfPlace, tailAt } from "../../tree/record";
import { REPLY_BUDGET, replySpan } from "../../value/read";
import { TreeJob } from "../../value/tree-jobs";
import { ensureSpace, hasSlack, moveOut, out } from "../../wire/reply";

/** An element's cost beside its bytes, in the unit of REPLY_BUDGET. */
const ELEMENT_COST: u32 = 16;
/** `$500\r\n` and `\r\n`. */
const FRAMING_MAX: u32 = 8;
/** Copies go 16 bytes at a time, also beyond an element's end. */
const CHUNK: u32 = 16;

@unmanaged
export class RangeJob extends TreeJob {
  /** The next element of the reply, and the number from there on. */
  rank: u32;
  left: u32;
  direction: i32;
}

/** Returns false if the elements are too much for one step. The caller then starts a job, which discards the output. */
@inline
export function replyAtOnce(elements: Tree, rank: u32, length: u32, direction: i32): bool {
  return length <= <u32>REPLY_BUDGET / ELEMENT_COST && replySome(elements, rank, length, direction, true) == length;
}

/** Returns whether the reply is complete. */
export function replyStep(job: RangeJob, elements: Tree): bool {
  const written = replySome(elements, job.rank, job.left, job.direction, false);
  job.rank += written * job.direction;
  job.left -= written;
  return job.left == 0;
}

/** Returns the number of elements written. A reply that is partly sent must not spill, since that can fail. */
function replySome(elements: Tree, rank: u32, length: u32, direction: i32, maySpill: bool): u32 {
  let done: u32 = 0;
  for (let budget = REPLY_BUDGET; done < length && budget > 0 && (maySpill || hasSlack()); ) {
    const place = placeOfRank(elements, rank + done * direction);
    const leaf = leafOfPlace(place);
    const i = indexOfPlace(place);
    if (nodeAt(leaf).hasTexts) {
      budget -= 4 * ELEMENT_COST + replySpan(tailAt(place, 0));
      done++;
    } else {
      const records = min(length - done, direction > 0 ? recordsIn(leaf) - i : i + 1);
      const bytes = usedInLeaf(leaf);
      if (ensureSpace(bytes + records * FRAMING_MAX + CHUNK)) moveOut(writeBulks(out, leaf, i, records, direction));
      budget -= bytes + records * ELEMENT_COST;
      done += records;
    }
  }
  return done;
}

/** The inner loop of LRANGE, for a leaf without texts. Returns the end of the output. */
function writeBulks(to: usize, leaf: usize, i: u32, records: u32, direction: i32): usize {
  let lastLength = u32.MAX_VALUE;
  let header: u64 = 0;
  let headerBytes: u32 = 0;
  for (; records != 0; records--, i += direction) {
    const start = recordOffset(leaf, i);
    const length = recordOffset(leaf, i + 1) - start;
    if (length != lastLength) {
      lastLength = length;
      headerBytes = 4 + <u32>(length >= 10) + <u32>(length >= 100);
      // "000\r\n" with the digits added, less its leading zeros, after "$".
      const digits: u64 = 0x0a0d303030 + <u64>(length / 100 | (length / 10 % 10) << 8 | (length % 10) << 16);
      header = (digits >> <u64>((6 - headerBytes) << 3)) << 8 | 0x24;
    }
    store<u64>(to, header);
    to += headerBytes;
    v128.store(to, v128.load(leaf + start));
    for (let at = CHUNK; at < length; at += CHUNK) v128.store(to + at, v128.load(leaf + start + at));
    store<u16>(to + length, 0x0a0d);
    to += length + 2;
  }
  return to;
}

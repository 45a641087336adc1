/** Sorts the reply of HGETALL by field, bytewise. It makes no strings: queues read a job's hash for every job. */
import type { Reply } from '../../session/contract.js';
import { lineEnd, numberAt } from './replies.js';

/** Up to this size, a loop over the bytes costs less than a call into Node.js. */
const LOOPED_MAX = 96;

/** Offsets in the reply. */
interface Pair {
  readonly start: number;
  readonly name: number;
  readonly nameEnd: number;
  readonly end: number;
}

/** With `valuesOnly`, the result is the array of the values. */
export function sortFields({ bytes, start, end }: Reply, valuesOnly: boolean): Reply {
  const first = lineEnd(bytes, start);
  const pairs: Pair[] = [];
  for (let at = first; at < end;) {
    const name = lineEnd(bytes, at);
    const nameEnd = name + numberAt(bytes, at);
    const next = lineEnd(bytes, nameEnd + 2) + numberAt(bytes, nameEnd + 2) + 2;
    pairs.push({ start: at, name, nameEnd, end: next });
    at = next;
  }
  pairs.sort((a, b) => compareNames(bytes, a, b));
  const sorted = Buffer.allocUnsafe(end - start);
  let length = valuesOnly ? sorted.write(`*${pairs.length}\r\n`) : append(sorted, 0, bytes, start, first);
  for (const pair of pairs)
    length = append(sorted, length, bytes, valuesOnly ? pair.nameEnd + 2 : pair.start, pair.end);
  return { bytes: sorted, start: 0, end: length };
}

function compareNames(bytes: Buffer, a: Pair, b: Pair): number {
  const [length, otherLength] = [a.nameEnd - a.name, b.nameEnd - b.name];
  const common = Math.min(length, otherLength);
  if (common > LOOPED_MAX) return bytes.compare(bytes, b.name, b.nameEnd, a.name, a.nameEnd);
  for (let i = 0; i < common; i++) {
    const difference = (bytes[a.name + i] as number) - (bytes[b.name + i] as number);
    if (difference !== 0) return difference;
  }
  return length - otherLength;
}

/** Returns the new length of `to`. */
function append(to: Buffer, at: number, from: Buffer, start: number, end: number): number {
  if (end - start > LOOPED_MAX) from.copy(to, at, start, end);
  else for (let i = start; i < end; i++) to[at + i - start] = from[i] as number;
  return at + end - start;
}

/** Serialises the requests that are queued on a connection, and counts them as sent. */
import { COUNTED, Connection, Entry, entryAt, MEASURED, SECOND, SETUP } from "./connection";
import { isReplaying, writeGiven } from "./given";
import { hasJobs, POP, queuePush } from "./jobs";
import { COUNT_BYTES_SENT, COUNT_SENT } from "./layout";
import { lengthOf, maxBytesOf, programOf } from "./operation";
import { runProgram } from "./program";
import { add } from "./recorder";
import { isVerified, now } from "./run";
import { isReading, isWriting } from "./settle";
import { beginWrite, floorOf } from "./verify";

/** Writes as many queued requests as fit between `out` and `end`. Returns the end address. */
export function build(c: Connection, out: usize, end: usize): usize {
  while (c.sent != c.tail) {
    const e = entryAt(c, c.sent);
    if (out + (isReplaying ? e.version : maxBytesOf(e.operation)) > end) break;
    out = write(e, out);
    c.sent++;
  }
  return out;
}

export function countSent(e: Entry): void {
  if ((e.flags & (COUNTED | MEASURED)) == MEASURED) add(e.operation, COUNT_SENT, 1);
  e.flags |= COUNTED;
}

/** Writes one request, stamps its send time and counts it as sent. Returns the end address. */
export function write(e: Entry, out: usize): usize {
  const second = (e.flags & SECOND) != 0;
  const operation: u32 = e.operation;
  e.sent = now;
  // The SELECT of a replay is written with the request after it.
  if ((e.flags & SETUP) != 0) return out;
  if (hasJobs && operation == POP && (e.flags & COUNTED) == 0) queuePush(e);
  if (isVerified) {
    if (isReading(e)) {
      e.baseVersion = floorOf(e.key);
    } else if (isWriting(e)) {
      beginWrite(e);
    }
  }
  const after = isReplaying
    ? writeGiven(e.key, out)
    : runProgram(programOf(operation, second), lengthOf(operation, second), out, e.key, e.version, e.scan);
  countSent(e);
  if ((e.flags & MEASURED) != 0) add(operation, COUNT_BYTES_SENT, <f64>(after - out));
  return after;
}

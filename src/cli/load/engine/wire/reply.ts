/** Matches a complete reply to the connection's oldest request, and passes it to settle.ts. */
import { Connection, entryAt, Entry } from "../connection";
import { EVENT_BROKEN, FAIL_PROTOCOL } from "../layout";
import { reportFailure } from "../run";
import { settle } from "../settle";

/** `at` is the reply's end address. */
export function endReply(c: Connection, outcome: u32, text: usize, length: u32, at: usize): void {
  const bytes = c.bytes + <u32>(at - c.replyStart);
  c.bytes = 0;
  c.replyStart = at;
  if (c.head == c.sent) {
    // A reply without a request, such as `-ERR max number of clients reached`.
    protocolError(c, text, length);
    return;
  }
  const e: Entry = entryAt(c, c.head);
  c.head++;
  settle(c, e, outcome, text, length, bytes);
  c.isChecked = false;
  c.foundBytes = 0;
}

/** Reports a protocol error and flags the connection as broken. */
export function protocolError(c: Connection, text: usize, length: u32): void {
  reportFailure(c.number, FAIL_PROTOCOL, 0, text, length);
  c.events |= EVENT_BROKEN;
}

/** Splits input into lines that end in CR LF or LF. A line may span reads. */
import { Connection, LINE_BUFFER_SIZE } from "../connection";

/** Further results of `takeLine` (AssemblyScript has no multi-value return): the line without its terminator. */
export let lineAt: usize = 0;
export let lineLength: u32 = 0;

/** Reads a line and returns the address after it. If the line is incomplete, buffers it and returns 0. */
export function takeLine(c: Connection, at: usize, end: usize): usize {
  let feed = at;
  while (feed < end && load<u8>(feed) != 0x0a) feed++;
  if (feed == end) {
    bufferLine(c, at, end);
    return 0;
  }
  if (c.lineLength != 0) {
    bufferLine(c, at, feed);
    lineAt = c.line;
    lineLength = c.lineLength;
    c.lineLength = 0;
  } else {
    lineAt = at;
    lineLength = <u32>(feed - at);
  }
  if (lineLength != 0 && load<u8>(lineAt + lineLength - 1) == 0x0d) lineLength--;
  return feed + 1;
}

/** Appends to the connection's line buffer, truncating when it is full. */
export function bufferLine(c: Connection, at: usize, end: usize): void {
  const bytes = min(<u32>(end - at), LINE_BUFFER_SIZE - c.lineLength);
  memory.copy(c.line + c.lineLength, at, bytes);
  c.lineLength += bytes;
}

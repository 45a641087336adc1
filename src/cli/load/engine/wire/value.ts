/** Notes the size of a value, and checks it against its own header while its chunks arrive (--verify). */
import { Connection, entryAt } from "../connection";
import { VALUE_HEADER_SIZE } from "../layout";
import { isVerified } from "../run";
import { isReading } from "../settle";
import { matchesValue, tagOf } from "../values";

/** The protocol gives no length in advance, so the length in the value's header is used. */
export const LENGTH_UNKNOWN: u64 = 0xffffffff;

/** Call before a value's first byte. `bytes` is its length. */
export function beginValue(c: Connection, bytes: u64): void {
  if (bytes != LENGTH_UNKNOWN) c.foundBytes = <u32>bytes;
  if (!isVerified || c.head == c.sent || !isReading(entryAt(c, c.head))) return;
  c.isChecked = true;
  c.isIntact = bytes >= VALUE_HEADER_SIZE && bytes <= LENGTH_UNKNOWN;
  c.valueBytes = 0;
  c.valueLength = <u32>bytes;
}

export function feedValue(c: Connection, at: usize, bytes: u32): void {
  if (!c.isChecked || !c.isIntact) return;
  while (bytes != 0 && c.valueBytes < VALUE_HEADER_SIZE) {
    store<u8>(headerOf(c) + c.valueBytes, load<u8>(at++));
    bytes--;
    if (++c.valueBytes == VALUE_HEADER_SIZE) endHeader(c);
  }
  if (bytes == 0 || !c.isIntact) return;
  if (!matchesValue(at, bytes, c.valueBytes, c.valueKey, c.valueLength, c.valueTag)) c.isIntact = false;
  c.valueBytes += bytes;
}

/** The header (key, version, length, tag; see values.ts) is copied onto four consecutive fields of Connection. */
@inline
function headerOf(c: Connection): usize {
  return changetype<usize>(c) + offsetof<Connection>("valueKey");
}

function endHeader(c: Connection): void {
  if (c.valueLength == <u32>LENGTH_UNKNOWN) c.valueLength = c.valueHeaderLength;
  if (c.valueHeaderLength != c.valueLength) c.isIntact = false;
  else if (c.valueTag != tagOf(c.valueKey, c.valueVersion, c.valueLength)) c.isIntact = false;
}

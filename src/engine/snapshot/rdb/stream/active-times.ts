/**
 * Redis 7.0 cannot read the stream types that have the consumers' active times. So a stream is written as
 * RDB_STREAM_COUNTERS, and if any active time differs from its seen time, an AUX field follows the value:
 *
 *   RDB_AUX | NAME | an uncompressed string with an i64 for each consumer, in the order of the value
 *
 * Redis ignores the field, in a file and at the end of a DUMP payload. Here it counts as part of the value.
 */
import { RDB_AUX } from "../../../layout/rdb";
import { hasBytes, readBytes, readPosition } from "../read";

const NAME: string = "ringshard-active-times";
export const ACTIVE_TIME_SIZE: u32 = 8;

/** The field's head is its opcode, and its name as an RDB string. */
@inline
function headSize(): u32 {
  return 2 + NAME.length;
}

function headByte(i: u32): u8 {
  return <u8>(i == 0 ? RDB_AUX : i == 1 ? NAME.length : NAME.charCodeAt(i - 2));
}

export function writeActiveTimesHead(to: usize): usize {
  for (let i: u32 = 0; i < headSize(); i++) store<u8>(to++, headByte(i));
  return to;
}

/** Consumes the head if it comes next. It looks no further than the first difference, because the file may end soon. */
export function takeActiveTimesHead(): bool {
  for (let i: u32 = 0; i < headSize(); i++) {
    if (!hasBytes(i + 1) || load<u8>(readPosition() + i) != headByte(i)) return false;
  }
  readBytes(headSize());
  return true;
}

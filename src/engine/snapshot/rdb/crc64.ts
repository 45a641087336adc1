/**
 * Redis's checksum: CRC-64 with the polynomial of Jones, reflected. Eight bytes are looked up at a time, in a table for
 * each place that a byte can have among them ("slicing by 8").
 */
import { RDB_CRC } from "../../layout/memory";

const POLYNOMIAL: u64 = 0x95ac9329ac4bc9b5;
const TABLE: u32 = 256 * 8;

/** Any number of instances may do this over one memory: they write the same. */
function makeTables(): void {
  for (let byte: u32 = 0; byte < 256; byte++) {
    let crc: u64 = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >> 1) ^ ((crc & 1) != 0 ? POLYNOMIAL : 0);
    store<u64>(RDB_CRC + (byte << 3), crc);
  }
  for (let at: usize = RDB_CRC; at < RDB_CRC + 7 * TABLE; at += 8) {
    const crc = load<u64>(at);
    store<u64>(at + TABLE, (crc >> 8) ^ load<u64>(RDB_CRC + (<u32>(crc & 255) << 3)));
  }
}

@inline
function look(word: u64, place: u32): u64 {
  return load<u64>(RDB_CRC + (7 - place) * TABLE + ((<u32>(word >> (place << 3)) & 255) << 3));
}

/** The checksum of what `crc` is the checksum of (0: nothing) and of the bytes that follow. */
export function crc64(crc: u64, at: usize, length: u32): u64 {
  // The last entry of the last table is 0 until the tables are there.
  if (load<u64>(RDB_CRC + 8 * TABLE - 8) == 0) makeTables();
  const end = at + length;
  while (at + 8 <= end) {
    const word = crc ^ load<u64>(at);
    crc = look(word, 0) ^ look(word, 1) ^ look(word, 2) ^ look(word, 3)
      ^ look(word, 4) ^ look(word, 5) ^ look(word, 6) ^ look(word, 7);
    at += 8;
  }
  while (at < end) {
    crc = (crc >> 8) ^ load<u64>(RDB_CRC + ((<u32>(crc ^ load<u8>(at)) & 255) << 3));
    at++;
  }
  return crc;
}

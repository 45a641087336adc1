/** Redis's checksum: reflected CRC-64 with the Jones polynomial, computed by slicing-by-8. */
import { RDB_CRC } from "../../layout/memory";

const POLYNOMIAL: u64 = 0x95ac9329ac4bc9b5;
const TABLE: u32 = 256 * 8;

/** Safe for several instances on one memory, because all write the same values. */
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

/** The tables' addresses are constant offsets of the loads, which saves an addition for each byte. */
@inline
function addWord(crc: u64, at: usize): u64 {
  const word = crc ^ load<u64>(at);
  const low = <u32>word;
  const high = <u32>(word >> 32);
  const a = load<u64>((low & 255) << 3, RDB_CRC + 7 * TABLE) ^ load<u64>((low >> 5) & 0x7f8, RDB_CRC + 6 * TABLE);
  const b = load<u64>((low >> 13) & 0x7f8, RDB_CRC + 5 * TABLE) ^ load<u64>((low >> 24) << 3, RDB_CRC + 4 * TABLE);
  const c = load<u64>((high & 255) << 3, RDB_CRC + 3 * TABLE) ^ load<u64>((high >> 5) & 0x7f8, RDB_CRC + 2 * TABLE);
  const d = load<u64>((high >> 13) & 0x7f8, RDB_CRC + TABLE) ^ load<u64>((high >> 24) << 3, RDB_CRC);
  return (a ^ b) ^ (c ^ d);
}

/** Extends `crc` (initially 0) over `length` bytes. */
export function crc64(crc: u64, at: usize, length: u32): u64 {
  // The last entry of the last table is 0 until the tables are there.
  if (load<u64>(RDB_CRC + 8 * TABLE - 8) == 0) makeTables();
  const end = at + length;
  for (; at + 8 <= end; at += 8) crc = addWord(crc, at);
  while (at < end) {
    crc = (crc >> 8) ^ load<u64>(RDB_CRC + ((<u32>(crc ^ load<u8>(at)) & 255) << 3));
    at++;
  }
  return crc;
}

/** The polynomial 1, in reflected form. */
const ONE: u64 = <u64>1 << 63;

function multiply(a: u64, b: u64): u64 {
  let product: u64 = 0;
  for (; a != 0; a <<= 1) {
    if ((a & ONE) != 0) product ^= b;
    b = (b >> 1) ^ ((b & 1) != 0 ? POLYNOMIAL : 0);
  }
  return product;
}

/** Extends `crc` over `zeros` zero bytes, in logarithmic time. */
export function crc64OfZeros(crc: u64, zeros: u64): u64 {
  for (let power = ONE >> 8; zeros != 0; zeros >>= 1) {
    if ((zeros & 1) != 0) crc = multiply(crc, power);
    power = multiply(power, power);
  }
  return crc;
}

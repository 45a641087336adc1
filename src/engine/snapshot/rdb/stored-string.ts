/** A string that has been located in RDB input, but not yet copied or decompressed. */
import { writeSigned } from "../../base/decimal";

@unmanaged
export class StoredString {
  data: usize;
  /** The string's uncompressed length in bytes. */
  length: u32;
  /** Bytes of LZF at `data`; 0 if the bytes there are plain. */
  compressed: u32;
  /** For RESTORE (serial/unpack.ts): the blob that receives it, and the bytes received. */
  blob: usize;
  unpacked: u32;
}

/** The fields are followed by space for the digits of an integer. */
export const STORED_STRING_SIZE: u32 = 48;

@inline
export function digitsOf(stored: StoredString): usize {
  return changetype<usize>(stored) + offsetof<StoredString>();
}

@inline
export function setStored(stored: StoredString, data: usize, length: u32): void {
  stored.data = data;
  stored.length = length;
  stored.compressed = 0;
}

export function setStoredInteger(stored: StoredString, value: i64): void {
  const digits = digitsOf(stored);
  setStored(stored, digits, <u32>(writeSigned(digits, value) - digits));
}

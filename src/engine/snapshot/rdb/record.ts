/** Records of a snapshot (engine/layout/snapshot.ts), as the codec sees them. */
import {
  SNAPSHOT_CAS, SNAPSHOT_CLIENT_FLAGS, SNAPSHOT_DATABASE, SNAPSHOT_EXPIRY, SNAPSHOT_EXTENDED, SNAPSHOT_EXTENSION,
  SNAPSHOT_FLAGS, SNAPSHOT_HEADER, SNAPSHOT_KEY_BYTES, SNAPSHOT_TYPE, SNAPSHOT_VALUE_BYTES,
} from "../../layout/snapshot";
import { endHash, mixBytes, mixWord } from "./digest";
import { codec } from "./state";

/** Name of the AUX field for an item's extension: "memcached". */
export const EXTENSION_NAME: u64 = 0x65686361636d656d;
export const EXTENSION_NAME_LAST: u32 = 0x64;
export const EXTENSION_NAME_BYTES: u32 = 9;

@inline
export function isExtended(record: usize): bool {
  return (load<u8>(record, SNAPSHOT_FLAGS) & SNAPSHOT_EXTENDED) != 0;
}

@inline
export function recordKey(record: usize): usize {
  return record + SNAPSHOT_HEADER + (isExtended(record) ? SNAPSHOT_EXTENSION : 0);
}

/** Hashes everything in a record except the value, for the digest. */
export function hashHead(record: usize): u64 {
  const keyBytes = load<u32>(record, SNAPSHOT_KEY_BYTES);
  let hash = mixWord(keyBytes, <u64>load<u32>(record, SNAPSHOT_VALUE_BYTES) << 32);
  hash = mixWord(hash, <u64>load<u8>(record, SNAPSHOT_DATABASE) | (<u64>load<u8>(record, SNAPSHOT_TYPE) << 8));
  hash = mixWord(hash, load<u64>(record, SNAPSHOT_EXPIRY));
  if (isExtended(record)) {
    hash = mixWord(hash, load<u64>(record, SNAPSHOT_CAS));
    hash = mixWord(hash, load<u64>(record, SNAPSHOT_CLIENT_FLAGS));
  }
  return mixBytes(hash, recordKey(record), keyBytes);
}

/** Counts a key whose hash is complete. */
@inline
export function countRecord(hash: u64): void {
  const c = codec();
  c.keys++;
  c.digest += endHash(hash);
}

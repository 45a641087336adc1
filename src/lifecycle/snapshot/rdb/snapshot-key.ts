/** Writes snapshot records (engine/layout/snapshot.ts) from objects, for code that handles single keys. */
import {
  SNAPSHOT_CAS,
  SNAPSHOT_CLIENT_FLAGS,
  SNAPSHOT_DATABASE,
  SNAPSHOT_EXPIRY,
  SNAPSHOT_EXTENDED,
  SNAPSHOT_EXTENSION,
  SNAPSHOT_FLAGS,
  SNAPSHOT_HEADER,
  SNAPSHOT_KEY_BYTES,
  SNAPSHOT_MARKS,
  SNAPSHOT_NOT_FIRST,
  SNAPSHOT_NOT_LAST,
  SNAPSHOT_PAYLOAD,
  SNAPSHOT_SIZE,
  SNAPSHOT_TAG_BYTES,
  SNAPSHOT_TYPE,
  SNAPSHOT_VALUE_BYTES,
} from '../../../engine/layout/snapshot.js';

export interface SnapshotKey<Time = number> {
  readonly database: number;
  readonly key: Buffer;
  /** Undefined for a string or payload. */
  readonly type?: Exclude<keyof typeof TYPES, 'string'>;
  /** The value is a DUMP payload without its footer. */
  readonly isPayload?: boolean;
  /** A string, or elements (elements.ts). */
  readonly value: Buffer;
  /** Other parts of the key precede this one; follow it. */
  readonly isNotFirst?: boolean;
  readonly isNotLast?: boolean;
  /** Milliseconds since 1970; 0: it does not expire. */
  readonly expiry: Time;
  /** The item's memcached metadata. */
  readonly extension?: { readonly cas: bigint; readonly flags: number; readonly marks: number };
  /** In encoded form (engine/layout/tags.ts). They need an extension. */
  readonly tags?: Buffer | undefined;
}

/** A key whose expiry time may be beyond 2^53. */
export type ExactKey = SnapshotKey<number | bigint>;

/** Item types (engine/keyspace/item.ts). */
export const TYPES = { string: 1, list: 2, set: 3, zset: 4, hash: 5, stream: 6, module: 7 } as const;

/** Marks of an extension (engine/keyspace/extension.ts). */
export const STALE = 2;
export const TOKEN_SENT = 4;

/** Size of a record with an inline value. */
function recordSize({ key, value, extension, tags }: ExactKey): number {
  return (
    (SNAPSHOT_HEADER +
      (extension === undefined ? 0 : SNAPSHOT_EXTENSION + (tags?.length ?? 0)) +
      key.length +
      value.length +
      7) &
    ~7
  );
}

/** Writes a record except for its value, and returns the value's offset. `size` and `flags` go in the header. */
export function writeRecordHead(
  memory: Buffer,
  at: number,
  { database, key, type, value, expiry, extension, tags, isNotFirst, isNotLast, isPayload }: ExactKey,
  size: number,
  flags = 0,
): number {
  memory.writeUInt32LE(size, at + SNAPSHOT_SIZE);
  memory[at + SNAPSHOT_TYPE] = TYPES[type ?? 'string'];
  memory[at + SNAPSHOT_DATABASE] = database;
  const place = (isNotFirst ? SNAPSHOT_NOT_FIRST : 0) | (isNotLast ? SNAPSHOT_NOT_LAST : 0);
  const form = (isPayload ? SNAPSHOT_PAYLOAD : 0) | (extension === undefined ? 0 : SNAPSHOT_EXTENDED);
  memory.writeUInt16LE(flags | place | form, at + SNAPSHOT_FLAGS);
  memory.writeUInt32LE(key.length, at + SNAPSHOT_KEY_BYTES);
  memory.writeUInt32LE(value.length, at + SNAPSHOT_VALUE_BYTES);
  memory.writeBigInt64LE(BigInt(expiry), at + SNAPSHOT_EXPIRY);
  let to = at + SNAPSHOT_HEADER;
  if (extension !== undefined) {
    memory.writeBigUInt64LE(extension.cas, at + SNAPSHOT_CAS);
    memory.writeUInt32LE(extension.flags, at + SNAPSHOT_CLIENT_FLAGS);
    memory.writeUInt32LE(extension.marks, at + SNAPSHOT_MARKS);
    to += SNAPSHOT_EXTENSION;
    if (tags !== undefined) {
      memory.writeUInt16LE(tags.length, at + SNAPSHOT_TAG_BYTES);
      to += tags.copy(memory, to);
    }
  }
  key.copy(memory, to);
  return to + key.length;
}

/** Consecutive records with inline values. */
export function writeRecords(keys: readonly ExactKey[]): Buffer {
  const records = Buffer.alloc(keys.reduce((sum, key) => sum + recordSize(key), 0));
  let at = 0;
  for (const key of keys) {
    const size = recordSize(key);
    key.value.copy(records, writeRecordHead(records, at, key, size));
    at += size;
  }
  return records;
}

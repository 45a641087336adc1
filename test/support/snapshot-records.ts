/** Converts the decoder's records to objects. */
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
  SNAPSHOT_SIZE,
  SNAPSHOT_TYPE,
  SNAPSHOT_VALUE_BYTES,
} from '../../src/engine/layout/snapshot.js';
import { type SnapshotKey, TYPES } from '../../src/lifecycle/snapshot/rdb/snapshot-key.js';

/** Yields copies of the records between two offsets. Pass `value` for a single record with a separate value. */
export function* readRecords(memory: Buffer, from: number, end: number, value?: Buffer): Generator<SnapshotKey> {
  for (let at = from; at < end; at += memory.readUInt32LE(at + SNAPSHOT_SIZE)) {
    const flags = memory[at + SNAPSHOT_FLAGS] as number;
    const type = memory[at + SNAPSHOT_TYPE];
    const isExtended = (flags & SNAPSHOT_EXTENDED) !== 0;
    const key = at + SNAPSHOT_HEADER + (isExtended ? SNAPSHOT_EXTENSION : 0);
    const keyEnd = key + memory.readUInt32LE(at + SNAPSHOT_KEY_BYTES);
    const extension = () => ({
      cas: memory.readBigUInt64LE(at + SNAPSHOT_CAS),
      flags: memory.readUInt32LE(at + SNAPSHOT_CLIENT_FLAGS),
      marks: memory.readUInt32LE(at + SNAPSHOT_MARKS),
    });
    const inline = memory.subarray(keyEnd, keyEnd + memory.readUInt32LE(at + SNAPSHOT_VALUE_BYTES));
    const part = (): Partial<SnapshotKey> => ({
      type: Object.entries(TYPES).find(([, number]) => number === type)?.[0] as NonNullable<SnapshotKey['type']>,
      isNotFirst: (flags & SNAPSHOT_NOT_FIRST) !== 0,
      isNotLast: (flags & SNAPSHOT_NOT_LAST) !== 0,
    });
    yield {
      database: memory[at + SNAPSHOT_DATABASE] as number,
      key: Buffer.from(memory.subarray(key, keyEnd)),
      value: value === undefined ? Buffer.from(inline) : type === TYPES.string ? value : Buffer.concat([inline, value]),
      ...(type === TYPES.string ? {} : part()),
      expiry: Number(memory.readBigInt64LE(at + SNAPSHOT_EXPIRY)),
      ...(isExtended ? { extension: extension() } : {}),
    };
  }
}

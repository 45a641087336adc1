/**
 * The first entry of a log (log-entry.ts, LOG_GENESIS): the parameters that replicas must share for later entries
 * to have the same effect everywhere.
 *
 *   payload   40 bytes cluster id | u64, u64 hash key | u32 shards | u32 databases
 *             u16 ignored | u16 feature level; 0 from releases without levels, which means 1
 */
import { ENTRY_HEADER, ENTRY_KIND, LOG_GENESIS } from './log-entry.js';

export interface Genesis {
  /** 40 hexadecimal digits. */
  readonly clusterId: string;
  readonly hashKey: readonly [bigint, bigint];
  /** The first leader's settings. They apply only to entries that do not record their own (log-entry.ts). */
  readonly shards: number;
  readonly databases: number;
  /** The feature level (commands/levels.ts). In a snapshot, the level as of its last entry. */
  readonly level: number;
}

const ID = ENTRY_HEADER;
const ID_BYTES = 40;
const KEY = ID + ID_BYTES;
const SHARDS = KEY + 16;
const DATABASES = SHARDS + 4;
const LEVEL = DATABASES + 6;
const SIZE = LEVEL + 2;

/** Returns the entry's data. The caller fills in the header. */
export function writeGenesis({ clusterId, hashKey, shards, databases, level }: Genesis): Uint8Array {
  const data = new Uint8Array(SIZE);
  const view = new DataView(data.buffer);
  data[ENTRY_KIND] = LOG_GENESIS;
  for (let i = 0; i < ID_BYTES; i++) data[ID + i] = clusterId.charCodeAt(i);
  view.setBigInt64(KEY, hashKey[0], true);
  view.setBigInt64(KEY + 8, hashKey[1], true);
  view.setUint32(SHARDS, shards, true);
  view.setUint32(DATABASES, databases, true);
  view.setUint16(LEVEL, level, true);
  return data;
}

export function readGenesis(data: Uint8Array): Genesis {
  const view = new DataView(data.buffer, data.byteOffset, data.byteLength);
  return {
    clusterId: String.fromCharCode(...data.subarray(ID, ID + ID_BYTES)),
    hashKey: [view.getBigInt64(KEY, true), view.getBigInt64(KEY + 8, true)],
    shards: view.getUint32(SHARDS, true),
    databases: view.getUint32(DATABASES, true),
    level: view.getUint16(LEVEL, true) || 1,
  };
}

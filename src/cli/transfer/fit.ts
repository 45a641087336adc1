/** Fits records to what a destination can store, and counts the rest. */
import { randomUUID } from 'node:crypto';
import { lacksCommand } from '../../acceptor/clients/in-process/cache-entry.js';
import { isRedisModuleValue, JSON_TYPE_NAME, moduleTypeOf } from '../../config/commands/module-types.js';
import { RDB_MODULE } from '../../engine/layout/rdb.js';
import * as Layout from '../../engine/layout/snapshot.js';
import { ENCODED_HEADER, ENCODED_IS_VALUELESS, ENCODED_STALE_MS } from '../../engine/layout/tags.js';
import { type FileRecords, filterRecords, recordKey } from '../../lifecycle/snapshot/rdb/file-records.js';
import { STALE, TOKEN_SENT } from '../../lifecycle/snapshot/rdb/snapshot-key.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { leaderlessOf } from './keyspace.js';
import type { Link } from './link.js';
import type { Omissions } from './omissions.js';

export interface Abilities {
  /** Feature level 8: tags, stale periods, flags of strings without those, and ringshard's form of module values. */
  readonly hasTags: boolean;
  /** Feature level 9: stale marks, and flags beside tags. */
  readonly hasMarks: boolean;
  readonly hasJson: boolean;
  readonly hasTransactions: boolean;
  /** The leaderless database, which has no transactions. */
  readonly leaderless?: number | undefined;
}

export interface Target extends Abilities {
  readonly omissions: Omissions;
  /** Replaces the keys' own. */
  readonly database?: number | undefined;
}

export const LEASE_KEY = 'key (with a lease but no value)';
const EXPIRED_KEY = 'expired key';

/** Call with database 0 selected. A missing permission is no lack: the write is then tried, and may fail. */
export async function abilitiesOf(link: Link): Promise<Abilities> {
  const [tags, marks, json] = await link.callAll(['CACHE.TAGS', 'CACHE.ENTRY', 'JSON.TYPE'].map((name) => [name, '']));
  const hasTransactions = await takesTransactions(link);
  return {
    hasTags: !lacksCommand(tags),
    hasMarks: !lacksCommand(marks),
    hasJson: !lacksCommand(json),
    hasTransactions,
    leaderless: await leaderlessOf(link),
  };
}

/** A proxy, a feature level or the ACL may forbid transactions that write. This one changes nothing. */
export async function takesTransactions(link: Link): Promise<boolean> {
  const replies = await link.callAll([['MULTI'], ['DEL', `ringshard:probe:${randomUUID()}`], ['EXEC']]);
  return Array.isArray(replies[2]);
}

/** What a payload has, if only ringshard reads it. */
export function ownValueName(payload: Uint8Array): string | undefined {
  if (payload[0] !== RDB_MODULE || isRedisModuleValue(payload)) return undefined;
  return moduleTypeOf(payload) === JSON_TYPE_NAME ? 'JSON document' : 'Bloom filter';
}

/** Changes the records in place. */
export function fitRecords(engine: Engine, records: FileRecords, target: Target): FileRecords {
  const { bytes } = engine;
  const view = new DataView(bytes.buffer);
  const now = BigInt(Date.now());
  const omissionOf = (record: number): string | undefined => {
    const flags = view.getUint8(record + Layout.SNAPSHOT_FLAGS);
    // A key could expire between its parts, so the destination decides.
    if ((flags & (Layout.SNAPSHOT_NOT_FIRST | Layout.SNAPSHOT_NOT_LAST)) !== 0) return undefined;
    const expiry = view.getBigInt64(record + Layout.SNAPSHOT_EXPIRY, true);
    if (expiry !== 0n && expiry <= now) return EXPIRED_KEY;
    if ((flags & Layout.SNAPSHOT_EXTENDED) !== 0) return fitString(view, record, target);
    if ((flags & Layout.SNAPSHOT_PAYLOAD) === 0 || target.hasTags) return undefined;
    const key = recordKey(engine, record);
    return ownValueName(bytes.subarray(records.value?.from ?? key.byteOffset + key.length));
  };
  return filterRecords(engine, records, (record) => {
    if (target.database !== undefined) bytes[record + Layout.SNAPSHOT_DATABASE] = target.database;
    const omission = omissionOf(record);
    if (omission === EXPIRED_KEY || omission === LEASE_KEY) target.omissions.needlessKey(omission);
    else if (omission !== undefined) target.omissions.key(omission);
    return omission === undefined;
  });
}

/** Counts the attributes that will be lost, or names the string if all of it must be left out. */
function fitString(view: DataView, record: number, { hasTags, hasMarks, omissions }: Target): string | undefined {
  const marks = view.getUint8(record + Layout.SNAPSHOT_MARKS) & (STALE | TOKEN_SENT);
  const tagBytes = view.getUint16(record + Layout.SNAPSHOT_TAG_BYTES, true);
  const tags = record + Layout.SNAPSHOT_TAGS;
  const isForLease = tagBytes === 0 ? marks === TOKEN_SENT : view.getUint8(tags + ENCODED_IS_VALUELESS) !== 0;
  if (isForLease && view.getUint32(record + Layout.SNAPSHOT_VALUE_BYTES, true) === 0) return LEASE_KEY;
  // Without its mark, an invalidated value would pass for a fresh one.
  if ((marks & STALE) !== 0 && !hasMarks) return 'stale value';
  if (!hasTags && tagBytes > ENCODED_HEADER) omissions.add({ 'tag list': 1 });
  if (!hasTags && tagBytes !== 0 && view.getBigInt64(tags + ENCODED_STALE_MS, true) !== 0n)
    omissions.add({ 'stale period': 1 });
  const keepsFlags = tagBytes === 0 ? hasTags : hasMarks;
  if (!keepsFlags && view.getUint32(record + Layout.SNAPSHOT_CLIENT_FLAGS, true) !== 0) {
    omissions.add({ 'memcached flag value': 1 });
    view.setUint32(record + Layout.SNAPSHOT_CLIENT_FLAGS, 0, true);
  }
  return undefined;
}

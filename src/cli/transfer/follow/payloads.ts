/** Decodes the payloads of DUMP, as the keys of an RDB file. */
import { RDB_EOF, RDB_FOOTER, RDB_LENGTH_32, RDB_VERSION_VALKEY } from '../../../engine/layout/rdb.js';
import { eachRecord, fileRecords, recordKey } from '../../../lifecycle/snapshot/rdb/file-records.js';
import type { Engine } from '../../../shards/wasm/engine.js';

/** The end of a file without a checksum. */
const END = Buffer.of(RDB_EOF, 0, 0, 0, 0, 0, 0, 0, 0);

/** All payloads must be from one server. */
export function fileOfPayloads(entries: readonly (readonly [key: Buffer, payload: Buffer])[]): Buffer {
  const version = Math.max(...entries.map(([, payload]) => payload.readUInt16LE(payload.length - RDB_FOOTER)));
  const digits = String(version).padStart(3, '0');
  const signature = Buffer.from(version >= RDB_VERSION_VALKEY ? `VALKEY${digits}` : `REDIS0${digits}`);
  const keys = entries.flatMap(([key, payload]) => {
    const head = Buffer.of(payload[0] as number, RDB_LENGTH_32, 0, 0, 0, 0);
    head.writeUInt32BE(key.length, 2);
    return [head, key, payload.subarray(1, -RDB_FOOTER)];
  });
  return Buffer.concat([signature, ...keys, END]);
}

/**
 * A hash of each value, which is the same on the source and the destination whatever their encodings. Fields that have
 * expired by `now` are left out. Undefined for a missing payload, and for one of an unsupported type.
 */
export function fingerprintsOf(
  engine: Engine,
  payloads: readonly (Buffer | null)[],
  now: number,
): (bigint | undefined)[] {
  const hashes: (bigint | undefined)[] = payloads.map(() => undefined);
  const entries = payloads.flatMap((payload, i) => (payload === null ? [] : [[Buffer.from(`${i}`), payload] as const]));
  if (entries.length === 0) return hashes;
  for (const [records] of fileRecords(engine, fileOfPayloads(entries), { now })) {
    for (const record of eachRecord(engine, records)) {
      const i = Number(String.fromCharCode(...recordKey(engine, record)));
      hashes[i] = engine.exports.fingerprintRecord(hashes[i] ?? 0n, record, records.value?.from ?? 0);
    }
  }
  return hashes;
}

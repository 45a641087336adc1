/** JSON documents on their way between a running ringshard and a server with Redis's JSON type. */
import { MODULE_FIELD_END, MODULE_FIELD_STRING } from '../../engine/layout/modules.js';
import { RDB_FOOTER, RDB_LENGTH_32, RDB_LENGTH_64, RDB_MODULE } from '../../engine/layout/rdb.js';
import { fileRecords } from '../../lifecycle/snapshot/rdb/file-records.js';
import type { ExactKey } from '../../lifecycle/snapshot/rdb/snapshot-key.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { fileOfPayloads } from './follow/payloads.js';

/** The module id of ReJSON-RL in its encoding 3, which is the document's text. */
const AS_TEXT = Buffer.from('45e25238df912c03', 'hex');
/** Of RDB version 9, without a checksum. */
const FOOTER = Buffer.alloc(RDB_FOOTER).fill(9, 0, 1);

/** A DUMP payload without its footer. */
export function redisDocumentOf(text: Buffer): Buffer {
  const head = Buffer.of(RDB_MODULE, RDB_LENGTH_64, ...AS_TEXT, MODULE_FIELD_STRING, RDB_LENGTH_32, 0, 0, 0, 0);
  head.writeUInt32BE(text.length, head.length - 4);
  return Buffer.concat([head, text, Buffer.of(MODULE_FIELD_END)]);
}

/** Whether a dumped document is too long or too deep for ringshard. */
export function isBeyondLimits(engine: Engine, { key, value }: ExactKey): boolean {
  const file = fileOfPayloads([[key, Buffer.concat([value, FOOTER])]]);
  const decoder = [...fileRecords(engine, file, { now: 0 })].at(-1)?.[1];
  return decoder?.keys === 0 && engine.exports.passedValues(RDB_MODULE) === 0;
}

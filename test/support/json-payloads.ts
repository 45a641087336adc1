/** DUMP payloads of JSON documents, built from the formats: Redis's type ReJSON-RL, and this server's records. */
import { MODULE_FIELD_END, MODULE_FIELD_STRING, MODULE_JSON } from '../../src/engine/layout/modules.js';
import { RDB_LENGTH_64, RDB_MODULE } from '../../src/engine/layout/rdb.js';

const ID_LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
/** The version of the format, and a checksum of zeros, which is not checked. */
const FOOTER = Buffer.of(12, 0, 0, 0, 0, 0, 0, 0, 0, 0);

export function stringField(content: string | Buffer): Buffer {
  const head = Buffer.of(MODULE_FIELD_STRING, 0x80, 0, 0, 0, 0);
  head.writeUInt32BE(Buffer.byteLength(content), 2);
  return Buffer.concat([head, Buffer.from(content)]);
}

function payloadOf(id: Buffer, fields: readonly Buffer[]): Buffer {
  return Buffer.concat([Buffer.of(RDB_MODULE, RDB_LENGTH_64), id, ...fields, Buffer.of(MODULE_FIELD_END), FOOTER]);
}

export function idOf(name: string, version: number): Buffer {
  const id = Buffer.alloc(8);
  const letters = [...name].reduce((bits, letter) => (bits << 6n) | BigInt(ID_LETTERS.indexOf(letter)), 0n);
  id.writeBigUInt64BE((letters << 10n) | BigInt(version));
  return id;
}

/** The document is text up to version 3, and CBOR in version 4. */
export function redisDocument(version: number, document: string | Buffer, ...more: readonly Buffer[]): Buffer {
  return payloadOf(idOf('ReJSON-RL', version), [stringField(document), ...more]);
}

/** As in engine/type/json/document/records.ts. */
export type JsonRecord = readonly [owner: number, key: number, number: number, tail: string];

export function ownDocument(...records: readonly JsonRecord[]): Buffer {
  const fields = records.flatMap(([owner, key, number, tail]) => {
    const head = Buffer.alloc(12);
    head.writeUInt32BE(owner);
    head.writeUInt32BE(key, 4);
    head.writeUInt32LE(number, 8);
    return [stringField(head), stringField(tail)];
  });
  return payloadOf(idOf('ringshard', MODULE_JSON), fields);
}

/** The text that stands for the container whose chunks have this owner. */
export function referenceTo(owner: number): string {
  const digits = [...(owner >>> 2).toString(16).padStart(8, '0')];
  return String.fromCharCode(owner & 3, ...digits.map((digit) => 0x61 + Number.parseInt(digit, 16)));
}

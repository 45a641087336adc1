/**
 * A key's value as a register holds it. This is a stored format (docs/internals/storage.md); numbers are little endian.
 *
 *   u8 tag | the key's expiry in ms: nothing, u48 or i64 | a string's bytes, or a DUMP payload without its checksum
 */
import { moduleTypeOf } from '../../../config/commands/module-types.js';
import { RDB_HASH, RDB_HASH_EXPIRING, RDB_LIST, RDB_MODULE, RDB_SET, RDB_ZSET } from '../../../engine/layout/rdb.js';

const EXPIRES = 1;
const EXPIRES_LATE = 2;
const EXPIRY_MASK = 3;
const DUMPED = 4;
const EXPIRY_BYTES = [0, 6, 8];
const LATE = 2 ** 48;
/** What DUMP writes, apart from module values and the forms of streams. */
const TYPES = new Map([
  [RDB_LIST, 'list'],
  [RDB_SET, 'set'],
  [RDB_ZSET, 'zset'],
  [RDB_HASH, 'hash'],
  [RDB_HASH_EXPIRING, 'hash'],
]);
/** The RDB version at the end of a payload. */
const VERSION_BYTES = 2;

/** False if a later version has written the value. */
export function isKnown(value: Uint8Array): boolean {
  const tag = value[0] as number;
  return tag < 2 * DUMPED && (tag & EXPIRY_MASK) !== EXPIRY_MASK;
}

export function isDumped(value: Uint8Array): boolean {
  return ((value[0] as number) & DUMPED) !== 0;
}

/** As TYPE names it. */
export function typeOf(value: Uint8Array): string {
  if (!isDumped(value)) return 'string';
  const payload = value.subarray(bodyAt(value));
  return payload[0] === RDB_MODULE ? moduleTypeOf(payload) : (TYPES.get(payload[0] as number) ?? 'stream');
}

/** Where the string or the payload begins. */
export function bodyAt(value: Uint8Array): number {
  return 1 + (EXPIRY_BYTES[(value[0] as number) & EXPIRY_MASK] as number);
}

/** The key's expiry as exact digits; '' if it has none. */
export function expiryText(value: Uint8Array): string {
  const form = (value[0] as number) & EXPIRY_MASK;
  if (form === 0) return '';
  return String(form === EXPIRES ? u48(value, 1) : i64(value, 1));
}

/** When the key or the first of its fields expires; Infinity if none does. */
export function firstExpiry(value: Uint8Array): number {
  if (!isKnown(value)) return Number.POSITIVE_INFINITY;
  const at = bodyAt(value);
  const ofKey = at === 1 ? Number.POSITIVE_INFINITY : at === 7 ? u48(value, 1) : Number(i64(value, 1));
  // Such a payload begins with the earliest expiry.
  return isDumped(value) && value[at] === RDB_HASH_EXPIRING ? Math.min(ofKey, Number(i64(value, at + 1))) : ofKey;
}

/** A copy of the string, or of the payload as an RDB file has it: with its times `aheadMs` earlier. */
export function bodyForFile(value: Uint8Array, aheadMs: number): Buffer {
  const body = Buffer.from(value.subarray(bodyAt(value), value.length - (isDumped(value) ? VERSION_BYTES : 0)));
  if (isDumped(value) && body[0] === RDB_HASH_EXPIRING) body.writeBigInt64LE(i64(body, 1) - BigInt(aheadMs), 1);
  return body;
}

/** A value whose body of `length` bytes is still to be filled in. `expiry` is as from `expiryText`. */
export function newValue(dumped: boolean, expiry: string, length: number): Buffer {
  const time = Number(expiry);
  const form = expiry === '' ? 0 : time < LATE ? EXPIRES : EXPIRES_LATE;
  const value = Buffer.allocUnsafe(1 + (EXPIRY_BYTES[form] as number) + length);
  value[0] = form | (dumped ? DUMPED : 0);
  if (form === EXPIRES) value.writeUIntLE(time, 1, 6);
  if (form === EXPIRES_LATE) value.writeBigInt64LE(BigInt(expiry), 1);
  return value;
}

function u48(bytes: Uint8Array, at: number): number {
  let number = 0;
  for (let i = 5; i >= 0; i--) number = number * 256 + (bytes[at + i] as number);
  return number;
}

function i64(bytes: Uint8Array, at: number): bigint {
  return new DataView(bytes.buffer, bytes.byteOffset).getBigInt64(at, true);
}

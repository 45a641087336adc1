/** Checks a list of edits (engine/layout/edits.ts) from another node. The engine trusts the format. */

import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { asBuffer } from '../../../base/system/bytes.js';
import * as E from '../../../engine/layout/edits.js';
import type { CollectionType } from './collection-types.js';

const EDITS_PER_STEP = 512;
const OPERAND = 8;

/** For each ordered type, its operations and their numbers of operands. */
const OPERANDS: Readonly<Record<string, Readonly<Record<number, number>>>> = {
  list: { [E.EDIT_LSET]: 1, [E.EDIT_LREM]: 0, [E.EDIT_LPUSH]: 0, [E.EDIT_RPUSH]: 0, [E.EDIT_LTRIM]: 2 },
  zset: { [E.EDIT_ZREM]: 0, [E.EDIT_ZADD]: 1 },
  stream: { [E.EDIT_XDEL]: 2, [E.EDIT_XADD]: 3, [E.EDIT_XTRIM]: 1, [E.EDIT_STRING]: 0 },
};

/** What the earlier edits of an ordered type allow next. */
interface Sequence {
  /** The strings that the last stream entry still lacks. */
  strings: number;
  hasPrepended: boolean;
  mayPrepend: boolean;
}

export function* areEdits(bytes: Uint8Array, type: CollectionType): Steps<boolean> {
  // The engine parses the text.
  if (type.name === 'json') return bytes[0] === E.EDIT_JSON_SET || bytes[0] === E.EDIT_JSON_MERGE;
  const list = asBuffer(bytes);
  const sequence: Sequence = { strings: 0, hasPrepended: false, mayPrepend: true };
  for (let at = 0, edits = 1; at < list.length; edits++) {
    if (at + E.EDIT_HEADER > list.length) return false;
    const name = at + E.EDIT_HEADER;
    const value = name + list.readUInt32LE(at + E.EDIT_NAME_BYTES);
    const valueBytes = list.readUInt32LE(at + E.EDIT_VALUE_BYTES);
    at = value + (valueBytes === E.EDIT_REMOVES && !type.isOrdered ? 0 : valueBytes);
    if (at > list.length || (type.name === 'set' && at !== value)) return false;
    if (type.isOrdered && !isOperation(list.subarray(name, value), type, sequence)) return false;
    if (edits % EDITS_PER_STEP === 0) yield;
  }
  return sequence.strings === 0;
}

function isOperation(name: Buffer, type: CollectionType, sequence: Sequence): boolean {
  const operation = name[0] ?? -1;
  const operands = OPERANDS[type.name]?.[operation];
  if (operands === undefined || name.length !== 1 + operands * OPERAND) return false;
  if (operation === E.EDIT_STRING) return sequence.strings-- > 0;
  if (sequence.strings !== 0) return false;
  switch (operation) {
    case E.EDIT_XADD:
      sequence.strings = Number(name.readBigUInt64LE(1 + 2 * OPERAND));
      return sequence.strings !== 0 && sequence.strings % 2 === 0;
    case E.EDIT_XTRIM:
      return name.readBigInt64LE(1) >= 0n;
    case E.EDIT_ZADD:
      return !Number.isNaN(name.readDoubleLE(1));
    case E.EDIT_LPUSH:
      sequence.hasPrepended = true;
      return sequence.mayPrepend;
    case E.EDIT_LREM:
    case E.EDIT_LTRIM:
      sequence.mayPrepend = !sequence.hasPrepended;
  }
  return true;
}

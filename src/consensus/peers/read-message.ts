/** Decodes Raft messages (format: write-message.ts). Throws Malformed on invalid input. */

import { isNodeId } from '../../base/node-id.js';
import { ENTRY_HEADER } from '../../rings/messages/log-entry.js';
import { readUint32 } from '../../rings/messages/numbers.js';
import { keepSum, sumAll, sumRange } from '../checksum.js';
import type { Entry, EntryKind, Membership, NodeId } from '../raft/entry.js';
import { ENTRY_COMMANDS, ENTRY_EMPTY, ENTRY_MEMBERSHIP } from '../raft/entry.js';
import { decodeMembership } from '../raft/membership-codec.js';
import type { Message } from '../raft/message.js';
import { Cursor } from './cursor.js';
import { Malformed, MESSAGE_BASE } from './frame.js';
import { APPEND, MESSAGE_TYPES } from './message-types.js';
import { ENTRY_BYTES } from './write-message.js';

/** The minimum of fields in which -1 means "none". */
const NONE = -1;

/** Offset of an append's number of entries, which its table follows. */
const COUNT_AT = 32;

/** The views whose sums `sumAppend` has kept, until their message is read. */
let summed: { readonly body: Uint8Array; readonly parts: Uint8Array[] } | undefined;

/** Continues `crc` over the body of an append, entry by entry, so that the log need not read those again. */
export function sumAppend(body: Uint8Array, crc: number): number {
  const parts = entryData(body);
  let sum = sumRange(body, 0, COUNT_AT + 4 + parts.length * ENTRY_BYTES, crc);
  for (const data of parts) {
    keepSum(data);
    sum = sumAll(data, sum);
  }
  summed = { body, parts };
  return sum;
}

function takeEntryData(body: Uint8Array): Uint8Array[] {
  const parts = summed?.body === body ? summed.parts : entryData(body);
  summed = undefined;
  return parts;
}

/** Views of the data of an append's entries, which must fill the rest of its body. */
function entryData(body: Uint8Array): Uint8Array[] {
  const table = COUNT_AT + 4;
  const tableEnd = table + readUint32(body, COUNT_AT) * ENTRY_BYTES;
  if (tableEnd > body.length) throw new Malformed('a frame is too short');
  const cursor = new Cursor(body, tableEnd);
  const parts: Uint8Array[] = [];
  for (let row = table; row < tableEnd; row += ENTRY_BYTES) parts.push(cursor.bytes(readUint32(body, row)));
  cursor.end();
  return parts;
}

/** The entries' data are views of `body`. */
export function readMessage(frameType: number, body: Uint8Array, from: NodeId, to: NodeId): Message {
  const cursor = new Cursor(body);
  const term = cursor.whole();
  if (frameType === APPEND) return readAppend(cursor, takeEntryData(body), from, to, term);
  const message = readRest(frameType, cursor, from, to, term);
  cursor.end();
  return message;
}

/** Fields are in the order in which the core writes them, so that each type has one shape. */
function readRest(frameType: number, cursor: Cursor, from: NodeId, to: NodeId, term: number): Message {
  const type = MESSAGE_TYPES[frameType - MESSAGE_BASE];
  switch (type) {
    case 'pre-vote':
      return { type, from, to, term, lastIndex: cursor.whole(), lastTerm: cursor.whole() };
    case 'vote':
      return { type, from, to, term, lastIndex: cursor.whole(), lastTerm: cursor.whole(), isTransfer: cursor.flag() };
    case 'pre-vote-reply':
    case 'vote-reply':
      return { type, from, to, term, granted: cursor.flag() };
    case 'append-reply': {
      const accepted = cursor.flag();
      const index = cursor.whole();
      return { type, from, to, term, accepted, index, hintIndex: cursor.whole(NONE), hintTerm: cursor.whole(NONE) };
    }
    case 'heartbeat':
      return { type, from, to, term, commit: cursor.whole(), tick: cursor.whole(), round: cursor.whole() };
    case 'heartbeat-reply':
      return { type, from, to, term, tick: cursor.whole(), round: cursor.whole() };
    case 'snapshot':
      return readSnapshot(cursor, from, to, term);
    case 'snapshot-reply':
      return { type, from, to, term, index: cursor.whole(), received: cursor.whole() };
    case 'timeout-now':
      return { type, from, to, term };
    case 'transfer':
      return { type, from, to, term, target: readId(cursor) };
    case 'lease-grant':
      return {
        type,
        from,
        to,
        term,
        request: cursor.whole(),
        serial: cursor.whole(),
        ticks: cursor.whole(),
        index: cursor.whole(),
      };
    case 'lease-revoke':
    case 'lease-release':
      return { type, from, to, term, serial: cursor.whole() };
    case 'lease-request':
    case 'read-index':
      return { type, from, to, term, request: cursor.whole() };
    case 'read-index-reply':
      return { type, from, to, term, request: cursor.whole(), index: cursor.whole(NONE) };
    default:
      throw new Malformed(`a frame of type ${frameType} is no message`);
  }
}

function readAppend(cursor: Cursor, parts: readonly Uint8Array[], from: NodeId, to: NodeId, term: number): Message {
  const prevIndex = cursor.whole();
  const prevTerm = cursor.whole();
  const commit = cursor.whole();
  const count = cursor.u32();
  const entries: Entry[] = [];
  for (let i = 0, lastTerm = prevTerm; i < count; i++) {
    const data = parts[i] as Uint8Array;
    // Skips the entry's length, which `data` already has.
    cursor.u32();
    const kind = checkedKind(cursor.u8(), data);
    const entryTerm = cursor.whole();
    if (entryTerm < lastTerm || entryTerm > term)
      throw new Malformed(`an entry of term ${entryTerm} follows one of ${lastTerm}`);
    lastTerm = entryTerm;
    entries.push({ index: prevIndex + 1 + i, term: entryTerm, kind, data });
  }
  return { type: 'append', from, to, term, prevIndex, prevTerm, entries, commit };
}

/** Rejects entries that would make the core or the applier throw. */
function checkedKind(kind: number, data: Uint8Array): EntryKind {
  switch (kind) {
    case ENTRY_EMPTY:
      return kind;
    case ENTRY_COMMANDS:
      if (data.byteLength < ENTRY_HEADER) throw new Malformed('an entry is too short');
      return kind;
    case ENTRY_MEMBERSHIP:
      readMembership(data);
      return kind;
    default:
      throw new Malformed(`there are no entries of kind ${kind}`);
  }
}

function readSnapshot(cursor: Cursor, from: NodeId, to: NodeId, term: number): Message {
  const index = cursor.whole();
  const lastTerm = cursor.whole();
  const membership = readMembership(cursor.bytes(cursor.u32()));
  const offset = cursor.whole();
  const isLast = cursor.flag();
  const data = cursor.bytes(cursor.left);
  return { type: 'snapshot', from, to, term, meta: { index, term: lastTerm, membership }, offset, data, isLast };
}

function readMembership(bytes: Uint8Array): Membership {
  try {
    return decodeMembership(bytes);
  } catch (error) {
    throw new Malformed((error as Error).message);
  }
}

function readId(cursor: Cursor): NodeId {
  const id = String.fromCharCode(...cursor.bytes(cursor.u8()));
  if (!isNodeId(id)) throw new Malformed('a frame names no node');
  return id;
}

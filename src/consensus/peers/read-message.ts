/** Decodes Raft messages (format: write-message.ts). Throws Malformed on invalid input. */

import { ENTRY_HEADER } from '../../message/log-entry.js';
import type { Entry, EntryKind, Membership, NodeId } from '../../raft/entry.js';
import { ENTRY_COMMANDS, ENTRY_EMPTY, ENTRY_MEMBERSHIP } from '../../raft/entry.js';
import { decodeMembership } from '../../raft/membership-codec.js';
import type { Message } from '../../raft/message.js';
import { isNodeId } from '../../raft/options.js';
import { Cursor } from './cursor.js';
import { Malformed, MESSAGE_BASE } from './frame.js';
import { MESSAGE_TYPES } from './message-types.js';
import { ENTRY_BYTES } from './write-message.js';

/** The minimum of fields in which -1 means "none". */
const NONE = -1;

interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly term: number;
}

/** The entries' data are views of `body`. */
export function readMessage(frameType: number, body: Uint8Array, from: NodeId, to: NodeId): Message {
  const cursor = new Cursor(body);
  const message = readRest(frameType, cursor, { from, to, term: cursor.whole() });
  cursor.end();
  return message;
}

function readRest(frameType: number, cursor: Cursor, envelope: Envelope): Message {
  const type = MESSAGE_TYPES[frameType - MESSAGE_BASE];
  switch (type) {
    case 'pre-vote':
      return { ...envelope, type, lastIndex: cursor.whole(), lastTerm: cursor.whole() };
    case 'vote':
      return { ...envelope, type, lastIndex: cursor.whole(), lastTerm: cursor.whole(), isTransfer: cursor.flag() };
    case 'pre-vote-reply':
    case 'vote-reply':
      return { ...envelope, type, granted: cursor.flag() };
    case 'append':
      return readAppend(cursor, envelope);
    case 'append-reply': {
      const accepted = cursor.flag();
      const index = cursor.whole();
      return { ...envelope, type, accepted, index, hintIndex: cursor.whole(NONE), hintTerm: cursor.whole(NONE) };
    }
    case 'heartbeat':
      return { ...envelope, type, commit: cursor.whole(), tick: cursor.whole(), round: cursor.whole() };
    case 'heartbeat-reply':
      return { ...envelope, type, tick: cursor.whole(), round: cursor.whole() };
    case 'snapshot':
      return readSnapshot(cursor, envelope);
    case 'snapshot-reply':
      return { ...envelope, type, index: cursor.whole(), received: cursor.whole() };
    case 'timeout-now':
      return { ...envelope, type };
    case 'transfer':
      return { ...envelope, type, target: readId(cursor) };
    case 'lease-grant':
      return {
        ...envelope,
        type,
        request: cursor.whole(),
        serial: cursor.whole(),
        ticks: cursor.whole(),
        index: cursor.whole(),
      };
    case 'lease-revoke':
    case 'lease-release':
      return { ...envelope, type, serial: cursor.whole() };
    case 'lease-request':
    case 'read-index':
      return { ...envelope, type, request: cursor.whole() };
    case 'read-index-reply':
      return { ...envelope, type, request: cursor.whole(), index: cursor.whole(NONE) };
    default:
      throw new Malformed(`a frame of type ${frameType} is no message`);
  }
}

function readAppend(cursor: Cursor, envelope: Envelope): Message {
  const prevIndex = cursor.whole();
  const prevTerm = cursor.whole();
  const commit = cursor.whole();
  const count = cursor.u32();
  if (count * ENTRY_BYTES > cursor.left) throw new Malformed('a frame is too short');
  const heads = Array.from({ length: count }, () => ({ bytes: cursor.u32(), kind: cursor.u8(), term: cursor.whole() }));
  let lastTerm = prevTerm;
  const entries = heads.map(({ bytes, kind, term }, i): Entry => {
    if (term < lastTerm || term > envelope.term)
      throw new Malformed(`an entry of term ${term} follows one of ${lastTerm}`);
    lastTerm = term;
    const data = cursor.bytes(bytes);
    return { index: prevIndex + 1 + i, term, kind: checkedKind(kind, data), data };
  });
  return { ...envelope, type: 'append', prevIndex, prevTerm, entries, commit };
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

function readSnapshot(cursor: Cursor, envelope: Envelope): Message {
  const index = cursor.whole();
  const term = cursor.whole();
  const membership = readMembership(cursor.bytes(cursor.u32()));
  const offset = cursor.whole();
  const isLast = cursor.flag();
  const data = cursor.bytes(cursor.left);
  return { ...envelope, type: 'snapshot', meta: { index, term, membership }, offset, data, isLast };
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

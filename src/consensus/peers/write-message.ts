/**
 * Encodes Raft messages as frame bodies. Sender and receiver are known from the handshake. Numbers are f64 and
 * flags u8.
 *
 *   all                begin with the term
 *   pre-vote           lastIndex lastTerm             vote              lastIndex lastTerm isTransfer
 *   pre-vote-reply     granted                        vote-reply        granted
 *   append             prevIndex prevTerm commit, u32 count, count times { u32 bytes, u8 kind, term }, data of all
 *   append-reply       accepted index hintIndex hintTerm
 *   heartbeat          commit tick round              heartbeat-reply   tick round
 *   snapshot           index term, u32 bytes of the membership, it (JSON), offset isLast, data
 *   snapshot-reply     index received
 *   timeout-now        nothing more                   transfer          u8 length, target
 *   read-index         request                        read-index-reply  request index
 *   lease-request      request                        lease-grant       request serial ticks index
 *   lease-revoke       serial                         lease-release     serial
 */

import { keepSum } from '../checksum.js';
import { bytesOf } from '../raft/log.js';
import { encodeMembership } from '../raft/membership-codec.js';
import type { Append, Message, SnapshotChunk } from '../raft/message.js';
import type { FrameBatch } from './frame-batch.js';
import { frameTypeOf } from './message-types.js';

/** Size of one row in an append's entry table. */
export const ENTRY_BYTES = 13;
/** An upper bound on the fixed fields of any message. */
const NUMBERS_BYTES = 96;

/** An estimate of a message's size on the wire. */
export function sizeOf(message: Message): number {
  if (message.type === 'append') return NUMBERS_BYTES + message.entries.length * ENTRY_BYTES + bytesOf(message.entries);
  return NUMBERS_BYTES + (message.type === 'snapshot' ? message.data.byteLength : 0);
}

export function writeMessage(batch: FrameBatch, message: Message): void {
  batch.begin(frameTypeOf(message.type));
  batch.f64(message.term);
  writeRest(batch, message);
  batch.end();
}

function writeRest(batch: FrameBatch, message: Message): void {
  switch (message.type) {
    case 'pre-vote':
    case 'vote':
      batch.f64(message.lastIndex);
      batch.f64(message.lastTerm);
      if (message.type === 'vote') batch.u8(message.isTransfer ? 1 : 0);
      return;
    case 'pre-vote-reply':
    case 'vote-reply':
      batch.u8(message.granted ? 1 : 0);
      return;
    case 'append':
      writeAppend(batch, message);
      return;
    case 'append-reply':
      batch.u8(message.accepted ? 1 : 0);
      batch.f64(message.index);
      batch.f64(message.hintIndex);
      batch.f64(message.hintTerm);
      return;
    case 'heartbeat':
      batch.f64(message.commit);
      batch.f64(message.tick);
      batch.f64(message.round);
      return;
    case 'heartbeat-reply':
      batch.f64(message.tick);
      batch.f64(message.round);
      return;
    case 'snapshot':
      writeSnapshot(batch, message);
      return;
    case 'snapshot-reply':
      batch.f64(message.index);
      batch.f64(message.received);
      return;
    case 'timeout-now':
      return;
    case 'transfer':
      batch.u8(message.target.length);
      batch.bytesOf(Buffer.from(message.target, 'latin1'));
      return;
    case 'lease-grant':
      batch.f64(message.request);
      batch.f64(message.serial);
      batch.f64(message.ticks);
      batch.f64(message.index);
      return;
    case 'lease-revoke':
    case 'lease-release':
      batch.f64(message.serial);
      return;
    case 'lease-request':
    case 'read-index':
      batch.f64(message.request);
      return;
    case 'read-index-reply':
      batch.f64(message.request);
      batch.f64(message.index);
      return;
  }
}

function writeAppend(batch: FrameBatch, { prevIndex, prevTerm, commit, entries }: Append): void {
  batch.f64(prevIndex);
  batch.f64(prevTerm);
  batch.f64(commit);
  batch.u32(entries.length);
  for (const { data, kind, term } of entries) {
    keepSum(data);
    batch.u32(data.byteLength);
    batch.u8(kind);
    batch.f64(term);
  }
  for (const { data } of entries) batch.bytesOf(data);
}

function writeSnapshot(batch: FrameBatch, { meta, offset, isLast, data }: SnapshotChunk): void {
  const membership = encodeMembership(meta.membership);
  batch.f64(meta.index);
  batch.f64(meta.term);
  batch.u32(membership.byteLength);
  batch.bytesOf(membership);
  batch.f64(offset);
  batch.u8(isLast ? 1 : 0);
  batch.bytesOf(data);
}

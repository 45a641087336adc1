/** Answers a batch that never reaches its shard. In memcached's protocols, each reply depends on its request. */

import { type Command, commandById } from '../../config/commands/table.js';
import { BATCH_HEADER, BATCH_PROTOCOL, FRAME_INDEX, FRAME_SIZE, JOIN_NONE } from '../../engine/layout/batch.js';
import { GATHER_BYTES, GATHER_HEADER, GATHER_INDEX, GATHER_JOIN } from '../../engine/layout/reply.js';
import { readFrame } from '../../rings/messages/frames.js';
import { constantReply, continues, refusedReply } from '../clients/memcached-replies.js';
import type { Connection } from '../connection/connection.js';
import type { Dispatcher } from '../turn/dispatcher.js';

/** Fails one shard's part of an exchange with a RESP error. */
export type FailBatch = (
  connection: Connection,
  shard: number,
  exchange: number,
  error: Buffer,
  batch: Uint8Array,
) => void;

export function batchFailer(dispatcher: Dispatcher): FailBatch {
  return (connection, shard, id, error, batch) => {
    const exchange = connection.find(id);
    if (exchange?.isWaitingFor(shard) !== true) return;
    const replies = connection.isMemcached ? repliesTo(batch, error, exchange.parts !== undefined) : undefined;
    if (replies === undefined) {
      dispatcher.failShard(connection, shard, error, id);
      return;
    }
    const from = Buffer.concat(replies);
    const part = { shard, from, start: 0, end: from.length, references: [], isOwn: true };
    connection.deliver(exchange, part, replies.length, true, dispatcher.gatherer);
  };
}

/** Undefined if an error would come amid the values of a `get`. */
function repliesTo(batch: Uint8Array, error: Buffer, isGathered: boolean): Buffer[] | undefined {
  const view = new DataView(batch.buffer, batch.byteOffset, batch.length);
  const text = error.toString('latin1', 1, error.length - 2);
  const replies: Buffer[] = [];
  for (let at = BATCH_HEADER; at < batch.length; at += view.getUint32(at + FRAME_SIZE, true)) {
    const { command: id, args } = readFrame(batch, at);
    const command = commandById(id) as Command;
    if (continues(command, args)) return undefined;
    const reply =
      constantReply(command, args) ?? Buffer.concat(refusedReply(text, view.getUint8(BATCH_PROTOCOL), command, args));
    replies.push(isGathered ? numbered(reply, view.getUint16(at + FRAME_INDEX, true)) : reply);
  }
  return replies;
}

function numbered(reply: Buffer, index: number): Buffer {
  const fragment = Buffer.alloc(GATHER_HEADER + ((reply.length + 3) & ~3));
  fragment.writeUInt16LE(index, GATHER_INDEX);
  fragment.writeUInt16LE(JOIN_NONE, GATHER_JOIN);
  fragment.writeUInt32LE(reply.length, GATHER_BYTES);
  reply.copy(fragment, GATHER_HEADER);
  return fragment;
}

/**
 * Counts staged requests as rejected when they never reach a shard, because there is no leader or the log refuses them.
 * The commands are recovered from their batches.
 */

import { type Command, commandByFullName, commandById, commandId } from '../../config/commands/table.js';
import {
  BATCH_CONNECTION,
  BATCH_EXCHANGE,
  BATCH_FRAMES,
  BATCH_HEADER,
  FRAME_COMMAND,
  FRAME_INDEX,
  FRAME_JOIN,
  FRAME_SIZE,
  JOIN_NONE,
} from '../../engine/layout/batch.js';
import { eachBatch } from '../../rings/messages/frames.js';
import { INTERNAL } from '../shards/internal-connection.js';
import { type CommandStats, isRefusal } from '../stats/command-stats.js';

/** A split MGET consists of a header frame and one frame per key. */
const ARRAY_HEADER = commandId('array|header');
const ARRAY_PART = commandId('mget|part');
const MGET = commandByFullName('mget') as Command;

/** Each buffer contains consecutive batches. */
export function noteRefused(stats: CommandStats, pieces: readonly Uint8Array[], error: string): void {
  if (!isRefusal(error)) return;
  /** Split requests that have already been counted. */
  const seen = new Set<string>();
  for (const { id, request, isJoined } of pieces.flatMap(framesOf)) {
    const command = id === ARRAY_HEADER || id === ARRAY_PART ? MGET : (commandById(id) as Command);
    if (id === ARRAY_PART || (isJoined && seen.has(request))) stats.correct(command, 1);
    else stats.noteRefused(command, error);
    if (id === ARRAY_HEADER) stats.correct(command, -1, 0);
    if (isJoined) seen.add(request);
  }
}

interface Frame {
  readonly id: number;
  /** Identifies the request: connection, exchange and index. */
  readonly request: string;
  /** The frame's reply is merged with the replies to the request's other frames. */
  readonly isJoined: boolean;
}

/** Lists the frames from clients, skipping internal requests. */
function framesOf(piece: Uint8Array): Frame[] {
  const frames: Frame[] = [];
  const view = new DataView(piece.buffer, piece.byteOffset, piece.byteLength);
  eachBatch(piece, 0, piece.byteLength, (batch) => {
    const sender = view.getUint32(batch + BATCH_CONNECTION, true);
    if (sender === INTERNAL) return;
    const exchange = view.getUint32(batch + BATCH_EXCHANGE, true);
    let at = batch + BATCH_HEADER;
    for (let left = view.getUint16(batch + BATCH_FRAMES, true); left !== 0; left--) {
      frames.push({
        id: view.getUint16(at + FRAME_COMMAND, true),
        request: `${sender}:${exchange}:${view.getUint16(at + FRAME_INDEX, true)}`,
        isJoined: view.getUint8(at + FRAME_JOIN) !== JOIN_NONE,
      });
      at += view.getUint32(at + FRAME_SIZE, true);
    }
  });
  return frames;
}

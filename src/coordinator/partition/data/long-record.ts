/** Collects the pieces of a collection's record (engine/layout/transfer.ts), and makes a log entry of them. */

import { copyInSteps } from '../../../acceptor/replication/frame-copy.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { commandId } from '../../../config/commands/table.js';
import { ARG_LENGTH, BATCH_HEADER, FRAME_HEADER, PROTOCOL_RESP2 } from '../../../engine/layout/batch.js';
import {
  SNAPSHOT_FLAGS,
  SNAPSHOT_HEADER,
  SNAPSHOT_KEY_BYTES,
  SNAPSHOT_NOT_LAST,
  SNAPSHOT_VALUE_BYTES,
} from '../../../engine/layout/snapshot.js';
import { TRANSFER_TOKEN } from '../../../engine/layout/transfer.js';
import { EntryWriter } from '../../../rings/messages/entry-writer.js';
import { frameSize, writeBatchHeader, writeFrame } from '../../../rings/messages/frames.js';

const IMPORT = commandId('_import');
const HEADER = { connection: 0, exchange: 0, flags: 0, database: 0, protocol: PROTOCOL_RESP2 };

export interface LongEntry {
  readonly data: Uint8Array;
  /** The entry's only batch, within `data`. */
  readonly batch: Uint8Array;
}

export class LongRecord {
  readonly token: number;
  readonly key: Buffer;
  readonly #head: Buffer;
  readonly #pieces: Buffer[] = [];
  bytes = 0;

  /** Pieces must be well-formed, and must not change later. */
  constructor(token: number, first: Buffer) {
    const flags = first[SNAPSHOT_FLAGS] as number;
    this.token = token;
    this.key = first.subarray(SNAPSHOT_HEADER, SNAPSHOT_HEADER + first.readUInt32LE(SNAPSHOT_KEY_BYTES));
    this.#head = Buffer.from(first.subarray(0, SNAPSHOT_HEADER));
    this.#head[SNAPSHOT_FLAGS] = flags & ~SNAPSHOT_NOT_LAST;
    this.#head.writeUInt32LE(token, TRANSFER_TOKEN);
    this.add(first, SNAPSHOT_HEADER + this.key.length);
  }

  add(piece: Buffer, valueAt: number = SNAPSHOT_HEADER): void {
    const length = piece.readUInt32LE(SNAPSHOT_VALUE_BYTES);
    this.bytes += length;
    if (this.bytes > ARG_LENGTH) throw new Error('a value is too large to be moved');
    this.#pieces.push(piece.subarray(valueAt, valueAt + length));
  }

  *entry(shard: number, hash: bigint): Steps<LongEntry> {
    this.#head.writeUInt32LE(this.bytes, SNAPSHOT_VALUE_BYTES);
    const args = [this.key, this.#head, new Uint8Array(0)];
    const batchAt = EntryWriter.bound(0, 1);
    const frameAt = batchAt + BATCH_HEADER;
    const size = (frameSize(args) + this.bytes + 7) & ~7;
    const data = new Uint8Array(frameAt + size);
    const frame = new DataView(data.buffer, frameAt);
    writeFrame(frame, IMPORT, args, hash);
    const lengthAt = FRAME_HEADER + 4 + ((this.key.length + 3) & ~3) + 4 + this.#head.length;
    frame.setUint32(lengthAt, this.bytes, true);
    let at = frameAt + lengthAt + 4;
    for (const piece of this.#pieces) {
      yield* copyInSteps(data, at, piece, 0, piece.length);
      at += piece.length;
    }
    writeBatchHeader(new DataView(data.buffer, batchAt), HEADER, BATCH_HEADER + size);
    new EntryWriter(data).addInPlace(shard, BATCH_HEADER + size);
    return { data, batch: data.subarray(batchAt) };
  }
}

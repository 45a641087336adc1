/**
 * Without a lease, reads wait for a read index. This file moves them from the staging areas to parked-reads.ts, except
 * for clients that accept stale reads.
 *
 * With a lease, one check at dispatch is enough. No other node can have acknowledged a write, and every acknowledged
 * write is in the shards or their rings, ahead of the read. A write acknowledged later is concurrent with the read, so
 * either order is valid.
 */
import { COMMANDS } from '../../commands/table.js';
import {
  BATCH_FLAGS,
  BATCH_FRAMES,
  BATCH_HEADER,
  BATCH_REMOTE,
  FRAME_COMMAND,
  FRAME_SIZE,
} from '../../engine/layout/batch.js';
import type { Engine } from '../../wasm/engine.js';
import type { Connection } from '../connection/connection.js';
import type { ShardPort } from '../shards/shard-port.js';
import type { StagedExchanges } from '../turn/staged-exchanges.js';
import { eachSender, takeBatches } from './batches.js';
import type { ParkedReads, ReadBatches } from './parked-reads.js';

/** Commands that touch no data, such as PING. A health check must not wait for a leader. */
const DATALESS_COMMANDS: ReadonlySet<number> = new Set(
  COMMANDS.filter(({ place }) => place === 'anywhere').map(({ id }) => id),
);

export interface StagedReadsOptions {
  /** The acceptor's engine. */
  readonly engine: Engine;
  readonly ports: readonly ShardPort[];
  readonly parked: ParkedReads;
  readonly connection: (id: number) => Connection | undefined;
  /** Fails one shard's part of an exchange. */
  readonly fail: (connection: Connection, shard: number, exchange: number, error: Buffer) => void;
  /** Counts refused batches in the command statistics. */
  readonly refused: (batches: readonly Uint8Array[], error: string) => void;
  /** Runs a dispatcher turn, which publishes the request rings. */
  readonly turn: () => void;
}

export class StagedReads {
  readonly #options: StagedReadsOptions;

  constructor(options: StagedReadsOptions) {
    this.#options = options;
  }

  /** Parks this turn's reads. If `isFresh`, READONLY clients are exempt. */
  park(staged: StagedExchanges, isFresh: boolean): void {
    const { ports, parked, turn } = this.#options;
    const reads: ReadBatches[] = [];
    for (const port of ports) {
      const bytes = this.#take(port, isFresh);
      if (bytes.byteLength !== 0) reads.push({ port, bytes });
    }
    if (reads.length === 0) return;
    for (let i = 0; i < staged.count; i++) {
      const exchange = staged.at(i);
      exchange.isParked = !exchange.isLogged && !(isFresh && exchange.connection.readsStale);
    }
    parked.park(reads, (error) => {
      if (error !== undefined) this.#fail(reads, error);
      else for (const { port, bytes } of reads) port.send(bytes, 0, bytes.byteLength);
      turn();
    });
  }

  /** Removes the batches that must wait from a shard's staging area. */
  #take({ shard }: ShardPort, isFresh: boolean): Uint8Array {
    const { engine, connection } = this.#options;
    const taken: Uint8Array[] = [];
    takeBatches(engine, shard, (id, at, size) => {
      if ((isFresh && connection(id)?.readsStale === true) || touchesNoData(engine, at, size)) return false;
      taken.push(engine.bytes.slice(at, at + size));
      return true;
    });
    return Buffer.concat(taken);
  }

  #fail(reads: readonly ReadBatches[], error: string): void {
    const { connection, fail, refused } = this.#options;
    const text = Buffer.from(`-${error}\r\n`);
    refused(
      reads.map(({ bytes }) => bytes),
      error,
    );
    for (const { port, bytes } of reads) {
      eachSender(bytes, 0, bytes.byteLength, (id, exchange) => {
        const sender = connection(id);
        if (sender !== undefined) fail(sender, port.shard, exchange, text);
      });
    }
  }
}

function touchesNoData({ bytes }: Engine, at: number, size: number): boolean {
  const view = new DataView(bytes.buffer, bytes.byteOffset + at, size);
  if ((view.getUint8(BATCH_FLAGS) & BATCH_REMOTE) !== 0) return false;
  let frame = BATCH_HEADER;
  for (let left = view.getUint16(BATCH_FRAMES, true); left > 0; left--) {
    if (!DATALESS_COMMANDS.has(view.getUint16(frame + FRAME_COMMAND, true))) return false;
    frame += view.getUint32(frame + FRAME_SIZE, true);
  }
  return true;
}

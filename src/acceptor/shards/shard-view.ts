/** The part of a ShardPort that is needed to run a locked shard and to read its reply records. */
import type { Engine } from '../../shards/wasm/engine.js';
import type { Meter } from '../../shards/wasm/meter.js';
import type { Keeper } from './reference.js';

export interface ShardView extends Keeper {
  readonly shard: number;
  readonly engine: Engine;
  readonly meter: Meter;
  readonly epoch: number;
  deliverAll(start: number, end: number, deliver: Deliver): void;
  passKeyNotes(): void;
  senderOf(batch: number): LostBatch;
}

/** Called with the byte offset of each reply record, in the shard's memory. */
export type Deliver = (port: ShardView, record: number) => void;

/** Identifies a batch that will get no reply. */
export interface LostBatch {
  readonly connection: number;
  readonly exchange: number;
}

/** A buffer in the codec's memory for records that go to a shard by themselves. */
import { CODEC_REQUESTS } from '../../../engine/layout/codec.js';
import { WRAP_BYTES } from '../../../rings/messages/frames.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { areaOf } from '../rdb/areas.js';

/** Gap for the frame that the main thread builds around records. Doubled to keep 8-byte alignment. */
export const FRAME_GAP: number = 2 * WRAP_BYTES;

/** Returns the buffer's address. The shard must be done with the records that the buffer had before. */
export function loneBuffer(engine: Engine, bytes: number): number {
  return areaOf(engine, CODEC_REQUESTS, FRAME_GAP + bytes + FRAME_GAP) + FRAME_GAP;
}

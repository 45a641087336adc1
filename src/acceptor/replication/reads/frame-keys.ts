/** Walks over the frames and keys in the staging areas, without allocating. `engine` is the acceptor's. */

import {
  BATCH_CONNECTION,
  BATCH_FRAMES,
  BATCH_HEADER,
  BATCH_SIZE,
  FRAME_ARGC,
  FRAME_COMMAND,
  FRAME_HASH,
  FRAME_SIZE,
} from '../../../engine/layout/batch.js';
import { SCRATCH_LIST } from '../../../engine/layout/memory.js';
import { LISTED_HASH_SIZE } from '../../../engine/layout/wait.js';
import type { Engine } from '../../../shards/wasm/engine.js';

/** Calls `visit` with the address and the connection id of each batch that is staged for a shard. */
export function eachStaged(
  { exports, low: { unsigned } }: Engine,
  shard: number,
  visit: (batch: number, connection: number) => void,
): void {
  const end = exports.areaNext(shard) >>> 0;
  for (let at = exports.areaStart(shard) >>> 0; at < end; at += unsigned[(at + BATCH_SIZE) >>> 2] as number)
    visit(at, unsigned[(at + BATCH_CONNECTION) >>> 2] as number);
}

/** Whether `test` holds for a frame that has keys. It gets the result of `reach` (config/commands/reach.ts). */
export function someFrame(
  { low: { halves, unsigned } }: Engine,
  batch: number,
  reach: (command: number, args: number) => number,
  test: (frame: number, count: number) => boolean,
): boolean {
  let frame = batch + BATCH_HEADER;
  for (let left = halves[(batch + BATCH_FRAMES) >>> 1] as number; left > 0; left--) {
    const count = reach(
      halves[(frame + FRAME_COMMAND) >>> 1] as number,
      unsigned[(frame + FRAME_ARGC) >>> 2] as number,
    );
    if (count !== 0 && test(frame, count)) return true;
    frame += unsigned[(frame + FRAME_SIZE) >>> 2] as number;
  }
  return false;
}

/** Whether `test` holds for the address of a key's hash. `count` arguments of the frame may be keys. */
export function someHash(engine: Engine, frame: number, count: number, test: (hash: number) => boolean): boolean {
  if (count === 1) return test(frame + FRAME_HASH);
  const { exports } = engine;
  const { view } = engine.low;
  let low = 0;
  let high = 0;
  do {
    const end = SCRATCH_LIST + exports.listHashes(frame, low, high) * LISTED_HASH_SIZE;
    for (let at = SCRATCH_LIST; at < end; at += LISTED_HASH_SIZE) if (test(at)) return true;
    low = view.getUint32(end, true);
    high = view.getUint32(end + 4, true);
  } while (low !== 0);
  return false;
}

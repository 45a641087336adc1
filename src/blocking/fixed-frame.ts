/** Applies the results of `fixArgument` (engine/wait/attempt.ts) to a frame in the acceptor's memory. */
import { FRAME_SIZE } from '../engine/layout/batch.js';
import type { Engine } from '../wasm/engine.js';

/** The words that an inline argument takes. */
const wordsOf = (length: number): number => 1 + ((length + 3) >> 2);

/** Returns a copy to free with `giveRoom`, or 0 if out of memory. It shares the original's external arguments. */
export function fixedFrame({ exports, unsigned }: Engine, frame: number, fixes: Uint32Array): number {
  const size = unsigned[(frame + FRAME_SIZE) >>> 2] as number;
  const copy = exports.takeRoom(size + fixes.byteLength) >>> 0;
  if (copy === 0) return 0;
  let from = frame >>> 2;
  let to = copy >>> 2;
  const copyUntil = (offset: number): void => {
    for (const end = (frame + offset) >>> 2; from < end; ) unsigned[to++] = unsigned[from++] as number;
  };
  for (let at = 0; at < fixes.length; ) {
    copyUntil(fixes[at++] as number);
    from += wordsOf(unsigned[from] as number);
    for (const end = at + wordsOf(fixes[at] as number); at < end; ) unsigned[to++] = fixes[at++] as number;
  }
  copyUntil(size);
  unsigned[(copy + FRAME_SIZE) >>> 2] = (to * 4 - copy + 7) & ~7;
  return copy;
}

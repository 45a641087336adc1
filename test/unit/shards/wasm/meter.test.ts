import { expect, it } from 'vitest';
import { BATCH_FRAMES, BATCH_HEADER, BATCH_SIZE, FRAME_COMMAND } from '../../../../src/engine/layout/batch.js';
import { COMMAND_MAX } from '../../../../src/engine/layout/command.js';
import { STATS, STATS_SIZE } from '../../../../src/engine/layout/memory.js';
import type { Engine } from '../../../../src/shards/wasm/engine.js';
import { Meter } from '../../../../src/shards/wasm/meter.js';

const BATCH = 64;
const END = BATCH + 128;
const FRAME = BATCH + BATCH_HEADER;
const THRESHOLD_MICROS = 1000;

/** Runs a one-frame batch on a slow fake engine that stops at `consumed`. Returns the frames reported as slow. */
function slowFrames(consumed: number): number[] {
  const buffer = new ArrayBuffer(STATS + STATS_SIZE);
  const halves = new Uint16Array(buffer);
  halves[(BATCH + BATCH_FRAMES) >> 1] = 1;
  const unsigned = new Uint32Array(buffer);
  unsigned[(BATCH + BATCH_SIZE) >> 2] = END - BATCH;
  // An invalid command number, as in a batch whose request must be fetched. It keeps the call from being sampled.
  halves[(FRAME + FRAME_COMMAND) >> 1] = COMMAND_MAX;
  const exports = {
    execute: () => {
      const until = performance.now() + (2 * THRESHOLD_MICROS) / 1000;
      while (performance.now() < until);
      return 0;
    },
    consumed: () => consumed,
    currentFrame: () => (consumed === BATCH ? 0 : FRAME),
  };
  const engine = {
    exports,
    low: { bytes: new Uint8Array(buffer), halves, unsigned },
    memory: { buffer },
  } as unknown as Engine;
  const slow: number[] = [];
  const meter = new Meter(
    engine,
    () => THRESHOLD_MICROS,
    (frame) => slow.push(frame),
  );
  meter.execute(BATCH, END, 0, 0, 0);
  return slow;
}

it('reports a slow command', () => {
  expect(slowFrames(END)).toEqual([FRAME]);
});

it('reports nothing when a slow call ran no command', () => {
  expect(slowFrames(BATCH)).toEqual([]);
});

it('reports nothing when a slow call ran several batches, as any could be the cause', () => {
  expect(slowFrames(END + 128)).toEqual([]);
});

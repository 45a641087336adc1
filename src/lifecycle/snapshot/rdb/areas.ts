/** The areas of a codec's memory (engine/layout/codec.ts). An address is valid until its area is asked to be longer. */
import type { Engine } from '../../../shards/wasm/engine.js';

/** The address of an area with at least `bytes`. Only the first `kept` of its present bytes are sure to stay. */
export function areaOf({ exports }: Engine, area: number, bytes: number, kept = 0): number {
  return exports.codecArea(area, Math.min(bytes, 2 ** 32 - 1), kept) >>> 0;
}

/** Copies bytes to the start of an area, and returns their address. */
export function putInArea(engine: Engine, area: number, bytes: Uint8Array): number {
  const at = areaOf(engine, area, bytes.length);
  engine.bytes.set(bytes, at);
  return at;
}

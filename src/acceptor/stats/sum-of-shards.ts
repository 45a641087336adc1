/** The parts that collect statistics use this module, so an import of parts.ts would make a cycle. */
import type { EngineExports } from '../../shards/wasm/engine.js';
import type { ShardPort } from '../shards/shard-port.js';

/** Sums an engine value over all shards. One that can reach 2^31 must be an f64: JavaScript reads a u32 as signed. */
export function sumOfShards(
  { ports }: { readonly ports: readonly ShardPort[] },
  of: (exports: EngineExports) => number,
): number {
  return ports.reduce((total, { engine }) => total + of(engine.exports), 0);
}

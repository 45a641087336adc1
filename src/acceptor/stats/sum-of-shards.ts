import type { EngineExports } from '../../shards/wasm/engine.js';
import type { ShardPort } from '../shards/shard-port.js';

/**
 * Sums an engine value over all shards. One that can reach 2^31 must be an f64, because JavaScript reads a u32 as signed.
 * The server's type is spelled out, because an import of parts.ts would make a cycle.
 */
export function sumOfShards(
  { ports }: { readonly ports: readonly ShardPort[] },
  of: (exports: EngineExports) => number,
): number {
  return ports.reduce((total, { engine }) => total + of(engine.exports), 0);
}

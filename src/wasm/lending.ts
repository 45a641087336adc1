/** The engine's imports and exports for commands on lent shards (engine/lend). */

/** Connects an engine to the other shards of the running command. Addresses arrive signed. */
export interface ShardLinks {
  callShard(shard: number, task: number, a: number, b: number, c: number): number;
  /** Copies into `memory`, which is the caller's. */
  copyFrom(memory: Uint8Array, to: number, shard: number, from: number, bytes: number): void;
}

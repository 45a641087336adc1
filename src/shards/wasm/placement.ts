/** The engine's exports for slot counts (engine/index/slot-counts.ts) and rerouting (engine/wire/reroute.ts). */
export interface PlacementExports {
  /** Makes a new shard count its keys by slot. */
  countSlots(): void;

  /** Returns the address that the calls below take. */
  newRerouter(shards: number): number;
  /** Adds a batch of the exchange to route next. */
  addSource(rerouter: number, batch: number): void;
  /** Routes the added batches. Returns REROUTE_..., or the address of a frame that needs a local change. */
  reroute(rerouter: number): number;
  /** The batch of that frame. */
  stoppedBatch(rerouter: number): number;
  /** The first of the parcels built since the last call, or 0. Free each with `giveRoom`. */
  takeParcels(rerouter: number): number;
}

/** Collects rerouted frames (reroute.ts) into batches, and batches into parcels (layout/reroute.ts), by shard. */
import { copyBytes } from "../base/bytes";
import { BATCH_FRAMES, BATCH_HEADER, BATCH_SIZE } from "../layout/batch";
import { PARCEL_END, PARCEL_HEADER, PARCEL_NEXT, PARCEL_SHARD } from "../layout/reroute";
import { allocateWork } from "../memory/heap";

/** A larger parcel has a single frame, as a batch that the shard fetches must. */
const PARCEL_BYTES: u32 = 32 * 1024;

/** Followed in memory by an `OpenParcel` for each shard. */
@unmanaged
export class Parcels {
  shards: u32;
  /** The parcels of all shards, oldest first. */
  first: u32;
  last: u32;
}

@unmanaged
class OpenParcel {
  parcel: u32;
  /** The parcel's last batch, and the batch of the log entry from which its frames came. */
  batch: u32;
  source: u32;
}

@inline
function openParcel(parcels: Parcels, shard: u32): OpenParcel {
  return changetype<OpenParcel>(changetype<usize>(parcels) + offsetof<Parcels>() + shard * offsetof<OpenParcel>());
}

export function newParcels(shards: u32): Parcels {
  const parcels = changetype<Parcels>(allocateWork(offsetof<Parcels>() + shards * offsetof<OpenParcel>()));
  parcels.shards = shards;
  detachParcels(parcels);
  return parcels;
}

/** Empties the list and returns its first parcel, or 0. */
export function detachParcels(parcels: Parcels): u32 {
  const first = parcels.first;
  parcels.first = 0;
  for (let shard: u32 = 0; shard < parcels.shards; shard++) openParcel(parcels, shard).parcel = 0;
  return first;
}

/** Reserves `size` bytes for a frame, in a batch with the header of `source`. Returns 0 if out of memory. */
export function claimFrame(parcels: Parcels, shard: u32, source: usize, size: u32): usize {
  const open = openParcel(parcels, shard);
  if (open.parcel == 0 || load<u32>(open.parcel, PARCEL_END) - open.parcel + BATCH_HEADER + size > PARCEL_BYTES) {
    open.parcel = appendParcel(parcels, shard, max(PARCEL_BYTES, PARCEL_HEADER + BATCH_HEADER + size));
    if (open.parcel == 0) return 0;
    open.source = 0;
  }
  let frame = load<u32>(open.parcel, PARCEL_END);
  if (open.source != source) {
    open.source = <u32>source;
    open.batch = frame;
    copyBytes(frame, source, BATCH_HEADER);
    store<u16>(frame, 0, BATCH_FRAMES);
    frame += BATCH_HEADER;
  }
  store<u16>(open.batch, load<u16>(open.batch, BATCH_FRAMES) + 1, BATCH_FRAMES);
  store<u32>(open.batch, frame + size - open.batch, BATCH_SIZE);
  store<u32>(open.parcel, frame + size, PARCEL_END);
  return frame;
}

function appendParcel(parcels: Parcels, shard: u32, bytes: u32): u32 {
  const parcel = <u32>allocateWork(bytes);
  if (parcel == 0) return 0;
  store<u32>(parcel, 0, PARCEL_NEXT);
  store<u32>(parcel, shard, PARCEL_SHARD);
  store<u32>(parcel, parcel + PARCEL_HEADER, PARCEL_END);
  if (parcels.first == 0) parcels.first = parcel;
  else store<u32>(parcels.last, parcel, PARCEL_NEXT);
  parcels.last = parcel;
  return parcel;
}

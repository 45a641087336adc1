/** Tells each part of a split write the bins of all its keys (FRAME_BINS), so that guard.ts refuses all parts or none. */
import { FRAME_BINS, FRAME_BINS_SIZE, FRAME_JOIN, FRAME_SIZE } from "../layout/batch";
import { BIN_SLOTS } from "../layout/placement";

/** The bins of the request that is being split. */
let low: u64 = 0;
let high: u64 = 0;

export function clearPartBins(): void {
  low = 0;
  high = 0;
}

export function addPartSlot(slot: u32): void {
  const bin = slot / BIN_SLOTS;
  if (bin < 64) low |= <u64>1 << bin;
  else high |= <u64>1 << (bin - 64);
}

/** Appends the bins to a complete frame, which must have space for them. */
export function appendPartBins(frame: usize): void {
  const size = load<u32>(frame, FRAME_SIZE);
  store<u64>(frame + size, low);
  store<u64>(frame + size, high, 8);
  store<u32>(frame, size + FRAME_BINS_SIZE, FRAME_SIZE);
  store<u32>(frame, load<u32>(frame, FRAME_JOIN) | FRAME_BINS, FRAME_JOIN);
}

/**
 * Counts the heap pages that were ever allocated in this memory, and so are resident. The count belongs to the memory,
 * not to the shard: it survives a reset, and starts anew when the shard moves (lifecycle/spare-memory.ts).
 */
import { TOUCHED, TOUCHED_COUNT } from "../layout/memory";
import { state } from "../state";

export function touchPages(page: u32, count: u32): void {
  const end = page + count;
  while (page < end) {
    const bits = min(end - page, 64 - (page & 63));
    const word = TOUCHED + ((page >> 6) << 3);
    const fresh = ((~(<u64>0) >> (64 - bits)) << (page & 63)) & ~load<u64>(word);
    store<u64>(word, load<u64>(word) | fresh);
    store<u32>(TOUCHED_COUNT, residentPages() + <u32>popcnt<u64>(fresh));
    if (state().bytesBeforeLoan == 0) state().pagesTouchedOutsideLoans += <u32>popcnt<u64>(fresh);
    page += bits;
  }
}

/** Rises with `residentPages`, but not for a JSON command or a search: evicting for their memory would gain nothing. */
export function pagesTouchedOutsideLoans(): u32 {
  return state().pagesTouchedOutsideLoans;
}

export function residentPages(): u32 {
  return load<u32>(TOUCHED_COUNT);
}

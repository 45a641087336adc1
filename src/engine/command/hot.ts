/** `_hot`: reports the hot-key table. */
import {
  decay, hotAt, hotDatabase, hotKey, hotKeyBytes, hotKeyLength, hotTimeWindow, minimumCountOf, writesOf,
} from "../hot/table";
import { HOT_SLOTS, state } from "../state";
import { array, bulk, integer } from "../wire/resp";
import { now } from "./context";

/** A key with fewer samples than this may be in the table by chance. */
const SAMPLES_MIN: u32 = 4;
const MILLI: f64 = 1000;

/**
 * Replies with total accesses per second, the sampling interval, and for each hot key [key prefix, key length,
 * database, accesses per second, writes per second]. Rates are in thousandths.
 */
export function hotCommand(): void {
  const s = state();
  decay(now);
  const scale = MILLI * 1000 / max<f64>(hotTimeWindow(now), 1000);
  const least = s.hotEvery == 1 ? 0 : <f64>(s.hotEvery * SAMPLES_MIN);
  let hot: u32 = 0;
  for (let i: u32 = 0; i < HOT_SLOTS; i++) hot += <u32>isHot(i, least);
  array(3);
  integer(<i64>(s.hotTotal * scale));
  integer(s.hotEvery);
  array(hot);
  for (let i: u32 = 0; i < HOT_SLOTS; i++) {
    if (!isHot(i, least)) continue;
    const slot = hotAt(i);
    array(5);
    bulk(hotKey(slot), hotKeyBytes(slot));
    integer(hotKeyLength(slot));
    integer(hotDatabase(slot));
    integer(<i64>(minimumCountOf(i) * scale));
    integer(<i64>(writesOf(slot) * scale));
  }
}

@inline
function isHot(i: u32, least: f64): bool {
  const certain = minimumCountOf(i);
  return certain > 0 && certain >= least;
}

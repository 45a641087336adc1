/** `_hot`: what the table of hot keys says. */
import {
  certainOf, fade, hotAt, hotDatabase, hotKey, hotKeyBytes, hotKeyLength, hotWindow, writesOf,
} from "../hot/table";
import { HOT_PLACES, state } from "../state";
import { array, bulk, integer } from "../wire/resp";
import { now } from "./context";

/** A key that was met less often than this by sampling may as well be there by chance. */
const MEETINGS_MIN: u32 = 4;
const MILLI: f64 = 1000;

/**
 * Accesses a second to all keys, and one of how many commands is looked at; then for each hot key its beginning, its
 * length, its database, accesses a second, and of these, writes. Rates are in thousandths.
 */
export function hotCommand(): void {
  const s = state();
  fade(now);
  const scale = MILLI * 1000 / max<f64>(hotWindow(now), 1000);
  const least = s.hotEvery == 1 ? 0 : <f64>(s.hotEvery * MEETINGS_MIN);
  let hot: u32 = 0;
  for (let i: u32 = 0; i < HOT_PLACES; i++) hot += <u32>isHot(i, least);
  array(3);
  integer(<i64>(s.hotTotal * scale));
  integer(s.hotEvery);
  array(hot);
  for (let i: u32 = 0; i < HOT_PLACES; i++) {
    if (!isHot(i, least)) continue;
    const place = hotAt(i);
    array(5);
    bulk(hotKey(place), hotKeyBytes(place));
    integer(hotKeyLength(place));
    integer(hotDatabase(place));
    integer(<i64>(certainOf(i) * scale));
    integer(<i64>(writesOf(place) * scale));
  }
}

@inline
function isHot(i: u32, least: f64): bool {
  const certain = certainOf(i);
  return certain > 0 && certain >= least;
}

/** Tells OBJECT ENCODING whether Redis would load a list as one listpack. Writes pay nothing for this. */
import { parsedInteger, readSigned } from "../../base/decimal";
import { Span, spanData, spanLength } from "../../base/span";
import { state } from "../../state";
import { placeOfRank, stepPlace } from "../../tree/cursor";
import { TreeValue } from "../../tree/header";
import { NO_PLACE, tailAt } from "../../tree/record";
import { elementsOf } from "./list";

/** Header and end mark. */
const LISTPACK_OVERHEAD: u32 = 7;
/** The limit for a `list-max-listpack-size` of -1. It doubles with each step down to -5. */
const SMALLEST_LIMIT: u32 = 4096;
/** The limit in bytes if the option counts elements. */
const SAFETY_LIMIT: u32 = 8192;

export function fitsListpack(list: TreeValue): bool {
  const elements = elementsOf(list);
  const option = state().listListpackSize;
  if (option >= 0 && elements.count > <u32>max(option, 1)) return false;
  const limit = option >= 0 ? SAFETY_LIMIT : SMALLEST_LIMIT << min<u32>(~option, 4);
  let bytes = LISTPACK_OVERHEAD;
  let place = placeOfRank(elements, 0);
  for (let rank: u32 = 0; place != NO_PLACE && bytes <= limit; place = stepPlace(elements, place, 1, ++rank)) {
    bytes += listpackBytes(tailAt(place, 0));
  }
  return bytes <= limit;
}

function listpackBytes(element: Span): u32 {
  const length = spanLength(element);
  if (readSigned(spanData(element), length)) {
    const n = parsedInteger();
    const bits = 65 - <u32>clz(n ^ (n >> 63));
    return <u64>n < 128 ? 2 : bits <= 13 ? 3 : bits <= 32 ? 2 + ((bits + 7) >> 3) : 10;
  }
  const bytes = length + (length < 64 ? 1 : length < 4096 ? 2 : 5);
  return bytes + (bytes < 128 ? 1 : bytes < 16383 ? 2 : 3);
}

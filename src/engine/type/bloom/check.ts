/** Checks the records of a filter that is being loaded (module/hooks.ts). */
import { equalBytes } from "../../base/bytes";
import { EMPTY_SPAN, Span, spanData, spanLength } from "../../base/span";
import { placeOfRank } from "../../tree/cursor";
import { Tree } from "../../tree/header";
import { headAt, inlineAt, tailAt, textAt } from "../../tree/record";
import {
  appendLayer, EXPANSION_MAX, Filter, filterBytes, filterOf, KEY_BYTES, layerOf, LAYERS_MAX, newFilter, pagesOf,
} from "./filter";
import { bitmapBytes, isValidPage } from "./pages";

export function isValidBloomRecord(records: Tree): bool {
  const rank = records.count - 1;
  const place = placeOfRank(records, rank);
  const inlineBytes = spanLength(inlineAt(place));
  if (inlineBytes < KEY_BYTES || (textAt(place) != EMPTY_SPAN && (rank != 0 || inlineBytes != KEY_BYTES))) return false;
  const page = bswap<u64>(load<u64>(headAt(place)));
  const bytes = tailAt(place, KEY_BYTES);
  if (rank == 0) return page == 0 && isValidFilter(bytes);
  if (page <= bswap<u64>(load<u64>(headAt(placeOfRank(records, rank - 1))))) return false;
  const filter = filterOf(records);
  let i = filter.layers - 1;
  while (page < layerOf(filter, i).firstPage) i--;
  const layer = layerOf(filter, i);
  const index = page - layer.firstPage;
  return index < pagesOf(layer) && isValidPage(bytes, bitmapBytes(layer.bytes, <u32>index));
}

/** A filter is valid if building it again gives the same bytes. */
function isValidFilter(bytes: Span): bool {
  const filter = changetype<Filter>(spanData(bytes));
  if (spanLength(bytes) < filterBytes(1) || filter.layers > LAYERS_MAX) return false;
  if (spanLength(bytes) != filterBytes(filter.layers) || <u32>filter.expansion > EXPANSION_MAX) return false;
  const again = newFilter(filter.expansion, filter.scales != 0, filter.isFromRedis != 0);
  for (let i: u32 = 0; i < filter.layers; i++) {
    const layer = layerOf(filter, i);
    if (!appendLayer(again, layer.error, layer.bytes, layer.hashes, layer.capacity, layer.items)) return false;
  }
  return equalBytes(changetype<usize>(again), spanData(bytes), spanLength(bytes));
}

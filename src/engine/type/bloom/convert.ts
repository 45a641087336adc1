/**
 * Converts a filter that Redis has saved (module/hooks.ts). Its fields are the items, layers, options and expansion,
 * and then for each layer: capacity, error, hashes, bits per item, bits, 0, the bitmap, and items.
 */
import { span, spanData, spanLength } from "../../base/span";
import {
  MODULE_FIELD_DOUBLE, MODULE_FIELD_END, MODULE_FIELD_STRING, MODULE_FIELD_UNSIGNED,
} from "../../layout/modules";
import { Conversion, stateOfConversion } from "../../module/conversion";
import { writableTail } from "../../tree/change";
import { filterWithOptions, LOADED_PER_STEP } from "./chunks";
import {
  appendLayer, copyFilter, Filter, filterOf, itemsOf, KEY_BYTES, lastLayer, LAYERS_MAX, storeFilter,
} from "./filter";
import { overwriteBitmap } from "./pages";

/** That of RedisBloom 2.2 and later. */
export const REDIS_BLOOM_VERSION: u32 = 4;
const FILTER_FIELDS: u32 = 4;
const LAYER_FIELDS: u32 = 8;

@unmanaged
class Fields {
  items: u64;
  layers: u64;
  options: u64;
  /** Of the current layer. */
  capacity: u64;
  error: f64;
  hashes: u64;
  /** Bytes of its bitmap that have been stored. */
  done: u32;
}

export function convertBloomField(c: Conversion): bool {
  const fields = stateOfConversion<Fields>(c);
  if (c.index < FILTER_FIELDS) return c.kind == MODULE_FIELD_UNSIGNED && convertFilterField(c, fields);
  const field = (c.index - FILTER_FIELDS) % LAYER_FIELDS;
  const filter = filterOf(c.records);
  if (c.kind == MODULE_FIELD_END) {
    return field == 0 && filter.layers == fields.layers && itemsOf(filter) == fields.items;
  }
  if (c.kind != kindOfLayerField(field)) return false;
  switch (field) {
    case 0: fields.capacity = c.number; return true;
    case 1: fields.error = reinterpret<f64>(c.number); return true;
    case 2: fields.hashes = c.number; return true;
    case 3: return true;
    case 4: return (c.number & 7) == 0 && beginLayer(c, fields, copyFilter(filter));
    case 5: return c.number == 0;
    case 6: return spanLength(c.bytes) == lastLayer(filter).bytes && convertBitmap(c, fields, filter);
    default: return c.number <= fields.capacity && setItems(c);
  }
}

function kindOfLayerField(field: u32): u32 {
  if (field == 1 || field == 3) return MODULE_FIELD_DOUBLE;
  return field == 6 ? MODULE_FIELD_STRING : MODULE_FIELD_UNSIGNED;
}

function convertFilterField(c: Conversion, fields: Fields): bool {
  if (c.index == 0) fields.items = c.number;
  else if (c.index == 1) fields.layers = c.number;
  else if (c.index == 2) fields.options = c.number;
  if (c.index < 3) return true;
  const filter = filterWithOptions(fields.options, c.number, true);
  return fields.layers - 1 < LAYERS_MAX && filter != null && storeFilter(c.records, filter);
}

function beginLayer(c: Conversion, fields: Fields, filter: Filter): bool {
  fields.done = 0;
  return appendLayer(filter, fields.error, c.number >> 3, fields.hashes, fields.capacity, 0)
    && storeFilter(c.records, filter);
}

function convertBitmap(c: Conversion, fields: Fields, filter: Filter): bool {
  const layer = lastLayer(filter);
  const offset = fields.done;
  const part = span(spanData(c.bytes) + offset, min(layer.bytes - offset, LOADED_PER_STEP));
  fields.done += spanLength(part);
  c.repeats = fields.done < layer.bytes;
  return overwriteBitmap(c.records, layer.firstPage, layer.bytes, offset, part);
}

function setItems(c: Conversion): bool {
  const filter = writableTail(c.records, 0, KEY_BYTES);
  if (filter != 0) lastLayer(changetype<Filter>(filter)).items = <u32>c.number;
  return filter != 0;
}

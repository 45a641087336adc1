/**
 * A Bloom filter is a module value whose records begin with a big-endian u64. Record 0 is the Filter, followed by its
 * layers; the others are the pages of their bits (pages.ts). A full filter grows by a larger layer with half the error
 * rate, so the rates add up to less than the one asked for. The sizes are Redis's.
 */
import { moveBytes } from "../../base/bytes";
import { Span, span, spanData } from "../../base/span";
import { BLOOM_HASHES_MAX } from "../../layout/growth-kinds";
import { SCRATCH_LIST, SCRATCH_SCORE } from "../../layout/memory";
import { MODULE_BLOOM } from "../../layout/modules";
import { moduleFormat } from "../../module/value";
import { insertRecord, replaceRecord, writableTail } from "../../tree/change";
import { placeOfRank } from "../../tree/cursor";
import { Tree, TreeFormat } from "../../tree/header";
import { tailAt } from "../../tree/record";

export const KEY_BYTES: u32 = 8;
/** Four such records fill a leaf. */
export const PAGE_BYTES: u32 = 488;
/** The Filter and its layers must fit SCRATCH_LIST. */
export const LAYERS_MAX: u32 = 1024;
export const EXPANSION_MAX: u32 = 32768;
/** Of all layers' bits together. */
const FILTER_BYTES_MAX: u64 = <u64>1 << 31;
/** The least rate that BLOOM_HASHES_MAX hashes suit. */
const ERROR_MIN: f64 = 6e-20;
/** Rounded as in Redis, because the sizes depend on it. */
const LN2_SQUARED: f64 = 0.480453013918201;
const MIXER: u64 = 0x9e3779b97f4a7c15;

@unmanaged
export class Filter {
  layers: u32;
  /** A new layer's capacity is this many times the last one's. */
  expansion: u16;
  /** Each is 0 or 1. The second says that the filter was made by Redis; see `bitOf`. */
  scales: u8;
  isFromRedis: u8;
}

@unmanaged
export class Layer {
  error: f64;
  /** A multiple of 8. */
  bytes: u32;
  /** The pages of all layers are numbered in one sequence, from 1. */
  firstPage: u32;
  hashes: u32;
  capacity: u32;
  items: u32;
  /** The bytes of all earlier layers. */
  start: u32;
}

@inline
export function bloomFormat(): TreeFormat {
  return moduleFormat(MODULE_BLOOM);
}

/** The head of a record. It is valid until the next call. */
@inline
export function recordKey(number: u32): Span {
  store<u64>(SCRATCH_SCORE, bswap<u64>(number));
  return span(SCRATCH_SCORE, KEY_BYTES);
}

/** Valid until the records change. */
@inline
export function filterOf(records: Tree): Filter {
  return changetype<Filter>(spanData(tailAt(placeOfRank(records, 0), KEY_BYTES)));
}

@inline
export function filterBytes(layers: u32): u32 {
  return <u32>offsetof<Filter>() + layers * <u32>offsetof<Layer>();
}

@inline
export function layerOf(filter: Filter, index: u32): Layer {
  return changetype<Layer>(changetype<usize>(filter) + filterBytes(index));
}

@inline
export function lastLayer(filter: Filter): Layer {
  return layerOf(filter, filter.layers - 1);
}

@inline
export function pagesOf(layer: Layer): u32 {
  return (layer.bytes + PAGE_BYTES - 1) / PAGE_BYTES;
}

/**
 * An item's i-th bit in a layer of that many bytes, where `sum` is its first hash plus i times its second. Redis takes
 * the sum as it is. Its bits then follow a pattern, with which a small layer can exceed a low error rate a hundredfold.
 */
@inline
export function bitOf(sum: u64, bytes: u32, isFromRedis: bool): u64 {
  const mixed = (sum ^ (sum >> 32)) * MIXER;
  return (isFromRedis ? sum : mixed ^ (mixed >> 32)) % (<u64>bytes << 3);
}

export function itemsOf(filter: Filter): u64 {
  let items: u64 = 0;
  for (let i: u32 = 0; i < filter.layers; i++) items += layerOf(filter, i).items;
  return items;
}

export function bitsPerItem(error: f64): f64 {
  return -Math.log(error) / LN2_SQUARED;
}

/** Counts an item in the last layer. Returns false if out of memory. */
export function countItem(records: Tree): bool {
  const filter = writableTail(records, 0, KEY_BYTES);
  if (filter != 0) lastLayer(changetype<Filter>(filter)).items++;
  return filter != 0;
}

/** A Filter without layers, in scratch space. */
export function newFilter(expansion: u32, scales: bool, isFromRedis: bool): Filter {
  const filter = changetype<Filter>(SCRATCH_LIST);
  filter.layers = 0;
  filter.expansion = <u16>expansion;
  filter.scales = <u8>scales;
  filter.isFromRedis = <u8>isFromRedis;
  return filter;
}

/** A copy in scratch space, to which layers can be appended. */
export function copyFilter(filter: Filter): Filter {
  moveBytes(SCRATCH_LIST, changetype<usize>(filter), filterBytes(filter.layers));
  return changetype<Filter>(SCRATCH_LIST);
}

/** Returns false if out of memory. */
export function storeFilter(records: Tree, filter: Filter): bool {
  const bytes = span(changetype<usize>(filter), filterBytes(filter.layers));
  const key = recordKey(0);
  return records.count == 0 ? insertRecord(records, 0, key, bytes) : replaceRecord(records, 0, key, bytes);
}

/** Appends an empty layer of the best size to a Filter in scratch space. Returns false if it exceeds a limit. */
export function appendNewLayer(filter: Filter, capacity: u64, error: f64): bool {
  error = max(error, ERROR_MIN);
  const perItem = bitsPerItem(error);
  const bytes = ((max<u64>(<u64>(<f64>capacity * perItem), 1) + 63) >> 6) << 3;
  return appendLayer(filter, error, bytes, <u64>ceil(Math.LN2 * perItem), capacity, 0);
}

/** Like `appendNewLayer`. The arguments may be anything. */
export function appendLayer(filter: Filter, error: f64, bytes: u64, hashes: u64, capacity: u64, items: u64): bool {
  const isFirst = filter.layers == 0;
  const start = isFirst ? 0 : lastLayer(filter).start + lastLayer(filter).bytes;
  const firstPage = isFirst ? 1 : lastLayer(filter).firstPage + pagesOf(lastLayer(filter));
  if (filter.layers == LAYERS_MAX || bytes == 0 || (bytes & 7) != 0 || bytes > FILTER_BYTES_MAX - start) return false;
  if (!(error > 0 && error < 1) || hashes - 1 >= BLOOM_HASHES_MAX || capacity - 1 >= u32.MAX_VALUE) return false;
  if (items > capacity) return false;
  const layer = layerOf(filter, filter.layers++);
  layer.error = error;
  layer.bytes = <u32>bytes;
  layer.firstPage = firstPage;
  layer.hashes = <u32>hashes;
  layer.capacity = <u32>capacity;
  layer.items = <u32>items;
  layer.start = start;
  return true;
}

/**
 * BF.SCANDUMP and BF.LOADCHUNK, in Redis's format. The first chunk has the cursor 1 and describes the filter. Each
 * other is a part of one layer's bitmap, and its cursor is 1 + its end in all bitmaps together. Little endian:
 *
 *   u64 items | u32 layers | u32 options | u32 expansion, and for each layer:
 *   u64 bytes | u64 bits | u64 items | f64 error | f64 bits per item | u32 hashes | u64 capacity | u8 0
 *
 * A filter that was not made by Redis has other bits (`bitOf`). Its first chunk has one more byte, so Redis refuses it.
 */
import { Span, span, spanData, spanLength } from "../../base/span";
import { isInteger, lastInteger } from "../../command/arguments";
import { argLength, argSpan, firstArg, hash, nextArg } from "../../command/context";
import { error, wrongType } from "../../command/errors";
import { findKey } from "../../command/key";
import * as Text from "../../generated/texts";
import { noteChange } from "../../keyspace/keys";
import { NOTE_BLOOM } from "../../layout/note";
import { recordsOf } from "../../module/value";
import { hasTreeFailed } from "../../tree/change";
import { WRITE_FAILED } from "../../value/edit";
import { closeTrees, leaveTrees, openTrees } from "../../value/tree-edit";
import { beginTreeStep, endTreeWrite, startTreeWrite, TreeJob } from "../../value/tree-jobs";
import { hasFormat, treesOf } from "../../value/value";
import { ensureSpace, moveOut, out } from "../../wire/reply";
import { array, bulk, bulkHeader, integer, ok } from "../../wire/resp";
import {
  appendLayer, bitsPerItem, bloomFormat, EXPANSION_MAX, Filter, filterBytes, filterOf, itemsOf, Layer, layerOf,
  LAYERS_MAX, newFilter, storeFilter,
} from "./filter";
import { readFilter } from "./info";
import { overwriteBitmap, readBitmap } from "./pages";

const HEADER_BYTES: u32 = 20;
const LAYER_BYTES: u32 = 53;
/** Redis's options: sizes are no powers of two, and hashes have 64 bits. Only old filters lack them. */
const USUAL_OPTIONS: u32 = 5;
const NO_SCALING: u32 = 8;
const OWN_MARK: u8 = 1;
const CHUNK_BYTES: u32 = 128 * 1024;
/** Bytes of a bitmap that one step stores. They must fit the reserve. */
export const LOADED_PER_STEP: u32 = 32 * 1024;

/** A Filter without layers in scratch space, or null if Redis's options and expansion are not supported. */
export function filterWithOptions(options: u64, expansion: u64, isFromRedis: bool): Filter | null {
  const scales = options == USUAL_OPTIONS;
  if ((!scales && options != (USUAL_OPTIONS | NO_SCALING)) || expansion > EXPANSION_MAX) return null;
  return newFilter(<u32>expansion, scales, isFromRedis);
}

/** The layer that has this byte of all bitmaps together. */
function layerAt(filter: Filter, offset: u64): Layer | null {
  for (let i: u32 = 0; i < filter.layers; i++) {
    const layer = layerOf(filter, i);
    if (offset < layer.start + layer.bytes) return layer;
  }
  return null;
}

export function scanDump(): void {
  const records = readFilter();
  if (records == null) return;
  if (!isInteger(nextArg(firstArg))) {
    error(Text.BLOOM_SCAN_CURSOR);
    return;
  }
  const cursor = lastInteger();
  const layer = layerAt(filterOf(records), cursor - 1);
  array(2);
  if (cursor == 0) {
    integer(1);
    replyHeader(filterOf(records));
  } else if (layer == null) {
    integer(0);
    bulk(0, 0);
  } else {
    const offset = <u32>cursor - 1 - layer.start;
    const bytes = min(layer.bytes - offset, CHUNK_BYTES);
    integer(cursor + bytes);
    const to = reserveBulk(bytes);
    if (to != 0) readBitmap(records, layer, offset, span(to, bytes));
  }
}

/** Replies with a bulk string, and returns the address at which to write its bytes; 0 if out of memory. */
function reserveBulk(bytes: u32): usize {
  bulkHeader(bytes);
  if (!ensureSpace(bytes + 2)) return 0;
  const start = out;
  store<u16>(start + bytes, 0x0a0d);
  moveOut(start + bytes + 2);
  return start;
}

function replyHeader(filter: Filter): void {
  const bytes = HEADER_BYTES + filter.layers * LAYER_BYTES;
  const header = reserveBulk(filter.isFromRedis != 0 ? bytes : bytes + 1);
  if (header == 0) return;
  if (filter.isFromRedis == 0) store<u8>(header + bytes, OWN_MARK);
  store<u64>(header, itemsOf(filter));
  store<u32>(header, filter.layers, 8);
  store<u32>(header, filter.scales != 0 ? USUAL_OPTIONS : USUAL_OPTIONS | NO_SCALING, 12);
  store<u32>(header, filter.expansion, 16);
  for (let i: u32 = 0, to = header + HEADER_BYTES; i < filter.layers; i++, to += LAYER_BYTES) {
    const layer = layerOf(filter, i);
    store<u64>(to, layer.bytes);
    store<u64>(to, <u64>layer.bytes << 3, 8);
    store<u64>(to, layer.items, 16);
    store<f64>(to, layer.error, 24);
    store<f64>(to, bitsPerItem(layer.error), 32);
    store<u32>(to, layer.hashes, 40);
    store<u64>(to, layer.capacity, 44);
    store<u8>(to, 0, 52);
  }
}

/** A Filter in scratch space; null if the chunk is invalid. */
function readHeader(chunk: Span): Filter | null {
  const header = spanData(chunk);
  const layers: u32 = spanLength(chunk) < HEADER_BYTES ? 0 : load<u32>(header, 8);
  if (layers - 1 >= LAYERS_MAX) return null;
  const length = HEADER_BYTES + layers * LAYER_BYTES;
  const isFromRedis = spanLength(chunk) == length;
  if (!isFromRedis && (spanLength(chunk) != length + 1 || load<u8>(header + length) != OWN_MARK)) return null;
  const filter = filterWithOptions(load<u32>(header, 12), load<u32>(header, 16), isFromRedis);
  if (filter == null) return null;
  for (let from = header + HEADER_BYTES; filter.layers < layers; from += LAYER_BYTES) {
    const bytes = load<u64>(from);
    if (load<u64>(from, 8) != bytes << 3 || load<u8>(from, 52) != 0) return null;
    const items = load<u64>(from, 16);
    if (!appendLayer(filter, load<f64>(from, 24), bytes, load<u32>(from, 40), load<u64>(from, 44), items)) return null;
  }
  return itemsOf(filter) == load<u64>(header) ? filter : null;
}

@inline
function chunkArg(): usize {
  return nextArg(nextArg(firstArg));
}

@unmanaged
class LoadJob extends TreeJob {
  /** Of the layer. */
  firstPage: u32;
  layerBytes: u32;
  offset: u32;
  /** Bytes of the chunk. */
  done: u32;
}

export function loadChunk(): void {
  if (!isInteger(nextArg(firstArg))) {
    error(Text.BLOOM_LOAD_CURSOR);
    return;
  }
  const cursor = lastInteger();
  const item = findKey();
  if (item == 0 && cursor == 1) loadHeader();
  else if (item == 0) error(Text.BLOOM_NOT_FOUND);
  else if (!hasFormat(item, bloomFormat())) wrongType();
  else if (cursor <= 0 || cursor < <i64>argLength(chunkArg())) error(Text.BLOOM_BAD_DATA);
  else startLoad(item, cursor - 1 - argLength(chunkArg()));
}

function loadHeader(): void {
  const value = openTrees(firstArg, hash, bloomFormat(), 1, filterBytes(LAYERS_MAX));
  if (value == null) return;
  const filter = readHeader(argSpan(chunkArg()));
  if (filter == null) {
    leaveTrees();
    error(Text.BLOOM_BAD_DATA);
    return;
  }
  storeFilter(recordsOf(value), filter);
  ok();
  if (closeTrees() != WRITE_FAILED) noteChange(NOTE_BLOOM);
}

function startLoad(item: usize, offset: u64): void {
  const layer = layerAt(filterOf(recordsOf(treesOf(item))), offset);
  if (layer == null || offset + argLength(chunkArg()) > layer.start + layer.bytes) {
    error(layer == null ? Text.BLOOM_BAD_OFFSET : Text.BLOOM_CHUNK_TOO_BIG);
    return;
  }
  const job = startTreeWrite<LoadJob>(item, bloomFormat(), stepLoad);
  if (job == null) return;
  job.firstPage = layer.firstPage;
  job.layerBytes = layer.bytes;
  job.offset = <u32>offset - layer.start;
}

function stepLoad(job: LoadJob): bool {
  beginTreeStep(true);
  const chunk = argSpan(chunkArg());
  const part = span(spanData(chunk) + job.done, min(spanLength(chunk) - job.done, LOADED_PER_STEP));
  if (!hasTreeFailed) overwriteBitmap(recordsOf(job.draft), job.firstPage, job.layerBytes, job.offset + job.done, part);
  job.done += spanLength(part);
  if (job.done < spanLength(chunk) && !hasTreeFailed) return false;
  ok();
  if (endTreeWrite(job, argSpan(firstArg), hash) != WRITE_FAILED) noteChange(NOTE_BLOOM);
  return true;
}

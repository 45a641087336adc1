/** BF.INFO, BF.CARD and BF.DEBUG. */
import { writeUnsigned } from "../../base/decimal";
import { writeDouble } from "../../base/print-double";
import { wordOf } from "../../base/words";
import { argc, firstArg, nextArg, protocol } from "../../command/context";
import { error } from "../../command/errors";
import * as Text from "../../generated/texts";
import { PROTOCOL_RESP3 } from "../../layout/batch";
import { SCRATCH_TEXT } from "../../layout/memory";
import { recordsOf } from "../../module/value";
import { Tree } from "../../tree/header";
import { readTrees } from "../../value/tree-jobs";
import { array, bulk, integer, map, nil, text } from "../../wire/resp";
import { bloomFormat, Filter, filterOf, itemsOf, lastLayer, layerOf } from "./filter";
import { CAPACITY, isExpansion, ITEMS } from "./options";

const SIZE: u64 = 0x657a6973;
const FILTERS: u64 = 0x737265746c6966;
/** What Redis counts for a filter and for a layer, beside the bits. */
const FILTER_OVERHEAD: u32 = 32;
const LAYER_OVERHEAD: u32 = 64;

/** The records of the key's filter. Null after an error reply, also if the key is missing. */
export function readFilter(): Tree | null {
  const value = readTrees(bloomFormat());
  if (value == null) return null;
  if (recordsOf(value).count != 0) return recordsOf(value);
  error(Text.BLOOM_NOT_FOUND);
  return null;
}

export function card(): void {
  const value = readTrees(bloomFormat());
  if (value != null) integer(recordsOf(value).count == 0 ? 0 : itemsOf(filterOf(recordsOf(value))));
}

export function info(): void {
  if (argc > 2) {
    error(Text.WRONG_ARITY_BF_INFO);
    return;
  }
  const records = readFilter();
  if (records == null) return;
  const filter = filterOf(records);
  if (argc == 1) {
    map(5);
    for (let name = Text.BLOOM_CAPACITY; name <= Text.BLOOM_EXPANSION; name++) replyField(filter, name, true);
    return;
  }
  const name = fieldNamed(nextArg(firstArg));
  if (name == Text.BLOOM_UNKNOWN_FIELD) {
    error(name);
    return;
  }
  if (protocol == PROTOCOL_RESP3) map(1);
  else array(1);
  replyField(filter, name, protocol == PROTOCOL_RESP3);
}

/** A field is known by the text of its name. */
function fieldNamed(arg: usize): u32 {
  const word = wordOf(arg);
  if (word == CAPACITY) return Text.BLOOM_CAPACITY;
  if (word == SIZE) return Text.BLOOM_SIZE;
  if (word == FILTERS) return Text.BLOOM_FILTERS;
  if (word == ITEMS) return Text.BLOOM_ITEMS;
  return isExpansion(arg) ? Text.BLOOM_EXPANSION : Text.BLOOM_UNKNOWN_FIELD;
}

function replyField(filter: Filter, name: u32, withName: bool): void {
  if (withName) text(name);
  if (name == Text.BLOOM_CAPACITY) integer(capacityOf(filter));
  else if (name == Text.BLOOM_SIZE) integer(fullSize(filter));
  else if (name == Text.BLOOM_FILTERS) integer(filter.layers);
  else if (name == Text.BLOOM_ITEMS) integer(itemsOf(filter));
  else if (filter.scales != 0) integer(filter.expansion);
  else nil();
}

function capacityOf(filter: Filter): u64 {
  let capacity: u64 = 0;
  for (let i: u32 = 0; i < filter.layers; i++) capacity += layerOf(filter, i).capacity;
  return capacity;
}

function fullSize(filter: Filter): u32 {
  return FILTER_OVERHEAD + filter.layers * LAYER_OVERHEAD + lastLayer(filter).start + lastLayer(filter).bytes;
}

export function debug(): void {
  const records = readFilter();
  if (records == null) return;
  const filter = filterOf(records);
  array(1 + filter.layers);
  replyLine(writeUnsigned(writeLabel(SCRATCH_TEXT, "size:"), itemsOf(filter)));
  for (let i: u32 = 0; i < filter.layers; i++) {
    const layer = layerOf(filter, i);
    let to = writeUnsigned(writeLabel(SCRATCH_TEXT, "bytes:"), layer.bytes);
    to = writeUnsigned(writeLabel(to, " bits:"), <u64>layer.bytes << 3);
    to = writeUnsigned(writeLabel(to, " hashes:"), layer.hashes);
    to = writeUnsigned(writeLabel(to, " hashwidth:64 capacity:"), layer.capacity);
    to = writeUnsigned(writeLabel(to, " size:"), layer.items);
    replyLine(writeDouble(writeLabel(to, " ratio:"), layer.error));
  }
}

function writeLabel(to: usize, label: string): usize {
  for (let i = 0; i < label.length; i++) store<u8>(to++, load<u16>(changetype<usize>(label) + (i << 1)));
  return to;
}

function replyLine(end: usize): void {
  bulk(SCRATCH_TEXT, <u32>(end - SCRATCH_TEXT));
}

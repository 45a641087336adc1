/** Reads the entries in one node of a stream (format.ts), a string at a time. */
import { Id, makeId, msOf, seqOf } from "../../../type/stream/store/id";
import { hasEntry, readEntry, readEntryAgain } from "../container";
import { expectValid, flagCorrupt, plainData, readStored } from "../read";
import {
  READ_ELEMENT, READ_OTHER, READER_FIELDS_SIZE, readIntegerEntry, storedBody, storedName, storedSpare, storedValue,
  ValueReader,
} from "../reader";
import { digitsOf, setStored } from "../stored-string";
import { FACT_ENTRY, FACT_SIZE, formatFact, StreamFact } from "./fact";
import { itemsOfEntry, loadRawId, NODE_DELETED, NODE_SHARED_FIELDS, RAW_ID_SIZE } from "./format";

/** Values of `nodeStage`: what comes next. */
const NODE_HEAD: u32 = 0;
const NODE_FIELD: u32 = 1;
const NODE_ENTRY: u32 = 2;
const NODE_STRING: u32 = 3;

@unmanaged
export class NodeReader extends ValueReader {
  nodeId: Id;
  /** Live entries in all nodes so far. */
  length: u64;
  nodeStage: u32;
  /** Entries left in the node, deleted ones included. */
  entriesLeft: u32;
  /** The shared fields: their number, the first, and the current entry's next. */
  sharedFields: u32;
  firstField: usize;
  nextField: usize;
  /** The current entry. */
  flags: u32;
  fields: u32;
  stringsLeft: u32;
}

/** Makes a fact the name of the current element. It is stored at the end of the reader's fields. */
export function beginFact(reader: ValueReader, kind: u32, id: Id): StreamFact {
  const address = changetype<usize>(reader) + READER_FIELDS_SIZE - FACT_SIZE;
  setStored(storedName(reader), address, FACT_SIZE);
  return formatFact(address, kind, id);
}

/** Reads a node's two strings. */
export function beginNode(reader: NodeReader): void {
  const id = storedSpare(reader);
  if (!readStored(id) || !readStored(storedBody(reader))) return;
  if (id.length == RAW_ID_SIZE) reader.nodeId = loadRawId(plainData(id, digitsOf(id)));
  else flagCorrupt();
  reader.nodeStage = NODE_HEAD;
  reader.isInContainer = true;
}

/** `readNext` within a node. At its end, clears `isInContainer`. */
export function readInNode(reader: NodeReader): u32 {
  switch (reader.nodeStage) {
    case NODE_HEAD: readNodeHead(reader); return READ_OTHER;
    case NODE_FIELD: skipSharedField(reader); return READ_OTHER;
    case NODE_STRING: readEntryString(reader); break;
    default:
      reader.isInContainer = hasEntry(reader);
      expectValid(reader.isInContainer == (reader.entriesLeft != 0));
      if (!reader.isInContainer) return READ_OTHER;
      readEntryHead(reader);
  }
  return (reader.flags & NODE_DELETED) != 0 ? READ_OTHER : READ_ELEMENT;
}

/** Reads a number of things that follow, each of which takes at least a byte. */
function readCount(reader: NodeReader): u32 {
  const count = readIntegerEntry(reader);
  expectValid(<u64>count <= <u64>(reader.end - reader.at));
  return <u32>count;
}

function readNodeHead(reader: NodeReader): void {
  reader.entriesLeft = readCount(reader) + readCount(reader);
  reader.sharedFields = readCount(reader);
  reader.stringsLeft = reader.sharedFields;
  reader.firstField = reader.at;
  reader.nodeStage = NODE_FIELD;
}

function skipSharedField(reader: NodeReader): void {
  if (reader.stringsLeft == 0) {
    expectValid(readIntegerEntry(reader) == 0);
    reader.nodeStage = NODE_ENTRY;
  } else {
    readEntry(reader, storedSpare(reader));
    reader.stringsLeft--;
  }
}

@inline
function sharesFields(reader: NodeReader): bool {
  return (reader.flags & NODE_SHARED_FIELDS) != 0;
}

function readEntryHead(reader: NodeReader): void {
  reader.flags = <u32>readIntegerEntry(reader);
  const ms = msOf(reader.nodeId) + readIntegerEntry(reader);
  const seq = seqOf(reader.nodeId) + readIntegerEntry(reader);
  reader.fields = sharesFields(reader) ? reader.sharedFields : readCount(reader);
  expectValid(reader.fields != 0);
  reader.stringsLeft = 2 * reader.fields;
  reader.nextField = reader.firstField;
  reader.entriesLeft--;
  reader.nodeStage = NODE_STRING;
  if ((reader.flags & NODE_DELETED) == 0) reader.length++;
  beginFact(reader, FACT_ENTRY, makeId(ms, seq)).count = reader.stringsLeft;
}

function readEntryString(reader: NodeReader): void {
  setStored(storedName(reader), 0, 0);
  if (sharesFields(reader) && reader.stringsLeft % 2 == 0) {
    reader.nextField = readEntryAgain(reader, reader.nextField, storedValue(reader));
  } else {
    readEntry(reader, storedValue(reader));
  }
  if (--reader.stringsLeft != 0) return;
  expectValid(readIntegerEntry(reader) == <i64>itemsOfEntry(reader.fields, sharesFields(reader)));
  reader.nodeStage = NODE_ENTRY;
}
